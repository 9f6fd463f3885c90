CREATE TABLE event_store_events (
    id bigserial PRIMARY KEY, event_id uuid UNIQUE, event_type varchar, metadata bytea, data bytea,
    created_at timestamp, valid_at timestamp
);
CREATE TABLE event_store_events_in_streams (
    id bigserial PRIMARY KEY, stream varchar, position int, event_id uuid, created_at timestamp
);
INSERT INTO event_store_events VALUES
    (DEFAULT, md5('1')::uuid, 'OrderPlaced', E'---\n:correlation_id: c-1\n', E'---\n:name: Zoë\n:items:\n- 1\n', '2020-03-01 09:00', NULL),
    (DEFAULT, md5('2')::uuid, 'Pinged', NULL, E'--- {}\n', '2020-03-02 09:00', NULL),
    (DEFAULT, md5('3')::uuid, 'Billed', '{}', '{"total": 5}', '2020-03-03 09:00', '2020-01-01');
INSERT INTO event_store_events_in_streams (stream, position, event_id) VALUES
    ('Order$1', 0, md5('1')::uuid), ('Bill$1', 0, md5('1')::uuid),
    ('$by_type_Pinged', NULL, md5('2')::uuid), ('Bill$1', 1, md5('3')::uuid);
