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
DELETE_STAMP = "DELETE FROM firn_projections_times WHERE name = $1 AND abs(set_number) = $2"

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

# The blocks below run in PostgreSQL, so that the runners of all languages share their logic. A
# block has no parameters: the runner fills in what is in braces. SQLSTATE FIRN1 is a refusal.

# Runs after a set's setup, and again at its switch. It takes from the new tables the default
# privileges that the served ones lack, and the privileges and policies that an operator has removed
# from those. To tell these from what is new, a table's comment lists what its setup made: the
# number of columns, a hash for each privilege and policy (with a minus if it was withheld), and the
# word open if it left row-level security off. A policy's comment marks it as one that the next
# setup may replace. Until the switch, the policy firn_building hides the rows from readers.
RESTRICT_TABLES = r"""DO $$
DECLARE new record; old record; item record; made text; step text; is_withheld boolean;
BEGIN
  FOR new IN SELECT c.*, base, coalesce(obj_description(c.oid, 'pg_class'), '') AS note
    FROM unnest(string_to_array('{tables}', ' ')) base JOIN pg_class c
      ON c.oid = to_regclass(base || '_{number}') AND relkind IN ('r', 'p') AND pg_has_role(relowner, 'USAGE')
  LOOP
    SELECT c.*, substring(obj_description(c.oid, 'pg_class') FROM 'firn-setup:.*') AS note,
        (name, version) IN (SELECT name, version FROM firn_projections WHERE set_number = {number}) AS is_same
      INTO old FROM firn_projections JOIN pg_class c ON c.oid = to_regclass(new.base || '_' || set_number)
      WHERE state <> 'building' AND c.oid <> new.oid AND new.base = ANY (string_to_array(tables, ' '))
      ORDER BY state = 'serving' DESC,
        pg_get_viewdef(to_regclass(quote_ident(new.base))) ~ (relname || '\M') DESC, set_number DESC;
    made := 'firn-setup:' || new.relnatts;
    FOR item IN WITH items (relation, rule, policy, undo, is_default) AS (
        SELECT c.oid, concat_ws(' ', privilege_type, list, grantee::regrole), NULL,
          format('REVOKE %s %s ON %I FROM %s', privilege_type, list, relname,
            coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC')),
          list = '' AND (grantee, privilege_type) IN (SELECT d.grantee, d.privilege_type
            FROM pg_default_acl, aclexplode(defaclacl) d
            WHERE defaclrole = relowner AND defaclobjtype = 'r' AND defaclnamespace IN (0, relnamespace))
        FROM pg_class c, LATERAL (SELECT '' AS list, relacl AS acl UNION ALL
          SELECT format('(%I)', attname), attacl FROM pg_attribute WHERE attrelid = c.oid) a, aclexplode(acl)
        WHERE c.oid IN (old.oid, new.oid) AND grantee <> new.relowner
        UNION SELECT quote_ident(tablename)::regclass, regexp_replace((permissive, roles, cmd, qual,
            with_check)::text, format('\m(%s)_\d+', replace('{tables}', ' ', '|')), '\1', 'g'),
          policyname, format('DROP POLICY %I ON %I', policyname, tablename), false
        FROM pg_policies WHERE schemaname = current_schema() AND tablename IN (old.relname, new.relname))
      SELECT *, left(md5(rule), 10) AS hash, EXISTS (SELECT FROM items o
          WHERE relation = old.oid AND (o.rule = n.rule OR o.policy = n.policy)) AS is_served
        FROM items n WHERE relation = new.oid
    LOOP
      is_withheld := old.oid IS NOT NULL AND NOT item.is_served
        AND (item.policy IS NULL OR old.relrowsecurity)
        AND (item.is_default OR coalesce(old.note ~ item.hash, old.is_same))
        AND (NOT {switches} OR strpos(new.note, '+' || item.hash) > 0);
      IF is_withheld THEN EXECUTE item.undo; END IF;
      made := made || CASE WHEN is_withheld THEN ' -' ELSE ' +' END || item.hash;
    END LOOP;

    IF {switches} THEN
      CONTINUE WHEN NOT EXISTS (SELECT FROM pg_policy WHERE polrelid = new.oid AND polname = 'firn_building');
      EXECUTE format('DROP POLICY firn_building ON %I', new.relname);
      IF new.note ~ 'firn-setup:.* open' THEN
        EXECUTE format('ALTER TABLE %I DISABLE ROW LEVEL SECURITY', new.relname);
      END IF;
      CONTINUE;
    END IF;
    FOR step IN SELECT format('COMMENT ON POLICY %I ON %I IS %L', polname, tablename,
        concat_ws(' ', obj_description(p.oid, 'pg_policy'),
          'replaceable:' || md5((permissive, roles, cmd, qual, with_check)::text)))
      FROM pg_policies JOIN pg_policy p ON polrelid = new.oid AND polname = policyname
      WHERE schemaname = current_schema() AND tablename = new.relname
    LOOP EXECUTE step; END LOOP;
    IF old.relrowsecurity THEN
      EXECUTE format('ALTER TABLE %I ENABLE ROW LEVEL SECURITY', new.relname);
      EXECUTE format('CREATE POLICY firn_building ON %I AS RESTRICTIVE USING (session_user = %L'
        ' OR pg_has_role(%L, ''USAGE''))', new.relname, session_user, pg_get_userbyid(new.relowner));
      IF NOT new.relrowsecurity THEN made := made || ' open'; END IF;
    END IF;
    EXECUTE format('COMMENT ON TABLE %I IS %L', new.relname, ltrim(new.note || ' ' || made));
  END LOOP;
END $$"""

