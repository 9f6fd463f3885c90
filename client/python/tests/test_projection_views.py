"""What an operator has set on a view or its table. The runners of all languages send the same SQL."""

from collections.abc import Iterator
from contextlib import ExitStack
from pathlib import Path
from typing import Any

import pytest
from cluster import until
from projecting import ALCHEMY_POSTGRES, Bench

from firn import Event, Firn, NewEvent, Projection, Tables
from firn.projection import ProjectionError

SAME, OTHER = "tenant TEXT, n INTEGER", "n INTEGER, tenant TEXT"
OWN_ROWS = "CREATE POLICY own ON {t} USING (tenant = current_user)"
ENABLE = "ALTER TABLE {t} ENABLE ROW LEVEL SECURITY"
GRANT = "GRANT SELECT ON {t} TO {r}"
DEFAULT = "ALTER DEFAULT PRIVILEGES IN SCHEMA {r} GRANT SELECT ON TABLES TO {r}"
both_paths = pytest.mark.parametrize("columns", [SAME, OTHER], ids=["same", "other"])


class Invoices:
    """Three rows, of which one is the reader's. In statements, {t} is a table and {r} the reader."""

    def __init__(self, bench: Bench, db: Firn, name: str) -> None:
        self.bench, self.name, self.version = bench, name, 0
        self.reader = bench.sql("SELECT current_schema()")[0][0]
        self.do("CREATE ROLE {r}; CREATE ROLE {r}_owner; GRANT ALL ON SCHEMA {r} TO {r}, {r}_owner")
        self.appended = db.append(*[NewEvent(f"{name}-{t}", "Billed") for t in (self.reader, "b", "b")])

    def do(self, *statements: str) -> None:
        for statement in statements:
            self.bench.sql(statement.format(t=f"invoices_{self.version}", r=self.reader))

    def projection(self, *setup: str, columns: str = SAME) -> Projection:
        def create(tables: Tables) -> Iterator[str]:
            for statement in (f"CREATE TABLE {{t}} ({columns})", *setup):
                yield statement.format(t=tables["invoices"], r=self.reader)

        def bill(event: Event, tables: Tables) -> Iterator[str]:
            column = "tenant" if "tenant" in columns else "client"
            yield f"INSERT INTO {tables['invoices']} ({column}) VALUES ('{event.stream.rpartition('-')[2]}')"

        options: dict[str, Any] = {"version": self.version + 1, "setup": self.bench.handler(create)}
        made = Projection("counting", category=self.name, tables=["invoices"], takeover=0.4, **options)
        made.on("Billed")(self.bench.handler(bill))
        return made

    def deploy(self, *setup: str, columns: str = SAME) -> None:
        self.bench.db.rebuild_projection(self.projection(*setup, columns=columns), self.bench.database)
        self.version += 1

    def refusal(self, *setup: str, columns: str = SAME) -> str:
        with pytest.raises(ProjectionError) as refused:
            self.deploy(*setup, columns=columns)
        serving = self.bench.sql("SELECT version FROM firn_projections WHERE state = 'serving'")
        assert serving == [(self.version,)]
        return str(refused.value)

    def visible(self, relation: str = "invoices") -> int:
        with self.bench.connect() as connection:
            connection.execute(f"SET SESSION AUTHORIZATION {self.reader}")
            return len(connection.execute(f"SELECT * FROM {relation}").fetchall())

    def may(self, privilege: str = "SELECT") -> bool:
        """Whether the reader has the privilege on all columns of the table that serves."""
        question = f"SELECT has_table_privilege('{self.reader}', 'invoices_{self.version}', '{privilege}')"
        return bool(self.bench.sql(question)[0][0])

    def build(self, *setup: str) -> None:
        """Fills the next table, but leaves the switch to a later `deploy`."""
        self.do("CREATE RULE stay AS ON DELETE TO invoices DO INSTEAD UPDATE {t} SET n = 0")
        self.refusal(*setup, columns="tenant TEXT")
        self.do("DROP RULE stay ON invoices")


@pytest.fixture
def invoices(
    request: pytest.FixtureRequest, url: str, tmp_path: Path, db: Firn, name: str
) -> Iterator[Invoices]:
    with ExitStack() as stack:
        yield Invoices(Bench(getattr(request, "param", "psycopg"), url, tmp_path, stack), db, name)


