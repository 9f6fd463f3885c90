// Projections on pg. .ci/projections kills runners, and mixes the languages.

import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { readFileSync } from "node:fs";
import { after, type TestContext, test } from "node:test";
import { setTimeout } from "node:timers/promises";
import {
  defineEvents,
  Firn,
  type FirnWarning,
  field,
  MissedError,
  OtherHistoryError,
  type Recorded,
} from "@firndb/client";
import {
  HandlerError,
  Projection,
  type ProjectionDefinition,
  type ProjectionHandler,
  SupersededError,
  UnhandledError,
  waitFor,
} from "@firndb/client/projection";
import { startFirn } from "@firndb/client/testing";
import pg from "pg";
import { all, inCheckout } from "./helpers.js";

const { addresses, stop } = await startFirn();
after(stop);

type Options = Partial<ProjectionDefinition> & {
  also?: ProjectionHandler<Recorded>;
  step?: number;
  columns?: string;
};

const swapped = "n INTEGER, stream TEXT PRIMARY KEY";

async function until(holds: () => unknown): Promise<void> {
  for (let tries = 0; !(await holds()); tries++) {
    assert.ok(tries < 3000, "waited in vain");
    await setTimeout(20);
  }
}

/** An empty schema, a category of its own, and a projection that a repeated or missing event spoils. */
async function prepare(t: TestContext, nodes = addresses) {
  assert.ok(
    process.env.PGHOST,
    "PGHOST is not set; .ci/run typescript starts a server and sets it",
  );
  const category = `t${randomUUID().replaceAll("-", "")}`;
  const options = `-c search_path=${category}`;
  const pool = new pg.Pool({ options, application_name: category });
  const reader = new pg.Pool({ options });
  const warnings: FirnWarning[] = [];
  const firn = new Firn(nodes, { onWarning: (warning) => warnings.push(warning) });
  const runs: { end(): Promise<void> }[] = [];
  t.after(async () => {
    await Promise.allSettled(runs.map((run) => run.end()));
    await Promise.all([pool.end(), reader.end()]);
  });
  const sql = async (text: string) => (await reader.query({ text, rowMode: "array" })).rows;
  await sql(`CREATE SCHEMA ${category}`);

  function counting({ also, step = 1, columns, ...rest }: Options = {}) {
    const layout = columns ?? "stream TEXT PRIMARY KEY, n INTEGER";
    return new Projection(firn, pool, {
      name: "counting",
      category,
      tables: ["counts"],
      attempts: 3,
      setup: (tx, { counts }) => tx.query(`CREATE TABLE IF NOT EXISTS ${counts} (${layout})`),
      on: {
        async Counted(tx, event, tables) {
          await tx.query(
            `INSERT INTO ${tables.counts} AS c (stream, n) VALUES ($1, $2) ON CONFLICT (stream) DO UPDATE SET n = c.n + $2`,
            [event.stream.at(-1), step],
          );
          await also?.(tx, event, tables);
        },
      },
      ...rest,
    });
  }

  function start(projection: Pick<Projection, "run">) {
    const stopping = new AbortController();
    const ended = projection.run({ signal: stopping.signal });
    ended.catch(() => {});
    const end = () => {
      stopping.abort();
      return ended;
    };
    runs.push({ end });
    return { ended, end };
  }

  return {
    ...{ category, pool, firn, warnings, sql, counting, start },
    /** Makes one append, with an event for each letter. */
    add: (streams: string) =>
      firn.append([...streams].map((s) => ({ stream: `${category}-${s}`, type: "Counted" }))),
    counts: async () => Object.fromEntries(await sql("SELECT stream, n FROM counts")),
    wait: (written: { position: number }, timeout = 60_000) =>
      waitFor(reader, "counting", written, { timeout }),
  };
}