# Makes a view show the table of another set, and keeps what an operator has set on the view and the
# row-level security of its table. CREATE OR REPLACE resets a view's options, and a view whose
# columns change must be dropped.
REPLACE_VIEW = r"""DO $$
DECLARE
  v pg_class; old pg_class; new pg_class; p record;
  numbered text; plain text; filter text; definition text; step text; steps text[] := '{}';
  has_policies boolean; is_dropped boolean := false;
BEGIN
  SELECT * INTO new FROM pg_class WHERE oid = '{view}_{number}'::regclass;
  SELECT * INTO v FROM pg_class WHERE relname = '{view}' AND relnamespace = new.relnamespace;
  IF NOT FOUND THEN /* it was dropped, but its table may have policies */
    EXECUTE format('CREATE VIEW "{view}" AS SELECT * FROM {view}_%s', (
      SELECT coalesce(max(set_number), {number}) FROM firn_projections
      WHERE state = 'retired' AND to_regclass('{view}_' || set_number) IS NOT NULL));
    SELECT * INTO v FROM pg_class WHERE relname = '{view}' AND relnamespace = new.relnamespace;
  END IF;
  step := format('ALTER VIEW "{view}" OWNER TO %s', v.relowner::regrole);
  EXECUTE step; /* only takes the lock */
  SELECT * INTO v FROM pg_class WHERE oid = v.oid;
  SELECT c.* INTO old FROM pg_rewrite r, pg_depend, pg_class c
    WHERE ev_class = v.oid AND rulename = '_RETURN' AND classid = r.tableoid AND objid = r.oid
      AND c.oid = refobjid AND c.relname ~ '^{view}_\d+$';
  IF FOUND THEN
    /* A column may be missing or have another name only if the table has changed after the view. */
    EXECUTE format('CREATE VIEW firn_plain_view AS SELECT %s FROM %s', (
      SELECT string_agg(format('%I AS %I', t.attname, CASE WHEN is_later THEN coalesce(w.attname, t.attname)
        ELSE t.attname END), ', ' ORDER BY n)
      FROM (SELECT *, xmin, cmin, row_number() OVER (ORDER BY attnum) n FROM pg_attribute
        WHERE attrelid = old.oid AND attnum > 0 AND NOT attisdropped) t
      LEFT JOIN pg_attribute w ON w.attrelid = v.oid AND w.attnum = n
      JOIN pg_rewrite r ON ev_class = v.oid AND rulename = '_RETURN',
        LATERAL (SELECT (-age(t.xmin), t.cmin::text::bigint)
          > (-age(coalesce(w.xmin, r.xmin)), coalesce(w.cmin, r.cmin)::text::bigint)) l (is_later)
      WHERE n <= v.relnatts OR NOT is_later OR t.attacl IS NOT NULL
        OR t.attnum <= substring(obj_description(old.oid, 'pg_class') FROM 'firn-setup:(\d+)')::integer),
      old.oid::regclass);
    plain := rtrim(pg_get_viewdef('firn_plain_view'::regclass), ';');
    DROP VIEW firn_plain_view;
    filter := substring(replace(pg_get_viewdef(v.oid), plain, '') FROM '^(\s+WHERE .*|);$');
  END IF;
  IF filter IS NULL THEN
    RAISE 'the view {view} was redefined, and only a WHERE clause can be kept; move the rest to a view'
      ' of your own, drop {view}, create it as SELECT * FROM %, and grant its privileges again',
      coalesce(old.relname, 'its table') USING ERRCODE = 'FIRN1';
  END IF;
  numbered := format('\m(%s)%s\M', replace('{tables}', ' ', '|'), substring(old.relname FROM '_\d+$'));

  FOR p IN SELECT policyname, 'replaceable:' || md5(rule) AS mark, obj_description(o.oid, 'pg_policy') note,
      regexp_replace(format('CREATE POLICY %I ON %I AS %s FOR %s TO %s%s%s', policyname, tablename,
        permissive, cmd, (SELECT string_agg(quote_ident(r), ', ') FROM unnest(roles) r),
        ' USING (' || qual || ')', ' WITH CHECK (' || with_check || ')'), numbered, '\1_{number}', 'g') copy
    FROM pg_policies JOIN pg_policy o ON polrelid = old.oid AND polname = policyname,
      concat((permissive, roles, cmd, qual, with_check)) rule
    WHERE schemaname = current_schema() AND tablename = old.relname
      AND regexp_replace(rule, numbered, '\1_{number}', 'g') NOT IN (
        SELECT (permissive, roles, cmd, qual, with_check)::text FROM pg_policies
        WHERE schemaname = current_schema() AND tablename = new.relname)
  LOOP
    has_policies := EXISTS (SELECT FROM pg_policy WHERE polrelid = new.oid);
    CONTINUE WHEN (has_policies OR new.relrowsecurity) AND strpos(p.note, p.mark) > 0;
    IF has_policies THEN
      RAISE 'the policy % of % is not among those of {view}_{number}; to keep it, run DROP POLICY IF'
        ' EXISTS % ON {view}_{number}; %; to do without it, run COMMENT ON POLICY % ON % IS %',
        p.policyname, old.relname, quote_ident(p.policyname), p.copy, quote_ident(p.policyname),
        old.relname, quote_literal(p.mark) USING ERRCODE = 'FIRN1';
    END IF;
    steps := steps || p.copy;
  END LOOP;
  steps := steps || ARRAY(SELECT format('ALTER TABLE {view}_{number} %s ROW LEVEL SECURITY', verb)
    FROM (VALUES ('ENABLE', old.relrowsecurity), ('FORCE', old.relforcerowsecurity)) f (verb, is_set)
    WHERE is_set);

  definition := format('CREATE OR REPLACE VIEW "{view}" %s AS SELECT * FROM {view}_{number} %s',
    'WITH (' || array_to_string(v.reloptions, ', ') || ')',
    regexp_replace(filter, numbered, '\1_{number}', 'g'));
  step := definition;
  BEGIN EXECUTE step; EXCEPTION WHEN invalid_table_definition THEN is_dropped := true; END;

  steps := steps || ARRAY(
    WITH columns AS (
      SELECT attrelid, attnum, attname, attacl FROM pg_attribute WHERE attrelid IN (v.oid, old.oid)
        AND attname IN (SELECT attname FROM pg_attribute WHERE attrelid = new.oid AND NOT attisdropped)),
    parts AS (
      SELECT tableoid AS class, oid AS id, 0 AS sub, format('VIEW %I', relname) AS part
        FROM pg_class WHERE oid = v.oid
      UNION SELECT 'pg_class'::regclass, v.oid, attnum, format('COLUMN "{view}".%I', attname)
        FROM columns WHERE attrelid = v.oid
      UNION SELECT tableoid, oid, 0, format('TRIGGER %I ON "{view}"', tgname)
        FROM pg_trigger WHERE tgrelid = v.oid
      UNION SELECT tableoid, oid, 0, format('RULE %I ON "{view}"', rulename)
        FROM pg_rewrite WHERE ev_class = v.oid),
    grants AS (
      SELECT c.oid, grantee, privilege_type, format('GRANT %s %s ON %I TO %s %s', privilege_type, list,
        CASE c.oid WHEN v.oid THEN v.relname ELSE new.relname END,
        coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC'),
        CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END) AS statement
      FROM pg_class c, LATERAL (SELECT '' AS list, coalesce(relacl, acldefault('r', relowner)) AS acl
        UNION ALL SELECT format('(%I)', attname), attacl FROM columns WHERE attrelid = c.oid) a,
        aclexplode(acl)
      WHERE c.oid IN (v.oid, old.oid))
    SELECT statement FROM (
      SELECT 1, 'DROP VIEW "{view}"' UNION SELECT 2, definition
      UNION SELECT 3, format('ALTER VIEW "{view}" OWNER TO %s', v.relowner::regrole)
      UNION SELECT 4, pg_get_triggerdef(oid) FROM pg_trigger WHERE tgrelid = v.oid
      UNION SELECT 4, format('ALTER VIEW "{view}" ALTER %I SET DEFAULT %s', attname,
        pg_get_expr(adbin, adrelid)) FROM columns JOIN pg_attrdef ON (adrelid, adnum) = (attrelid, attnum)
        WHERE attrelid = v.oid
      UNION SELECT 6, format('COMMENT ON %s IS %L', part, description)
        FROM parts JOIN pg_description ON (classoid, objoid, objsubid) = (class, id, sub)
      UNION SELECT 6, format('SECURITY LABEL FOR %I ON %s IS %L', provider, part, label)
        FROM parts JOIN pg_seclabel ON (classoid, objoid, objsubid) = (class, id, sub)
      UNION SELECT 7, format('REVOKE ALL ON "{view}" FROM PUBLIC, %s', role::regrole)
        FROM (SELECT grantee FROM pg_default_acl, aclexplode(defaclacl) UNION SELECT v.relowner) r (role)
        WHERE role <> 0
      UNION SELECT 8, statement FROM grants WHERE oid = v.oid
      UNION SELECT 5, regexp_replace('CREATE OR REPLACE' || substr(pg_get_ruledef(oid), 7),
        numbered, '\1_{number}', 'g') FROM pg_rewrite WHERE ev_class = v.oid AND rulename <> '_RETURN'
      UNION SELECT 9, statement FROM grants g WHERE oid = old.oid AND privilege_type = 'SELECT'
        AND NOT has_any_column_privilege(grantee, new.oid, 'SELECT')
        AND grantee NOT IN (SELECT a.grantee FROM aclexplode(new.relacl) a)
        AND (grantee = v.relowner OR EXISTS (SELECT FROM pg_policy o, pg_depend
            WHERE classid = o.tableoid AND objid = o.oid AND refobjid = old.oid AND polrelid <> old.oid)
          OR (concat(v.reloptions) ~ 'security_invoker' OR old.relrowsecurity)
            AND (has_any_column_privilege(grantee, v.oid, 'SELECT') OR EXISTS (SELECT FROM grants r
              WHERE r.oid = v.oid AND r.privilege_type = 'SELECT' AND r.grantee <> v.relowner
                AND (g.grantee = 0 OR pg_has_role(r.grantee, g.grantee, 'USAGE')))))
    ) s (turn, statement) WHERE is_dropped OR turn IN (5, 9) ORDER BY turn);
  FOREACH step IN ARRAY steps LOOP EXECUTE step; END LOOP;
EXCEPTION WHEN syntax_error_or_access_rule_violation OR feature_not_supported THEN
  RAISE 'cannot keep what was set on {view} or its table, because % fails: %; correct or remove that'
    ' setting, or give the runner''s role the privilege', step, SQLERRM USING ERRCODE = 'FIRN1';
END $$"""

