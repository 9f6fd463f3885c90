"""The runner's SQL. The runners of all languages are tested against one list of it, in client/scenarios.

The conditions of the UPDATEs decide between two runners: PostgreSQL makes the later one wait for the
row and then checks its condition again, and SQLite allows one writer at a time.
"""

CREATE_SETS = """CREATE TABLE IF NOT EXISTS firn_projections (
    name TEXT NOT NULL, set_number INTEGER NOT NULL, version BIGINT NOT NULL, state TEXT NOT NULL,
    tables TEXT NOT NULL, history TEXT NOT NULL, position BIGINT NOT NULL, run TEXT NOT NULL,
    beat BIGINT NOT NULL, PRIMARY KEY (name, set_number))"""
CREATE_ONE_SERVES = """CREATE UNIQUE INDEX IF NOT EXISTS firn_projections_serving
    ON firn_projections (name) WHERE state = 'serving'"""
CREATE_FAILED = """CREATE TABLE IF NOT EXISTS firn_projections_failed (
    name TEXT NOT NULL, set_number INTEGER NOT NULL, position BIGINT NOT NULL, stream TEXT NOT NULL,
    revision BIGINT NOT NULL, id TEXT NOT NULL, type TEXT NOT NULL, attempts INTEGER NOT NULL,
    error TEXT NOT NULL, PRIMARY KEY (name, set_number, position))"""
CREATE_STAMPS = """CREATE TABLE IF NOT EXISTS firn_projections_times (
    name TEXT NOT NULL, set_number INTEGER NOT NULL, checkpoint BIGINT NOT NULL, position BIGINT NOT NULL,
    micros BIGINT NOT NULL, PRIMARY KEY (name, set_number))"""

SELECT_SETS = """SELECT set_number, version, state, tables, history, position, run, beat
    FROM firn_projections WHERE name = $1 ORDER BY set_number"""
SELECT_OTHERS = "SELECT name, tables FROM firn_projections WHERE name <> $1 AND state <> 'retired'"
INSERT_SET = """INSERT INTO firn_projections
    (name, set_number, version, state, tables, history, position, run, beat)
    VALUES ($1, $2, $3, $4, $5, $6, $7, $8, 0) ON CONFLICT DO NOTHING"""
CLAIM_SET = """UPDATE firn_projections SET run = $1, beat = beat + 1
    WHERE name = $2 AND set_number = $3 AND state = $4 AND run = $5 AND position = $6 AND beat = $7"""
CLAIM_SERVING = """UPDATE firn_projections SET run = $1, beat = beat + 1
    WHERE name = $2 AND state = 'serving' AND version <= $3"""
ADVANCE_SET = """UPDATE firn_projections SET position = $1, history = $2
    WHERE name = $3 AND set_number = $4 AND state = $5 AND run = $6 AND position = $7"""
BEAT_SET = """UPDATE firn_projections SET beat = beat + 1
    WHERE name = $1 AND set_number = $2 AND run = $3 AND state <> 'retired'"""
RELEASE_SET = "UPDATE firn_projections SET run = '' WHERE name = $1 AND set_number = $2 AND run = $3"
MARK_LOST = """UPDATE firn_projections SET run = 'other-history'
    WHERE name = $1 AND set_number = $2 AND position = $3 AND run IN ('', $4)"""
RETIRE_SET = """UPDATE firn_projections SET state = 'retired'
    WHERE name = $1 AND state = 'serving' AND version <= $2 AND (position <= $3 OR history <> $4)"""
SERVE_SET = """UPDATE firn_projections SET state = 'serving'
    WHERE name = $1 AND set_number = $2 AND state = 'building' AND run = $3 AND position = $4"""
DELETE_SET = "DELETE FROM firn_projections WHERE name = $1 AND set_number = $2 AND state = $3"
DELETE_FAILED = "DELETE FROM firn_projections_failed WHERE name = $1 AND set_number = $2"

SELECT_STAMP = """SELECT position, micros FROM firn_projections_times
    WHERE name = $1 AND set_number = $2 AND checkpoint = $3"""