test("the statements are those of all languages", async () => {
  const file = inCheckout("client/scenarios/vectors/projections.json");
  const {
    existsInSqlite: _,
    referrersInSqlite: __,
    ...shared
  } = JSON.parse(readFileSync(file, "utf8")).statements;
  const module = "./node_modules/@firndb/client/dist/projection/statements.js";
  const own = Object.entries<string>(await import(module));
  const plain = own.map(([name, text]) => [name, text.trim().replace(/\s+/g, " ")]);
  assert.deepEqual(Object.fromEntries(plain), shared);
});

test("three runners apply each event once, and hand over at once", async (t) => {
  const { add, counting, counts, start, wait, sql, warnings } = await prepare(t);
  await assert.rejects(wait(await add("ab".repeat(150)), 50), /start a runner/);
  const runs = [1, 2, 3].map(() => start(counting({ takeover: "10m" })));
  for (const [i, run] of runs.entries()) {
    assert.equal(await wait(await add("ac")), 0);
    assert.deepEqual(await counts(), { a: 151 + i, b: 150, c: 1 + i });
    await run.end();
  }
  await assert.rejects(wait(await add("a"), 50), /is at position \d+; check its runner/);
  assert.deepEqual(await sql("SELECT state, run FROM firn_projections"), [["serving", ""]]);
  assert.deepEqual(warnings, []);
});

test("declared events type the handlers, and other types are not read", async (t) => {
  const { category, pool, firn, start, sql } = await prepare(t);
  const events = defineEvents({ Paid: { data: field.object({ total: field.decimal }) }, Left: {} });
  const typed = new Firn(addresses, { events });
  const common = { name: "paid", category, tables: ["paid"], inPlace: true } as const;
  const paid = new Projection(typed, pool, {
    ...common,
    setup: (tx, { paid }) => tx.query(`CREATE TABLE ${paid} (total NUMERIC)`),
    on: {
      Paid: (tx, { data }, tables) => {
        // @ts-expect-error: there is no such field
        data.totl;
        // @ts-expect-error: there is no such table
        tables.payd;
        return tx.query(`INSERT INTO ${tables.paid} VALUES ($1)`, [String(data.total)]);
      },
    },
  });
  // @ts-expect-error: there is no such type
  assert.throws(() => new Projection(typed, pool, { ...common, on: { Payd() {} } }), /Payd/);
  const stream = `${category}-a`;
  const run = start(paid);
  await firn.append(stream, [{ type: "Paid", data: { total: "0.10" } }]);
  await paid.waitFor(await firn.append(stream, [{ type: "Undeclared" }]));
  assert.deepEqual(await sql("SELECT total FROM paid"), [["0.10"]]);
  await run.end();
});

test("a failure in mid-page stops before its append", async (t) => {
  const { add, category, counting, counts, start, wait } = await prepare(t);
  let calls = 0;
  const also: Options["also"] = async (tx, { stream }, tables) => {
    if (!stream.endsWith("x")) return;
    calls++;
    await tx.query(`INSERT INTO ${tables.counts} VALUES ('x', 0)`);
  };
  for (let i = 0; i < 9; i++) await add("aa");
  const position = (await add("bxc")).position - 1;
  const last = await add("d");
  await assert.rejects(counting({ also }).run(), (error) => {
    assert.ok(error instanceof HandlerError && error.cause instanceof pg.DatabaseError);
    assert.match(error.message, /Counted failed 3 times at position .*duplicate key/);
    const expected = {
      stream: `${category}-x`,
      type: "Counted",
      position,
      revision: 0,
      attempts: 3,
    };
    assert.deepEqual({ ...error }, { name: "HandlerError", ...expected });
    return true;
  });
  assert.deepEqual([await counts(), calls], [{ a: 18 }, 3]);
  start(counting());
  await wait(last);
  assert.deepEqual(await counts(), { a: 18, b: 1, x: 1, c: 1, d: 1 });
});

