// The runner's SQL. The runners of all languages are tested against one list, in client/scenarios.
//
// The conditions of the UPDATEs decide between two runners: PostgreSQL makes the later one wait for
// the row, and then checks its condition again.

export const createSets = `CREATE TABLE IF NOT EXISTS firn_projections (
  name TEXT NOT NULL, set_number INTEGER NOT NULL, version BIGINT NOT NULL, state TEXT NOT NULL,
  tables TEXT NOT NULL, history TEXT NOT NULL, position BIGINT NOT NULL, run TEXT NOT NULL,
  beat BIGINT NOT NULL, PRIMARY KEY (name, set_number))`;
export const createOneServes = `CREATE UNIQUE INDEX IF NOT EXISTS firn_projections_serving
  ON firn_projections (name) WHERE state = 'serving'`;
export const createFailed = `CREATE TABLE IF NOT EXISTS firn_projections_failed (
  name TEXT NOT NULL, set_number INTEGER NOT NULL, position BIGINT NOT NULL, stream TEXT NOT NULL,
  revision BIGINT NOT NULL, id TEXT NOT NULL, type TEXT NOT NULL, attempts INTEGER NOT NULL,
  error TEXT NOT NULL, PRIMARY KEY (name, set_number, position))`;
export const createStamps = `CREATE TABLE IF NOT EXISTS firn_projections_times (
  name TEXT NOT NULL, set_number INTEGER NOT NULL, checkpoint BIGINT NOT NULL, position BIGINT NOT NULL,
  micros BIGINT NOT NULL, PRIMARY KEY (name, set_number))`;

export const selectSets = `SELECT set_number, version, state, tables, history, position, run, beat
  FROM firn_projections WHERE name = $1 ORDER BY set_number`;
export const selectOthers =
  "SELECT name, tables FROM firn_projections WHERE name <> $1 AND state <> 'retired'";
export const insertSet = `INSERT INTO firn_projections
  (name, set_number, version, state, tables, history, position, run, beat)
  VALUES ($1, $2, $3, $4, $5, $6, $7, $8, 0) ON CONFLICT DO NOTHING`;
export const claimSet = `UPDATE firn_projections SET run = $1, beat = beat + 1
  WHERE name = $2 AND set_number = $3 AND state = $4 AND run = $5 AND position = $6 AND beat = $7`;
export const claimServing = `UPDATE firn_projections SET run = $1, beat = beat + 1
  WHERE name = $2 AND state = 'serving' AND version <= $3`;
export const advanceSet = `UPDATE firn_projections SET position = $1, history = $2
  WHERE name = $3 AND set_number = $4 AND state = $5 AND run = $6 AND position = $7`;
export const beatSet = `UPDATE firn_projections SET beat = beat + 1
  WHERE name = $1 AND set_number = $2 AND run = $3 AND state <> 'retired'`;
export const releaseSet =
  "UPDATE firn_projections SET run = '' WHERE name = $1 AND set_number = $2 AND run = $3";
export const markLost = `UPDATE firn_projections SET run = 'other-history'
  WHERE name = $1 AND set_number = $2 AND position = $3 AND run IN ('', $4)`;
export const retireSet = `UPDATE firn_projections SET state = 'retired'
  WHERE name = $1 AND state = 'serving' AND version <= $2 AND (position <= $3 OR history <> $4)`;
export const serveSet = `UPDATE firn_projections SET state = 'serving'
  WHERE name = $1 AND set_number = $2 AND state = 'building' AND run = $3 AND position = $4`;
export const deleteSet =
  "DELETE FROM firn_projections WHERE name = $1 AND set_number = $2 AND state = $3";
export const deleteFailed =
  "DELETE FROM firn_projections_failed WHERE name = $1 AND set_number = $2";

export const selectStamp = `SELECT position, micros FROM firn_projections_times
  WHERE name = $1 AND set_number = $2 AND checkpoint = $3`;
export const upsertStamp = `INSERT INTO firn_projections_times (name, set_number, checkpoint, position, micros)
  VALUES ($1, $2, $3, $4, $5) ON CONFLICT (name, set_number)
  DO UPDATE SET checkpoint = excluded.checkpoint, position = excluded.position, micros = excluded.micros`;
export const deleteStamp = "DELETE FROM firn_projections_times WHERE name = $1 AND set_number = $2";

export const selectProgress = `SELECT s.position, s.run, t.micros,
    (SELECT COUNT(*) FROM firn_projections_failed f
      WHERE f.name = s.name AND f.set_number = s.set_number AND f.position <= $2)
  FROM firn_projections s LEFT JOIN firn_projections_times t
      ON t.name = s.name AND t.set_number = s.set_number AND t.checkpoint = s.position
  WHERE s.name = $1 AND s.state IN ('serving', 'in-place')`;

// A later schema of the search path may have another application's tables.
export const existsInPostgres = `SELECT 1 FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
  WHERE n.nspname = current_schema() AND c.relname = $1`;
export const lockCreation = "SELECT pg_advisory_xact_lock(1718186606)"; // "firn"
// Otherwise a process that hangs in a transaction would keep its row locked against a takeover.
export const limitWaits = `SELECT set_config('idle_in_transaction_session_timeout', $1, true),
  set_config('lock_timeout', '2s', true)`;

// A commit evaluates the query of such a cursor, which fails. So none succeeds while it is open.
export const forbidCommit = `DECLARE firn_no_commit CURSOR WITH HOLD
  FOR SELECT CAST(concat('only the runner may commit the transaction of a projection') AS integer)`;
export const checkOpen = "MOVE 0 IN firn_no_commit";
export const allowCommit = "CLOSE firn_no_commit";

export const selectUsed = `SELECT name FROM unnest(string_to_array($1, ' ')) name JOIN pg_locks
  ON relation = to_regclass(quote_ident(name)) AND pid = pg_backend_pid()`;

// The statements that give view $2 the privileges of view $1 and of those columns that both have.
// The first ones revoke what $2 got from default privileges.
export const selectGrants = `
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
  FROM rights, view ORDER BY step`;
