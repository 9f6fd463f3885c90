CREATE TABLE domain_event_entry (
    global_index bigint, event_identifier varchar, type varchar, aggregate_identifier varchar,
    sequence_number bigint, time_stamp varchar, payload_type varchar, payload_revision varchar,
    payload oid, meta_data oid
);
INSERT INTO domain_event_entry
SELECT n + 1, md5(n::text)::uuid, 'GiftCard', md5('a')::uuid, n, '2020-03-01T09:00:00.123Z', 'shop.Redeemed', '2',
    lo_from_bytea(0, '{"amount":5}'), lo_from_bytea(0, '{}')
FROM generate_series(0, 1) n;