const misuses: [RegExp, (tx: pg.PoolClient) => unknown][] = [
  [/only the runner may/, (tx) => tx.query("BEGIN")],
  [/only the runner may/, (tx) => tx.query({ text: " rollback" })],
  [/only the runner may/, (tx) => tx.query("SELECT 1; COMMIT")],
  [/the handler continued/, (tx) => tx.query("SELECT 1; ROLLBACK")],
  [/the handler continued/, (tx) => tx.query("SELECT 1/0").catch(() => {})],
  [
    /wrapped.*division by zero/,
    (tx) =>
      tx.query("SELECT 1/0").catch((cause) => Promise.reject(new Error("wrapped", { cause }))),
  ],
  [
    /the handler continued/,
    async (tx) => {
      await tx.query("SELECT 1; COMMIT").catch(() => {});
      await tx.query("INSERT INTO counts_1 VALUES ('outside', 0)");
    },
  ],
  [/await each query/, (tx) => void tx.query("SELECT 1/0")],
];

for (const [message, misuse] of misuses) {
  test(`a handler cannot escape its transaction: ${misuse}`, async (t) => {
    const { add, category, counting, counts } = await prepare(t);
    await add("a");
    await add("bxc");
    const also: Options["also"] = (tx, { stream }) => stream.endsWith("x") && misuse(tx);
    const stream = `${category}-x`;
    await assert.rejects(counting({ also, attempts: 1 }).run(), { message, stream });
    assert.deepEqual(await counts(), { a: 1 });
  });
}

test("a handler may use savepoints, but not keep the client", async (t) => {
  const { add, counting, counts, start, wait } = await prepare(t);
  let kept: pg.PoolClient | undefined;
  const also: Options["also"] = async (tx) => {
    kept = tx;
    await tx.query("SAVEPOINT s");
    await tx.query("SELECT 1/0").catch(() => tx.query("ROLLBACK TO SAVEPOINT s"));
    tx.release();
  };
  const { ended } = start(counting({ also }));
  await wait(await add("aa"));
  assert.deepEqual(await counts(), { a: 2 });
  await assert.rejects(async () => kept?.query("SELECT 1"), /after its handler had returned/);
  // That error may end the process, so the tables are marked by now.
  await assert.rejects(wait({ position: 1 }, 50), /late query; rebuild it/);
  const refusal = { name: "ProjectionError", message: /may lack writes/ };
  await assert.rejects(ended, refusal);
  await assert.rejects(counting().run(), refusal);

  await counting().rebuild();
  start(counting());
  await wait(await add("a"));
  assert.deepEqual(await counts(), { a: 3 });
});

test("a build that had a late query starts again", async (t) => {
  const { add, counting, counts, sql } = await prepare(t);
  await add("a");
  await assert.rejects(counting({ also: () => assert.fail(), attempts: 1 }).rebuild());
  await sql("INSERT INTO counts_1 VALUES ('a', 5)");
  await sql("UPDATE firn_projections SET run = 'late-query'");
  await counting().rebuild();
  assert.deepEqual(await counts(), { a: 1 });
});

test("a wait refuses a lost append whose position the tables have passed", async (t) => {
  const { add, counting, start } = await prepare(t);
  const projection = counting();
  start(projection);
  const written = await add("a");
  await projection.waitFor(written);
  const lost = { position: written.position, time: new Date(Number(written.time) - 1000) };
  await assert.rejects(projection.waitFor(lost), OtherHistoryError);
});

test("a late query of a failed attempt does not stop the runner", async (t) => {
  const { add, counting, counts, start, wait } = await prepare(t);
  let kept: pg.PoolClient | undefined;
  const also: Options["also"] = (tx) => {
    if (kept) return assert.throws(() => kept?.query("SELECT 1"), /had returned/);
    kept = tx;
    throw new Error("once");
  };
  const { end } = start(counting({ also }));
  await wait(await add("a"));
  await end();
  assert.deepEqual(await counts(), { a: 1 });
});