# Makes the views of tables with row-level security read with their readers' privileges, unless an
# operator has set that option, or the policies bind the view's owner.
OBEY_POLICIES = r"""DO $$
DECLARE v record; reader record;
BEGIN
  FOR v IN SELECT w.oid, w.relname, w.relacl, t.oid::regclass AS source,
      w.relnatts = t.relnatts AND pg_get_viewdef(w.oid) ~ '^[\w\s.,"]+ FROM \w+;$' AS is_plain
    FROM unnest(string_to_array('{tables}', ' ')) name
    JOIN pg_class t ON t.oid = to_regclass(name || '_{number}') AND t.relrowsecurity
    JOIN pg_class w ON w.relname = name AND w.relnamespace = t.relnamespace
    JOIN pg_roles r ON r.oid = w.relowner AND (rolbypassrls OR pg_has_role(r.oid, t.relowner, 'USAGE'))
    WHERE concat(w.reloptions) !~ 'security_invoker'
  LOOP
    IF current_setting('server_version_num')::integer < 150000 THEN
      RAISE 'the view % would bypass the row-level security of %; upgrade to PostgreSQL 15 or later',
        v.relname, v.source USING ERRCODE = 'FIRN1';
    END IF;
    IF NOT {switches} THEN SET LOCAL lock_timeout = '100ms'; END IF; /* new readers wait behind it */
    EXECUTE format('ALTER VIEW %I SET (security_invoker = true)', v.relname);
    FOR reader IN SELECT coalesce(nullif(grantee, 0)::regrole::text, 'PUBLIC') AS name,
        is_whole AND NOT has_any_column_privilege(grantee, v.source, 'SELECT') AS is_whole
      FROM (SELECT v.is_plain, v.relacl UNION ALL SELECT false, attacl FROM pg_attribute
        WHERE attrelid = v.oid) a (is_whole, acl), aclexplode(acl)
      WHERE privilege_type = 'SELECT' AND NOT has_table_privilege(grantee, v.source, 'SELECT')
    LOOP
      IF reader.is_whole THEN
        EXECUTE format('GRANT SELECT ON %s TO %s', v.source, reader.name);
      ELSIF {switches} THEN
        RAISE 'to obey row-level security, % needs its readers to read all of %; if % may, run GRANT SELECT'
          ' ON % TO %; otherwise revoke its privileges on the view', v.relname, v.source, reader.name,
          v.source, reader.name USING ERRCODE = 'FIRN1';
      END IF;
    END LOOP;
  END LOOP;
EXCEPTION WHEN insufficient_privilege THEN
  RAISE 'the view % bypasses the row-level security of %; as its owner, run ALTER VIEW % SET'
    ' (security_invoker = true)', v.relname, v.source, quote_ident(v.relname) USING ERRCODE = 'FIRN1';
WHEN lock_not_available THEN
  RAISE 'the view % bypasses the row-level security of % until the transactions that use it have ended;'
    ' pg_locks lists them', v.relname, v.source USING ERRCODE = 'lock_not_available';
END $$"""

