CREATE SEQUENCE mt_events_sequence START 7;
CREATE TABLE mt_streams (tenant_id varchar DEFAULT '*DEFAULT*', id uuid, type varchar, is_archived bool DEFAULT false, PRIMARY KEY (tenant_id, id));
CREATE TABLE mt_events (
    seq_id bigint PRIMARY KEY, id uuid DEFAULT gen_random_uuid(), stream_id uuid, version bigint,
    data jsonb DEFAULT '{}', bdata bytea, type varchar, timestamp timestamptz DEFAULT now(),
    tenant_id varchar DEFAULT '*DEFAULT*', mt_dotnet_type varchar, correlation_id varchar,
    headers jsonb, is_archived bool DEFAULT false
);
INSERT INTO mt_streams (tenant_id, id, type) VALUES
    (DEFAULT, md5('a')::uuid, 'order'), ('acme', md5('a')::uuid, 'bank_account'),
    (DEFAULT, md5('b')::uuid, NULL), (DEFAULT, md5('t')::uuid, NULL);
UPDATE mt_streams SET is_archived = true WHERE tenant_id = 'acme';
INSERT INTO mt_events VALUES
    (1, md5('1')::uuid, md5('a')::uuid, 1, '{"name": "Zoë \"Z\"", "path": "C:\\new\tdir", "total": 100.10}', NULL,
        'order_placed', '2020-03-01 10:00:00.123456+01', DEFAULT, 'Shop.OrderPlaced, Shop', 'c-1', '{"user": "ann"}', false),
    (2, md5('2')::uuid, md5('t')::uuid, 2, '{}', NULL, 'tombstone', '2020-03-02 09:00Z', DEFAULT, NULL, NULL, NULL, false),
    (3, md5('3')::uuid, md5('a')::uuid, 1, '{}', NULL, 'opened', '2020-03-03 09:00Z', 'acme', NULL, NULL, NULL, true),
    (4, md5('4')::uuid, md5('a')::uuid, 2, '{}', NULL, 'order_paid', '2020-03-03 08:59Z', DEFAULT, NULL, NULL, NULL, false),
    (5, md5('5')::uuid, md5('b')::uuid, 1, '{}', '\x00ff', 'packed', '2020-03-04 09:00Z', DEFAULT, NULL, NULL, NULL, false),
    (6, md5('6')::uuid, md5('t')::uuid, 6, '{}', NULL, 'tombstone', '2020-03-05 09:00Z', DEFAULT, NULL, NULL, NULL, false);