test("a misspelt type stops the runner, but one without events does not", async (t) => {
  const { add, category, counting, firn, start, wait } = await prepare(t);
  const misspelt = { on: { Countet() {}, Archived() {} } };
  const early = start(counting(misspelt)); // nothing shows the slip yet
  await wait(await firn.append(`${category}-a`, [{ type: "Archived" }]));
  await early.end();

  const written = await add("a");
  const refusal = { name: "ProjectionError", message: /did you mean "Counted".*declare a schema/ };
  const inQuery = { query: [{ types: ["Countet"] }], on: {}, otherwise() {} };
  const byPrefix = { ...misspelt, category: undefined, prefix: `${category}-` };
  for (const slip of [misspelt, inQuery, byPrefix])
    await assert.rejects(counting(slip).run(), refusal);

  await firn.declareSchema({ type: "Countet", version: 1, category, schema: {} });
  const { end } = start(counting({ on: { ...misspelt.on, Unheard() {} } }));
  await wait(written);
  await end();
});

test("a projection keeps the definition that it was given", async (t) => {
  const { add, counting, counts, start, wait } = await prepare(t);
  const [tables, types] = [["counts"], ["Counted"]];
  const projection = counting({ tables, query: [{ types }] });
  tables[0] = types[0] = "other";
  start(projection);
  await wait(await add("a"));
  assert.deepEqual(await counts(), { a: 1 });
});

test("a commit with a lost answer is not repeated, and lost connections end no process", async (t) => {
  const { add, category, counting, counts, pool, sql, start, wait } = await prepare(t);
  let [handled, lost] = [0, 0];
  pool.on("connect", (client) => {
    const query = client.query.bind(client) as (...args: unknown[]) => Promise<unknown>;
    const losing = async (...args: unknown[]) => {
      const result = await query(...args);
      if (args[0] === "COMMIT" && handled > 0 && lost++ === 0) throw new Error("no answer");
      return result;
    };
    Object.assign(client, { query: losing });
  });
  await add("aab");
  start(counting({ also: () => handled++, attempts: 8 }));
  await until(() => lost);
  await wait(await add("b"));
  assert.deepEqual([await counts(), handled], [{ a: 2, b: 2 }, 4]);
  const ours = `FROM pg_stat_activity WHERE application_name = '${category}'`;
  assert.notDeepEqual(await sql(`SELECT pg_terminate_backend(pid) ${ours}`), []);
  await wait(await add("b"));
  assert.deepEqual(await counts(), { a: 2, b: 3 });
});

test("a runner that hangs in a transaction is replaced", async (t) => {
  const { add, counting, counts, start, wait, warnings } = await prepare(t);
  let [hangs, wakes] = [false, false];
  const also = () => {
    hangs = true;
    return until(() => wakes);
  };
  const first = await add("ab");
  start(counting({ also, takeover: 200 }));
  await until(() => hangs);
  const other = start(counting({ takeover: 200, attempts: 8 }));
  await wait(first);
  wakes = true;
  await other.end();
  await wait(await add("a"));
  assert.deepEqual(await counts(), { a: 2, b: 1 });
  assert.ok(warnings.some(({ message }) => /idle-in-transaction.*raise takeover/.test(message)));
});

test("a new version is built beside the old one, though that is always ahead", async (t) => {
  const { add, category, counting, counts, firn, sql, start, wait } = await prepare(t);
  const old = start(counting({ takeover: "1m" }));
  await wait(await add("a"));
  await sql("GRANT SELECT ON counts TO PUBLIC");
  const also = async () => {
    const [runs] = await sql("SELECT COUNT(DISTINCT run) FROM firn_projections");
    if (runs?.[0] === "2") await wait(await add("a"));
  };
  start(counting({ also, step: 10, version: 2, columns: swapped, dropAfter: 10, takeover: "1m" }));
  await assert.rejects(old.ended, SupersededError);
  assert.deepEqual(await counts(), { a: 10 * (await all(firn.read({ category }))).length });
  assert.deepEqual(await sql("SELECT has_table_privilege('public', 'counts', 'SELECT')"), [[true]]);
  await until(async () => (await sql("SELECT to_regclass('counts_1')"))[0]?.[0] === null);
});