@pytest.mark.parametrize("invoices", ["psycopg", *ALCHEMY_POSTGRES], indirect=True)
def test_a_view_obeys_the_policies_of_the_setup(invoices: Invoices) -> None:
    invoices.deploy(ENABLE, OWN_ROWS)
    invoices.do("GRANT SELECT ON invoices, {t} TO {r}")
    assert invoices.visible() == 1
    invoices.deploy(ENABLE, "CREATE POLICY others ON {t} USING (tenant <> current_user)", columns=OTHER)
    assert invoices.visible() == 2
    invoices.deploy()  # it has forgotten them
    assert invoices.visible() == 2


@both_paths
def test_security_that_was_enabled_by_hand_is_obeyed_and_kept(invoices: Invoices, columns: str) -> None:
    running = invoices.bench.start(invoices.projection())
    invoices.bench.wait_for(invoices.appended)
    invoices.version += 1
    invoices.do("GRANT SELECT ON invoices TO {r}", OWN_ROWS, ENABLE, ENABLE.replace("ENABLE", "FORCE"))
    until(lambda: invoices.visible() == 1)
    running.end()
    invoices.do("CREATE POLICY r ON {t} AS RESTRICTIVE FOR INSERT TO {r} WITH CHECK ({t}.n > 0)")
    invoices.deploy(columns=columns)
    assert invoices.visible() == 1
    kept = """SELECT relforcerowsecurity, count(*) FROM pg_class c JOIN pg_policy ON polrelid = c.oid
        WHERE c.oid = 'invoices_2'::regclass GROUP BY 1"""
    assert invoices.bench.sql(kept) == [(True, 2)]
    assert 'column "tenant" does not exist' in invoices.refusal(columns="client TEXT")


@pytest.mark.parametrize(("remedy", "visible"), [(1, 3), (2, 1)])
def test_a_policy_that_the_setup_lacks_stops_the_switch(
    invoices: Invoices, remedy: int, visible: int
) -> None:
    invoices.deploy(ENABLE, OWN_ROWS)
    invoices.do("GRANT SELECT ON invoices, {t} TO {r}", "CREATE POLICY audit ON {t} TO {r} USING (true)")
    invoices.do(invoices.refusal(ENABLE, OWN_ROWS).split(", run ")[remedy].partition("; to do")[0])
    invoices.deploy(ENABLE, OWN_ROWS)
    assert invoices.visible() == visible
    invoices.do("DROP POLICY IF EXISTS audit ON {t}", "ALTER POLICY own ON {t} USING (false)")
    assert "the policy own of invoices_2" in invoices.refusal(ENABLE, OWN_ROWS)


@both_paths
def test_a_view_keeps_what_was_set_on_it(invoices: Invoices, columns: str) -> None:
    invoices.deploy()
    invoices.do(
        "CREATE OR REPLACE VIEW invoices WITH (security_barrier, check_option = local)"
        " AS SELECT * FROM {t} WHERE tenant = current_user",
        "ALTER VIEW invoices OWNER TO {r}_owner; GRANT SELECT ON {t} TO {r}_owner",
        "GRANT SELECT ON invoices TO {r}; GRANT UPDATE (n) ON invoices TO PUBLIC",
        "REVOKE TRUNCATE ON invoices FROM {r}_owner; ALTER VIEW invoices ALTER n SET DEFAULT 7",
        "CREATE FUNCTION skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END'",
        "CREATE TRIGGER skip INSTEAD OF UPDATE ON invoices FOR EACH ROW EXECUTE FUNCTION skip()",
        "CREATE RULE zero AS ON DELETE TO invoices DO INSTEAD UPDATE {t} SET n = 0",
        "COMMENT ON VIEW invoices IS 'it''s'; COMMENT ON COLUMN invoices.n IS '100%: $$'",
        "COMMENT ON TRIGGER skip ON invoices IS 't'; COMMENT ON RULE zero ON invoices IS 'r'",
        "ALTER DEFAULT PRIVILEGES IN SCHEMA {r} GRANT INSERT ON TABLES TO {r}",
    )
    settings = """SELECT reloptions, relowner, ARRAY(SELECT unnest(relacl)::text ORDER BY 1),
        obj_description(c.oid), col_description(c.oid, attnum), attacl::text, atthasdef,
        obj_description(t.oid), obj_description(r.oid)
        FROM pg_class c JOIN pg_attribute ON attrelid = c.oid AND attname = 'n'
        JOIN pg_trigger t ON tgrelid = c.oid JOIN pg_rewrite r ON ev_class = c.oid AND rulename = 'zero'
        WHERE c.oid = 'invoices'::regclass"""
    (before,) = invoices.bench.sql(settings)
    invoices.deploy(columns=columns)
    invoices.do("DROP TABLE invoices_1")
    assert (invoices.bench.sql(settings), invoices.visible()) == ([before], 1)


