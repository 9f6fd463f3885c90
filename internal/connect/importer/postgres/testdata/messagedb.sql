CREATE SCHEMA message_store;
CREATE TABLE message_store.messages (
    global_position bigserial PRIMARY KEY, position bigint DEFAULT 0,
    time timestamp DEFAULT timezone('utc', now()), stream_name text, type text,
    data jsonb, metadata jsonb, id uuid DEFAULT gen_random_uuid()
);
INSERT INTO message_store.messages VALUES
    (DEFAULT, 0, '2020-03-01 09:00:00.5', 'order-1', 'Placed', '{"name": "Zoë \"Z\", a;b", "path": "C:\\new\tdir"}',
        '{"correlationStreamName": "cart-1"}', md5('1')::uuid),
    (DEFAULT, 1, '2020-03-02 09:00', 'order-1', 'Paid', NULL, NULL, md5('2')::uuid);