test("a blocked switch says so, and a new version cannot use the old tables", async (t) => {
  const { add, counting, counts, sql, start, wait, warnings } = await prepare(t);
  const old = start(counting());
  await wait(await add("a"));
  const also: Options["also"] = (tx) => tx.query("UPDATE counts SET n = n + 1");
  const changed = { version: 2, step: 10, columns: swapped };
  await assert.rejects(counting({ ...changed, also, attempts: 1 }).run(), /is the view of/);
  await sql("CREATE VIEW mine AS SELECT n FROM counts");
  start(counting(changed));
  await until(() => warnings.some(({ message }) => /cannot switch.*mine/.test(message)));
  await wait(await add("a"));
  assert.deepEqual(await counts(), { a: 2 });
  await sql("DROP VIEW mine");
  await assert.rejects(old.ended, SupersededError);
  assert.deepEqual(await counts(), { a: 20 });
});

// The tests of the Python client cover the other cases of the same SQL.
test("views obey row-level security, and a switch keeps it or fails", async (t) => {
  const { add, counting, sql, start, wait } = await prepare(t);
  const options = "SELECT reloptions::text FROM pg_class WHERE oid = 'counts'::regclass";
  const obeys = async () => (await sql(options))[0]?.[0] === "{security_invoker=true}";
  start(counting({ takeover: 400 }));
  await wait(await add("a"));
  await sql("ALTER TABLE counts_1 ENABLE ROW LEVEL SECURITY");
  await until(obeys);
  await sql("CREATE POLICY few ON counts_1 USING (n < 5)");
  const next = counting({ version: 2, columns: "stream TEXT PRIMARY KEY, n TEXT", on: { A() {} } });
  await assert.rejects(next.rebuild(), { name: "ProjectionError", message: /CREATE POLICY few/ });
  await sql("ALTER POLICY few ON counts_1 USING (stream = current_user)");
  await next.rebuild();
  assert.ok(await obeys());
  assert.deepEqual(await sql("SELECT 1 FROM pg_policy WHERE polrelid = 'counts_2'::regclass"), [
    [1],
  ]);
});

test("a reader that keeps a view from obeying is reported", async (t) => {
  const { add, counting, pool, sql, start, wait, warnings } = await prepare(t);
  await counting().rebuild();
  await sql("ALTER TABLE counts_1 ENABLE ROW LEVEL SECURITY");
  const reader = await pool.connect();
  try {
    await reader.query("BEGIN; SELECT * FROM counts");
    start(counting({ takeover: 400 }));
    await until(() => warnings.some(({ message }) => message.includes("bypasses the row-level")));
    await wait(await add("a"));
  } finally {
    reader.release(true);
  }
});

test("a runner stops if policies could hide rows from its handlers", async (t) => {
  const { add, category, counting, pool, sql } = await prepare(t);
  await sql(`CREATE ROLE ${category}; ALTER SCHEMA ${category} OWNER TO ${category}`);
  pool.options.options += ` -c role=${category}`;
  await counting().rebuild();
  await sql("ALTER TABLE counts_1 ENABLE ROW LEVEL SECURITY, FORCE ROW LEVEL SECURITY");
  await add("a");
  await assert.rejects(counting().run(), { name: "ProjectionError", message: /could miss rows/ });
});

const losses = {
  restore: `UPDATE firn_projections SET history = '${randomUUID()}'`,
  rollback: "UPDATE firn_projections_times SET micros = micros - 1000000 WHERE set_number > 0",
  "long rollback": "UPDATE firn_projections SET position = position + 1000",
};

for (const [loss, statement] of Object.entries(losses)) {
  for (const inPlace of [false, true]) {
    test(`after a ${loss} it stops until it is rebuilt, inPlace: ${inPlace}`, async (t) => {
      const { add, counting, counts, sql, start, wait } = await prepare(t);
      const run = start(counting({ inPlace }));
      const written = await add("aab");
      await wait(written);
      await run.end();
      await sql(statement);
      if (loss === "rollback") await assert.rejects(wait(written, 50), /from before a restore/);
      await assert.rejects(counting({ inPlace }).run(), (error) => {
        return error instanceof OtherHistoryError && /rebuild the projection/.test(error.message);
      });
      await assert.rejects(wait({ position: written.position }, 50), /from before a restore/);
      await counting({ inPlace, step: 10 }).rebuild();
      assert.deepEqual(await counts(), { a: 20, b: 10 });
    });
  }
}

