// Holds the declared type of each result against values from a real node.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { ConflictError, Firn, newId, type Schedule, type ScheduleChange } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { addUser, all } from "./helpers.js";
import { assertShape } from "./shape.js";

const { addresses, stop } = await startFirn();
after(stop);
const token = addUser(addresses, ["boss", "--role=admin"]);
const firn = new Firn(addresses, { token });

test("appends and decisions", async () => {
  const writes = [
    { type: "A" },
    { schedule: "later", due: "1h", events: [{ type: "B", unlessHas: ["A"] }] },
  ];
  const append = () => firn.append("a-1", writes, { commandId: "a" });
  const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
  const decide = () =>
    firn.decide(counter, { stream: "a-2", commandId: "b" }, () => [{ type: "A" }]);
  const decided = [
    await decide(),
    await decide(),
    await firn.decide(counter, { stream: "a-2" }, () => []),
  ];
  const first = await append();
  await firn.truncate("a-1", { before: 1 });
  const others = await firn.append([
    { cancel: "absent" },
    { schedule: "b", cron: "0 6 30 * *", timeZone: "UTC", events: [{ stream: "a-3", type: "A" }] },
  ]);
  await firn.append([{ cancel: "b" }]);
  assertShape([first, await append(), others, ...decided], {
    writes: [
      {
        stream: "string",
        firstRevision: "number",
        lastRevision: "number",
        firstPosition: "number",
        lastPosition: "number",
        ids: ["string"],
      },
    ],
    position: "number",
    "time?": "date",
    "checkpointTime?": "date",
    repeated: "boolean",
    "hidden?": "boolean",
    schedules: [
      {
        key: "string",
        state: "string",
        "due?": "date",
        "position?": "number",
        "id?": "string",
        overdue: "boolean",
        "doomed?": "string",
        "warning?": "string",
        repeated: "boolean",
      },
    ],
  });
  assertShape(
    decided.map((done) => done.partial),
    "boolean",
  );
});

test("events, deliveries and declarations", async () => {
  await firn.append("event-1", [
    {
      type: "Old",
      data: {},
      metadata: {},
      correlationId: "a",
      causationId: "b",
      occurred: new Date(),
    },
    { type: "Bad", data: Uint8Array.of(255) },
    { type: "Named", data: { name: "x" }, tags: ["person:1"] },
  ]);
  const steps = [
    { type: "Old", from: 1, to: 1, renameType: "New" },
    { type: "Bad", from: 1, to: 2, jq: "{}" },
  ];
  const personal = [{ type: "Named", subject: "person", replace: { "/name": "" } }];
  const upcaster = { category: "event", steps, personal };
  const accept = ["events:category/event"];
  const declare = () => firn.declareUpcaster("event", upcaster, { accept });
  assertShape([await declare(), await declare()], {
    name: "string",
    version: "number",
    position: "number",
    changed: "boolean",
  });
  await firn.erase({ subject: "person:1" });

  const events = await all(firn.read({ stream: "event-1" }));
  const deliveries: { attempt: number; replay: boolean }[] = [];
  const done = new AbortController();
  await firn.declareGroup("events", { category: "event" });
  await firn.work(
    "events",
    (event, delivery) => {
      events.push(event);
      deliveries.push(delivery);
      done.abort();
    },
    { signal: done.signal },
  );
  assertShape(deliveries, { attempt: "number", replay: "boolean" });
  assertShape(events, {
    type: "string",
    "data?": "any",
    stream: "string",
    revision: "number",
    position: "number",
    id: "string",
    schema: "number",
    time: "date",
    tags: ["string"],
    "metadata?": "any",
    "contentType?": "string",
    "correlationId?": "string",
    "causationId?": "string",
    "occurred?": "date",
    "actor?": "string",
    "erased?": "boolean",
    "storedType?": "string",
    "fault?": { "kind?": "string", "message?": "string" },
  });
});