def test_what_cannot_be_kept_stops_the_switch(invoices: Invoices) -> None:
    invoices.deploy()
    invoices.do("CREATE OR REPLACE VIEW invoices AS SELECT left(tenant, 1) AS tenant, n FROM {t}")
    assert "was redefined" in invoices.refusal(ENABLE)
    invoices.do("CREATE OR REPLACE VIEW invoices AS SELECT * FROM {t}; GRANT SELECT (n) ON invoices TO {r}")
    invoices.do(invoices.refusal(ENABLE).split(", run ")[1].partition(";")[0])
    invoices.deploy(ENABLE)
    invoices.do("CREATE RULE zero AS ON DELETE TO invoices DO INSTEAD UPDATE {t} SET n = 0")
    assert "RULE zero" in invoices.refusal(columns="tenant TEXT")


def test_policies_outlast_their_view(invoices: Invoices) -> None:
    invoices.deploy(GRANT)
    invoices.do(ENABLE, OWN_ROWS, "DROP VIEW invoices")
    invoices.deploy(GRANT)
    invoices.do("GRANT SELECT ON invoices TO {r}")
    assert invoices.visible() == 1
    invoices.do("DROP TABLE invoices_1, invoices_2 CASCADE")
    invoices.deploy()


def test_a_switch_restores_no_privilege_that_the_setup_withdrew(invoices: Invoices) -> None:
    invoices.deploy(ENABLE, OWN_ROWS, "GRANT SELECT, UPDATE ON {t} TO {r}")
    invoices.do("GRANT SELECT ON invoices TO {r}")
    invoices.deploy(ENABLE, OWN_ROWS)
    assert (invoices.visible(), invoices.may("UPDATE")) == (1, False)
    invoices.deploy(
        ENABLE, OWN_ROWS, "GRANT SELECT (tenant, n) ON {t} TO {r}", columns=SAME + ", margin TEXT"
    )
    assert not invoices.may()


def test_a_table_keeps_only_the_readers_of_its_view(invoices: Invoices) -> None:
    invoices.deploy(ENABLE, OWN_ROWS)
    invoices.do("GRANT {r}_owner TO {r}; GRANT SELECT ON {t} TO {r}_owner; GRANT SELECT ON invoices TO {r}")
    invoices.deploy(ENABLE, OWN_ROWS)
    assert invoices.visible() == 1
    invoices.do("REVOKE SELECT ON invoices FROM {r}")
    invoices.deploy(ENABLE, OWN_ROWS)
    assert not invoices.may()


@pytest.mark.parametrize("by_default", [True, False])
@pytest.mark.parametrize("during_build", [True, False])
def test_a_revoked_privilege_stays_revoked(invoices: Invoices, by_default: bool, during_build: bool) -> None:
    setup = () if by_default else (GRANT,)
    if by_default:
        invoices.do(DEFAULT)
    invoices.deploy(*setup)
    invoices.deploy(*setup)
    assert invoices.may()
    if during_build:
        invoices.build(*setup)
    invoices.do("REVOKE ALL ON {t} FROM {r}")
    for _ in range(2):
        invoices.deploy(*setup, columns="tenant TEXT")
        assert not invoices.may()
    invoices.do(GRANT)
    invoices.deploy(*setup)
    assert invoices.may()


def test_a_privilege_on_the_table_being_built_is_kept(invoices: Invoices) -> None:
    invoices.do(DEFAULT)
    invoices.deploy()
    invoices.do("REVOKE ALL ON {t} FROM {r}; CREATE OR REPLACE VIEW invoices AS SELECT * FROM {t} WHERE true")
    invoices.do(invoices.refusal(ENABLE, OWN_ROWS).split(", run ")[1].partition(";")[0])
    invoices.deploy(ENABLE, OWN_ROWS)
    assert invoices.visible() == 1


@pytest.mark.parametrize("setup", [(), (ENABLE, "CREATE POLICY own ON {t} USING (true)")])
def test_a_table_being_built_is_no_way_around_a_policy(invoices: Invoices, setup: tuple[str, ...]) -> None:
    invoices.do(DEFAULT)
    invoices.deploy(*setup)
    invoices.do(ENABLE, "DROP POLICY IF EXISTS own ON {t}", OWN_ROWS)
    invoices.build(*setup)
    assert invoices.visible("invoices_2") == 0
    if setup:  # the two policies have one name
        refusal = invoices.refusal(*setup, columns="tenant TEXT")
        invoices.do(refusal.split(", run ")[1].partition("; to do")[0])
    invoices.deploy(*setup, columns="tenant TEXT")
    assert (invoices.visible(), invoices.visible("invoices_2")) == (1, 1)