test("it continues after a stamp of Go", async (t) => {
  const { add, counting, counts, sql, start, wait } = await prepare(t);
  const run = start(counting());
  await wait(await add("abc"));
  await run.end();
  await sql("UPDATE firn_projections_times SET position = position - 2 WHERE set_number > 0");
  start(counting());
  await wait(await add("a"));
  assert.deepEqual(await counts(), { a: 2, b: 1, c: 1 });
});

const removals = {
  delete: (firn, name) => firn.delete(`${name}-a`),
  "delete of other types": (firn, name) => firn.delete(`${name}-o`),
  "delete of a second life": (firn, name) => firn.delete(`${name}-d`),
  tombstone: (firn, name) => firn.tombstone(`${name}-a`),
  truncation: (firn, name) => firn.truncate(`${name}-a`, { before: 2 }),
  subject: (firn, name) => firn.erase({ subject: `${name}:Counted` }, { acceptFindings: true }),
  "subject in other types": (firn, name) =>
    firn.erase({ subject: `${name}:Other` }, { acceptFindings: true }),
  stream: (firn, name) => firn.erase({ stream: `${name}-a` }),
  "stream that was tombstoned": (firn, name) => firn.erase({ stream: `${name}-t` }),
} satisfies Record<string, (firn: Firn, category: string) => unknown>;

for (const [removal, ignore, remedy] of [
  ["delete", ["erasures"], "onChange"],
  ["delete", ["deletes"]],
  ["delete of other types", []],
  ["delete of a second life", []],
  ["tombstone", ["erasures"], "onChange"],
  ["truncation", []],
  ["subject", ["deletes"], "onErasure"],
  ["subject", ["erasures"]],
  ["subject in other types", []],
  ["stream", ["deletes"], "onErasure"],
  ["stream", ["erasures"]],
  ["stream that was tombstoned", []],
] as const) {
  test(`it ${remedy ? "stops at" : "passes"} a removal: ${removal}, ignoring [${ignore}]`, async (t) => {
    const { add, category, counting, counts, firn, start, wait } = await prepare(t);
    const rule = (type: string) => ({ type, subject: category, replace: { "/name": "" } });
    const personal = ["Counted", "Other"].map(rule);
    await firn.declareUpcaster(category, { upcaster: category, category, personal });
    await add("dt");
    await firn.delete(`${category}-d`);
    await firn.tombstone(`${category}-t`);
    await firn.append([..."od"].map((s) => ({ stream: `${category}-${s}`, type: "Other" })));
    for (const type of ["Other", "Counted", "Other"]) {
      const event = { type, data: { name: type.repeat(3) }, tags: [`${category}:${type}`] };
      await firn.append(`${category}-a`, [event]);
    }
    const run = start(counting({ ignore, query: [{ tags: ["x:y"] }, { types: ["Counted"] }] }));
    await wait(await add("b"));
    await removals[removal](firn, category);
    const later = await add("b");
    if (!remedy) {
      await wait(later);
      return assert.deepEqual(await counts(), { a: 1, b: 2 });
    }
    const message = new RegExp(`stream "${category}-a"; rebuild.*${remedy}`);
    await assert.rejects(run.ended, message);
    await assert.rejects(counting({ ignore }).run(), UnhandledError);
    await assert.rejects(wait(later, 50), /it is at position/);
    await counting({ ignore }).rebuild();
    assert.deepEqual(await counts(), removal === "subject" ? { a: 1, b: 2 } : { b: 2 });
  });
}