# Refuses tables whose policies could hide rows from a handler, because its UPDATE or DELETE would
# skip them without an error. It takes the tables' real names.
CHECK_POLICIES = r"""DO $$
DECLARE t regclass;
BEGIN
  FOR t IN SELECT oid FROM unnest(string_to_array('{tables}', ' ')) name, to_regclass(name) oid
    WHERE has_table_privilege(oid, 'SELECT')
  LOOP
    EXECUTE format('LOCK %s IN ACCESS SHARE MODE', t); /* so that the answer holds until the commit */
    CONTINUE WHEN NOT row_security_active(t);
    CONTINUE WHEN (SELECT bool_or(polpermissive AND polcmd = '*' AND is_true)
        AND bool_and(polpermissive OR is_true)
      FROM pg_policy, coalesce(pg_get_expr(polqual, polrelid) = 'true', false) is_true
      WHERE polrelid = t AND polqual IS NOT NULL AND polname <> 'firn_building'
        AND EXISTS (SELECT FROM unnest(polroles) r WHERE r = 0 OR pg_has_role(r, 'USAGE')));
    RAISE 'row-level security applies to the runner, so a handler could miss rows of %; run CREATE POLICY'
      ' firn_runner ON % TO % USING (true), add that to the setup, and let no restrictive policy apply to'
      ' that role', t, t, quote_ident(current_user) USING ERRCODE = 'FIRN1';
  END LOOP;
END $$"""