UPSERT_STAMP = """INSERT INTO firn_projections_times (name, set_number, checkpoint, position, micros)
    VALUES ($1, $2, $3, $4, $5) ON CONFLICT (name, set_number)
    DO UPDATE SET checkpoint = excluded.checkpoint, position = excluded.position, micros = excluded.micros"""
DELETE_STAMP = "DELETE FROM firn_projections_times WHERE name = $1 AND set_number = $2"

SELECT_PROGRESS = """SELECT s.position, s.run, t.micros, (SELECT COUNT(*) FROM firn_projections_failed f
        WHERE f.name = s.name AND f.set_number = s.set_number AND f.position <= $2)
    FROM firn_projections s LEFT JOIN firn_projections_times t
        ON t.name = s.name AND t.set_number = s.set_number AND t.checkpoint = s.position
    WHERE s.name = $1 AND s.state IN ('serving', 'in-place')"""

EXISTS_IN_SQLITE = "SELECT 1 FROM sqlite_master WHERE name = $1 COLLATE NOCASE"
REFERRERS_IN_SQLITE = """SELECT m.name FROM sqlite_master m, pragma_foreign_key_list(m.name) f
    WHERE m.type = 'table' AND f."table" = $1 COLLATE NOCASE"""

# The rest is for PostgreSQL.

# A later schema of the search path may have another application's tables.
EXISTS_IN_POSTGRES = """SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
    WHERE n.nspname = current_schema() AND c.relname = $1"""
LOCK_CREATION = "SELECT pg_advisory_xact_lock(1718186606)"  # "firn"
# Otherwise a process that hangs in a transaction would keep its row locked, and nobody could take over.
LIMIT_WAITS = """SELECT set_config('idle_in_transaction_session_timeout', $1, true),
    set_config('lock_timeout', '2s', true)"""

# A commit evaluates the query of such a cursor, which fails. So no commit succeeds while it is open.
FORBID_COMMIT = """DECLARE firn_no_commit CURSOR WITH HOLD
    FOR SELECT CAST(concat('only the runner may commit the transaction of a projection') AS integer)"""
CHECK_OPEN = "MOVE 0 IN firn_no_commit"
ALLOW_COMMIT = "CLOSE firn_no_commit"

SELECT_USED = """SELECT name FROM unnest(string_to_array($1, ' ')) name JOIN pg_locks
    ON relation = to_regclass(quote_ident(name)) AND pid = pg_backend_pid()"""

# The statements that give view $2 the privileges of view $1 and of those columns that both have.
# The first ones revoke what $2 got from default privileges.
SELECT_GRANTS = """
    WITH former AS (SELECT oid, relowner, relacl FROM pg_class WHERE oid = to_regclass($1)),
    view AS (SELECT oid, relowner, relacl, oid::regclass::text AS name
        FROM pg_class WHERE oid = to_regclass($2)),
    rights AS (
        SELECT 2 AS step, 'GRANT ' || privilege_type AS what, grantee, is_grantable
        FROM former, aclexplode(relacl) WHERE grantee <> relowner
        UNION ALL
        SELECT 2, 'GRANT ' || privilege_type || ' (' || quote_ident(a.attname) || ')', grantee, is_grantable
        FROM former JOIN pg_attribute a ON a.attrelid = former.oid, aclexplode(a.attacl)
        WHERE EXISTS (SELECT FROM pg_attribute b, view WHERE b.attrelid = view.oid AND b.attname = a.attname)
        UNION ALL
        SELECT DISTINCT 1, 'REVOKE ALL', grantee, FALSE
        FROM view, aclexplode(relacl) WHERE grantee <> relowner)
    SELECT what || ' ON ' || view.name || CASE step WHEN 1 THEN ' FROM ' ELSE ' TO ' END
        || CASE grantee WHEN 0 THEN 'PUBLIC' ELSE quote_ident(pg_get_userbyid(grantee)) END
        || CASE WHEN is_grantable THEN ' WITH GRANT OPTION' ELSE '' END
    FROM rights, view ORDER BY step"""