test("it stops at events that it has missed", async (t) => {
  const { add, category, counting, counts, firn, start, wait } = await prepare(t);
  const run = start(counting());
  await wait(await add("a"));
  await run.end();
  const later = await add("aaa");
  await firn.truncate(`${category}-a`, { before: 3 });
  await assert.rejects(counting().run(), (error) => {
    return error instanceof MissedError && /acceptMissed.*revisions 1 to 2/.test(error.message);
  });
  await assert.rejects(wait(later, 50), /it is at position/);
  start(counting({ acceptMissed: true }));
  await wait(later);
  assert.deepEqual(await counts(), { a: 2 });
});

test("a set that serves an empty store resumes", async (t) => {
  const empty = await startFirn();
  t.after(empty.stop);
  const { add, category, counting, counts, firn, sql, start, wait } = await prepare(
    t,
    empty.addresses,
  );
  const hasHistory = "SELECT 1 FROM firn_projections WHERE history NOT LIKE '00000000-%'";
  await counting().rebuild();
  await sql(`UPDATE firn_projections SET history = '${randomUUID()}'`); // an empty set fits any store
  const foreign = await sql("SELECT history FROM firn_projections");
  const run = start(counting());
  await until(async () => (await sql(`${hasHistory} AND history <> '${foreign[0]}'`)).length);
  await run.end();
  const later = await add("aaa");
  await firn.delete(`${category}-a`);
  const resumed = start(counting({ ignore: ["deletes"] }));
  await wait(later);
  await resumed.end();
  assert.deepEqual(await counts(), { a: 3 });
});

for (const meanwhile of ["nothing", "the start is lost", "a delete"]) {
  test(`an interrupted build passes older removals; meanwhile: ${meanwhile}`, async (t) => {
    const { add, category, counting, counts, firn, sql } = await prepare(t);
    for (const streams of ["a", "b", "cdde"]) await add(streams);
    await firn.delete(`${category}-c`);
    await firn.truncate(`${category}-d`, { before: 1 });
    await firn.erase({ stream: `${category}-e` });
    const failing = counting({ also: (_, { stream }) => assert.ok(!stream.endsWith("b")) });
    await assert.rejects(failing.rebuild(), HandlerError);
    assert.deepEqual(await sql("SELECT stream FROM counts_1"), [["a"]]);
    if (meanwhile === "the start is lost")
      await sql("DELETE FROM firn_projections_times WHERE set_number < 0");
    if (meanwhile === "a delete") {
      await firn.delete(`${category}-a`);
      await assert.rejects(counting().rebuild(), UnhandledError);
    }
    await counting().rebuild();
    assert.deepEqual(await counts(), { b: 1, d: 1, ...(meanwhile === "a delete" ? {} : { a: 1 }) });
  });
}

test("erasures and changes reach their handlers", async (t) => {
  const { add, category, counting, counts, firn, start, wait, warnings } = await prepare(t);
  await add("bc");
  await counting().rebuild();
  const changes: string[] = [];
  start(
    counting({
      onErasure: (tx, { stream }, { counts }) =>
        tx.query(`DELETE FROM ${counts} WHERE stream = $1`, [stream.at(-1)]),
      onChange: (_, { change }) => changes.push(change),
    }),
  );
  await firn.erase({ stream: `${category}-b` });
  await wait(await firn.head());
  assert.deepEqual([await counts(), changes, warnings.length], [{ c: 1 }, ["tombstone"], 0]);
});

test("in place, a version replaces another, and rows of others are not touched", async (t) => {
  const { add, counting, counts, sql, start, wait } = await prepare(t);
  await sql("CREATE TABLE counts (stream TEXT PRIMARY KEY, n INTEGER)");
  await sql("INSERT INTO counts VALUES ('a', 5)");
  const inPlace = { inPlace: true, setup: undefined };
  await assert.rejects(counting(inPlace).run(), /did not write; call rebuild/);
  assert.deepEqual(await counts(), { a: 5 });
  await counting(inPlace).rebuild();
  const old = start(counting(inPlace));
  await wait(await add("a"));
  await assert.rejects(counting({ ...inPlace, name: "rival" }).rebuild(), /belongs to projection/);
  await assert.rejects(counting({ version: 2 }).run(), /was built with inPlace: true/);
  await assert.rejects(counting({ ...inPlace, tables: ["more"] }).run(), /raise the version/);
  start(counting({ ...inPlace, version: 2, step: 10 }));
  await assert.rejects(old.ended, SupersededError);
  await wait(await add("a"));
  assert.deepEqual(await counts(), { a: 20 });
});