@pytest.mark.parametrize("is_recorded", [True, False])
def test_a_dropped_policy_stays_dropped(invoices: Invoices, is_recorded: bool) -> None:
    setup = ENABLE, OWN_ROWS, GRANT, "CREATE POLICY wide ON {t} USING (true)"
    invoices.deploy(*setup)
    invoices.do("GRANT SELECT ON invoices TO {r}; DROP POLICY wide ON {t}")
    if not is_recorded:  # then only the same version is known to have the same setup
        invoices.do("COMMENT ON TABLE {t} IS NULL; UPDATE firn_projections SET version = 2")
    for _ in range(2):
        invoices.deploy(*setup)
        assert invoices.visible() == 1


@pytest.mark.parametrize("change", ["ADD note TEXT", "RENAME n TO m"])
@pytest.mark.parametrize("comment", ["", "COMMENT ON TABLE {t} IS NULL"])
def test_an_altered_table_is_no_redefined_view(invoices: Invoices, change: str, comment: str) -> None:
    invoices.deploy()
    filtered = "CREATE OR REPLACE VIEW invoices AS SELECT * FROM {t} WHERE tenant = current_user"
    invoices.do(f"{filtered}; ALTER TABLE {{t}} {change}", "GRANT SELECT ON invoices TO {r}", comment)
    invoices.deploy(columns="tenant TEXT, m INTEGER, note TEXT")
    assert invoices.visible() == 1


def test_a_view_that_hides_or_renames_a_column_stops_the_switch(invoices: Invoices) -> None:
    invoices.deploy()
    invoices.do("ALTER VIEW invoices RENAME n TO m")
    assert "was redefined" in invoices.refusal()
    invoices.do("DROP VIEW invoices; CREATE VIEW invoices AS SELECT tenant FROM {t}")
    invoices.do("ALTER TABLE {t} ALTER n SET STATISTICS 5")
    assert "was redefined" in invoices.refusal()
    invoices.do("DROP VIEW invoices; CREATE VIEW invoices AS SELECT * FROM {t}")
    invoices.do("ALTER TABLE {t} ADD note TEXT")
    invoices.deploy()
    invoices.do("ALTER TABLE {t} ADD note TEXT; CREATE OR REPLACE VIEW invoices AS SELECT tenant, n FROM {t}")
    assert "was redefined" in invoices.refusal()


def test_a_long_reader_is_reported_and_stalls_nobody(
    invoices: Invoices, caplog: pytest.LogCaptureFixture
) -> None:
    invoices.deploy()
    invoices.do("GRANT SELECT ON invoices TO {r}", ENABLE, OWN_ROWS)
    invoices.version -= 1
    with invoices.bench.connect() as reader, reader.transaction():
        reader.execute("SELECT * FROM invoices")
        invoices.bench.start(invoices.projection())
        until(lambda: "bypasses the row-level security" in caplog.text)
        invoices.bench.wait_for(invoices.bench.db.append(NewEvent(f"{invoices.name}-b", "Billed")))
        for _ in range(20):
            invoices.do("SET lock_timeout = '1s'; SELECT FROM invoices, pg_sleep(0.01)")
    until(lambda: invoices.visible() == 1)


@pytest.mark.parametrize("invoices", ["psycopg", "sqlalchemy-pg8000"], indirect=True)
def test_policies_that_bind_the_runner_must_admit_it(invoices: Invoices) -> None:
    invoices.bench.options["options"] += f" -c role={invoices.reader}_owner"
    invoices.bench.database = invoices.bench._connect()
    setup = ENABLE, ENABLE.replace("ENABLE", "FORCE"), OWN_ROWS
    with pytest.raises(ProjectionError, match="a handler could miss") as refused:
        invoices.deploy(*setup)
    invoices.do(str(refused.value).split("; run ")[1].partition(",")[0])
    invoices.deploy(*setup)
    invoices.do("CREATE POLICY r ON {t} AS RESTRICTIVE TO {r} USING (false)", "DROP POLICY own ON {t}")
    admit = "CREATE POLICY runner ON {t} TO {r}_owner USING (true)"
    invoices.do(invoices.refusal(*setup, admit).split(", run ")[1].partition("; to do")[0])
    invoices.deploy(*setup, admit)
    assert invoices.bench.sql("SELECT count(*) FROM invoices") == [(3,)]
