-- Marten with strings as ids, tenants, skipping, and archived streams that may share an id with live ones.
CREATE SEQUENCE mt_events_sequence;
CREATE TABLE mt_streams (
    tenant_id varchar, id varchar, type varchar, is_archived bool, PRIMARY KEY (tenant_id, id, is_archived)
);
CREATE TABLE mt_events (
    seq_id bigint PRIMARY KEY, id uuid DEFAULT gen_random_uuid(), stream_id varchar, version bigint, data jsonb,
    type varchar, timestamp timestamptz, tenant_id varchar, mt_dotnet_type varchar,
    is_skipped bool DEFAULT false, is_archived bool DEFAULT false
);

-- The event's type is v and its version, and its year is 2000 plus its number.
CREATE PROCEDURE put(number int, stream text, version int, tenant text DEFAULT '*DEFAULT*') LANGUAGE sql AS $$
    INSERT INTO mt_streams VALUES (tenant, stream, NULL, false) ON CONFLICT DO NOTHING;
    INSERT INTO mt_events (seq_id, stream_id, version, data, type, timestamp, tenant_id)
    VALUES (number, stream, version, jsonb_build_object('n', number), 'v' || version, make_date(2000 + number, 6, 1), tenant);
$$;

CREATE PROCEDURE compact(stream text, up_to int) LANGUAGE sql AS $$
    DELETE FROM mt_events WHERE stream_id = stream AND version < up_to;
    UPDATE mt_events SET id = gen_random_uuid(), type = 'Compacted<Cart>', timestamp = now() WHERE stream_id = stream AND version = up_to;
$$;