test("an event that no handler can take is not skipped", async (t) => {
  for (const [step, cause] of [
    [{ jq: 'error("no")' }, /ProgramError/],
    [{ renameType: "Tallied" }, /add a handler for Tallied/],
  ] as const) {
    const { add, category, counting, firn } = await prepare(t);
    await add("a");
    const steps = [{ type: "Counted", from: 1, to: 2, ...step }];
    const accept = [`events:category/${category}`];
    await firn.declareUpcaster(category, { upcaster: category, category, steps }, { accept });
    await assert.rejects(counting({ attempts: 1 }).run(), cause);
  }
});

test("an abandoned build is reported, and can be dropped", async (t) => {
  const { add, counting, sql, start, wait, warnings } = await prepare(t);
  start(counting({ takeover: 100, dropAfter: 100 }));
  await wait(await add("a"));
  const also = () => assert.fail();
  await assert.rejects(counting({ also, version: 2, attempts: 1 }).run(), HandlerError);
  await until(() =>
    warnings.some(({ message }) => /nothing fills the tables counts_2/.test(message)),
  );
  await sql("UPDATE firn_projections SET state = 'retired' WHERE set_number = 2");
  await until(async () => (await sql("SELECT to_regclass('counts_2')"))[0]?.[0] === null);
});

test("a lock does not keep it from stopping, nor a full pool a wait from ending", async (t) => {
  const { add, category, counting, sql, start, wait } = await prepare(t);
  const run = start(counting({ attempts: 1 }));
  const written = await add("a");
  await wait(written);
  const full = new pg.Pool({ max: 1 });
  const other = await full.connect();
  try {
    await other.query(`BEGIN; SELECT * FROM ${category}.firn_projections FOR UPDATE`);
    const waiting = `application_name = '${category}' AND wait_event_type = 'Lock'`;
    await until(async () => (await sql(`SELECT 1 FROM pg_stat_activity WHERE ${waiting}`)).length);
    await run.end();
    await assert.rejects(waitFor(full, "counting", written, { timeout: 50 }), /does not answer/);
  } finally {
    await other.query("ROLLBACK");
    other.release();
    await full.end();
  }
});

test("mistakes in a definition", async (t) => {
  const { counting, firn, sql } = await prepare(t);
  const mistakes: [Options, RegExp][] = [
    [{ name: "Orders" }, /"Orders" is not a valid name for a projection/],
    [{ tables: ['t"; --'], inPlace: true }, /is not a valid name for a table/],
    [{ tables: [] }, /list each table/],
    [{ setup: undefined }, /setup is missing/],
    [{ on: {} }, /has no handler/],
    [{ on: { Counted: undefined } }, /the handler of Counted is undefined/],
    [{ version: 0 }, /version is 0/],
    [{ takeover: "3" }, /takeover is "3"/],
    [{ category: "" }, /category is empty/],
    [{ onErasur() {} } as Options, /did you mean "onErasure"/],
    [{ query: [{ types: ["Other"] }] }, /handler for Counted, but its query leaves/],
  ];
  for (const [options, message] of mistakes) assert.throws(() => counting(options), message);
  const client = new pg.Client() as unknown as pg.Pool;
  assert.throws(() => new Projection(firn, client, { name: "p", tables: ["t"] }), /pass a Pool/);
  counting({ query: [{ types: ["Other"] }, { tags: ["a"] }] });
  const setup = (tx: pg.PoolClient) => tx.query("CREATE TABLE counts (n INTEGER)");
  await assert.rejects(counting({ setup }).run(), /has not created the table counts_1/);
  assert.deepEqual(await sql("SELECT * FROM firn_projections"), []);
});