test("streams, their changes and states, and the head", async () => {
  await firn.append([1, 2, 3, 4].map((n) => ({ stream: `s-${n}`, type: "A", data: { n } })));
  const changes = [
    await firn.setLimits({ stream: "s-1", maxAge: "1h", maxCount: 5 }),
    await firn.truncate("s-2", { before: 1 }),
    await firn.delete("s-3"),
    await firn.tombstone("s-4"),
  ];
  assertShape(changes, { position: "number" });
  const response = await fetch(`${addresses[0]}/v1/stream/metadata`, {
    method: "PUT",
    headers: { Authorization: `Bearer ${token}`, "Content-Type": "application/json" },
    body: JSON.stringify({ stream: "s-1", metadata: { a: 1 } }),
  });
  assert.ok(response.ok, await response.text());
  const infos = [await firn.stream("s-1"), ...(await all(firn.streams({ category: "s" })))];
  assertShape(infos, {
    stream: "string",
    category: "string",
    life: "string",
    revision: "number",
    firstRevision: "number",
    events: "number",
    "firstTime?": "date",
    "lastTime?": "date",
    "maxAge?": "string",
    "maxCount?": "number",
    "metadata?": "any",
    "expires?": "boolean",
  });
  assertShape([await firn.state("s-1"), await firn.state("s-2")], {
    stream: "string",
    fold: "string",
    "state?": "any",
    "revision?": "number",
    "position?": "number",
    "time?": "date",
    asOf: "number",
    open: "boolean",
    partial: "boolean",
  });
  assertShape([await firn.head()], {
    position: "number",
    open: "boolean",
    history: "string",
    "checkpointTime?": "date",
  });
});

test("schedules", async () => {
  const conditions = [{ failIfEventsMatch: [{ types: ["Paid"] }], after: 0 }];
  const events = [{ stream: "due-1", type: "Late", data: { a_b: 1 } }];
  await firn.append("due-1", [
    { type: "Paid" },
    { schedule: "due/now", due: 1, events, conditions },
    { schedule: "due/later", due: "1h", events, conditions },
    { schedule: "due/ended", every: "1h", due: new Date(1000), until: new Date(1000), events },
    { schedule: "due/yearly", cron: "0 0 1 1 *", timeZone: "UTC", due: "1h", events },
  ]);
  let skipped = await firn.schedule("due/now");
  while (skipped.state === "pending") skipped = await firn.schedule("due/now");
  let ended = await firn.schedule("due/ended");
  while (ended.state === "pending") ended = await firn.schedule("due/ended");
  const pending = await firn.schedule("due/later");
  assertShape<Omit<Schedule, "events" | "conditions">>(
    [skipped, ended, pending, ...(await all(firn.schedules()))],
    {
      key: "string",
      state: "string",
      due: "date",
      streams: ["string"],
      eventCount: "number",
      position: "number",
      id: "string",
      "actor?": "string",
      "reason?": "string",
      "reasonKind?": "string",
      "every?": "string",
      "cron?": "string",
      "timeZone?": "string",
      "catchUp?": "string",
      "until?": "date",
      "fired?": "number",
      "lastDue?": "date",
    },
  );
  assert.deepEqual(
    pending.events?.map(({ stream, type, data }) => ({ stream, type, data })),
    events,
  );
  assert.deepEqual(pending.conditions, conditions);
});

test("erasures, and what a follower gets", async () => {
  const personal = [{ type: "Came", subject: "guest", replace: { "/name": "" } }];
  await firn.declareUpcaster("guest", { category: "guest", personal });
  await firn.append(
    "guest-1",
    ["Came", "Left"].map((type) => ({ type, data: { name: "x" }, tags: ["guest:1"] })),
  );
  // A node gives these only with a bucket, a tenant, a group, or snapshots of hidden events.
  const rare = {
    backups_until: "2030-01-01T00:00:00Z",
    other_histories: [newId()],
    needs_force: ["a-1"],
    unattributed: ["a-1"],
    stream_prefixes: ["a-acme-"],
    unhandled: [
      { group: "a", events: 1, parked: 0 },
      { events: 1, parked: 1 },
    ],
    findings: [{ kind: "no_events" }, { kind: "later", path: "/a", detail: "b", untagged: true }],
    unruled: [{ type: "A", events: 1, fields: ["/a"] }],
  };
  const amended = new Firn(addresses, {
    token,
    fetch: async (url, init) =>
      Response.json({ ...(await (await fetch(url, init)).json()), ...rare }),
  });
  const subject = { subject: "guest:1" };
  const erasures = [
    await amended.erase(subject, { dryRun: true, acceptFindings: true }),
    await firn.erase({ ...subject, prefix: "guest-" }, { dryRun: true, acceptFindings: true }),
    await firn.erase(subject, { acceptFindings: true }),
    await firn.erase({ stream: "guest-1" }, { purge: true }),
    ...(await all(firn.erasures())),
  ];
  assertShape(erasures, {
    "id?": "string",
    "stream?": "string",
    "subject?": "string",
    "actor?": "string",
    "requested?": "date",
    "finished?": "date",
    "through?": "number",
    events: "number",
    schedules: "number",
    types: [{ type: "string", events: "number", "fields?": ["string"] }],
    unruled: [{ type: "string", events: "number", "fields?": ["string"] }],
    "prefix?": "string",
    "streamPrefixes?": ["string"],
    "unhandled?": [{ "group?": "string", events: "number", parked: "number" }],
    "groupsChecked?": "boolean",
    findings: [
      {
        kind: "string",
        "type?": "string",
        "path?": "string",
        "detail?": "string",
        "events?": "number",
        "positions?": ["number"],
        "untagged?": "boolean",
      },
    ],
    "accepted?": "boolean",
    incomplete: "boolean",
    checked: "boolean",
    streams: ["string"],
    streamCount: "number",
    sharedEvents: "number",
    needsForce: ["string"],
    unattributed: ["string"],
    repeated: "boolean",
    purged: "boolean",
    nodes: [{ id: "string", "purged?": "date" }],
    "backupsUntil?": "date",
    otherHistories: ["string"],
  });

  const items = [];
  for await (const item of firn.follow({ category: "guest", erasures: true })) {
    items.push(item);
    if (item.kind === "checkpoint" && item.caughtUp) break;
  }
  assertShape(
    items.filter((item) => item.kind === "erasure"),
    {
      kind: "string",
      stream: "string",
      erasure: "string",
      "subject?": "string",
      firstRevision: "number",
      lastRevision: "number",
      position: "number",
      time: "date",
    },
  );
  assertShape(
    items.filter((item) => item.kind === "change"),
    { kind: "string", stream: "string", change: "string", position: "number", time: "date" },
  );
  assertShape(
    items.filter((item) => item.kind === "checkpoint"),
    {
      kind: "string",
      checkpoint: "string",
      position: "number",
      caughtUp: "boolean",
      "time?": "date",
    },
  );
});

test("rows", async () => {
  await firn.append("bill-1", [{ type: "A" }, { type: "A" }, { type: "A", data: { n: 1 } }]);
  await firn.truncate("bill-1", { before: 1 });
  const view = { category: "bill", key: "$event.data.n", columns: { n: "integer" } };
  const accept = [
    "rows:view/bills",
    "note:view/bills:view-bills-lacks-truncated-or-expired-event-some-stream",
  ];
  await firn.declareView("bills", view, { wait: true, accept });
  const rows = await firn.sql("SELECT n, NULL FROM bills", [], { allowIncomplete: true });
  const { columns, types, position, views, warnings, elapsedMs } = rows;
  assertShape([{ columns, types, position, elapsedMs }], {
    "elapsedMs?": "number",
    columns: ["string"],
    types: ["scalar"],
    position: "number",
  });
  assertShape(Object.values(views), {
    version: "number",
    failed: "number",
    "partial?": "number",
    "keyless?": "number",
  });
  assertShape(warnings, { kind: "string", message: "string" });
});

test("conflicts", async () => {
  await firn.append("c-1", [{ type: "Clash" }]);
  const errors = [
    await firn.append("c-1", [{ type: "A", expect: "none" }]).catch((error) => error),
    await firn
      .append("c-1", [{ type: "A" }, { failIfEventsMatch: [{ types: ["Clash"] }] }])
      .catch((error) => error),
  ];
  assert.ok(errors.every((error) => error instanceof ConflictError));
  assertShape<Omit<ConflictError, keyof Error | "positions" | "ids" | "erasure" | "unaccepted">>(
    errors,
    {
      kind: "string",
      retry: "string",
      final: "boolean",
      "status?": "number",
      "stream?": "string",
      "expected?": "scalar",
      "actual?": "scalar",
      deleted: "boolean",
      "condition?": {
        index: "number",
        head: "number",
        position: "number",
        stream: "string",
        revision: "number",
        type: "string",
        id: "string",
      },
    },
  );
});

// Must compile: only a RecurringSchedule may lack a due time.
export const dueOf = (c: ScheduleChange) => ("schedule" in c ? c.due.toString() : undefined);
