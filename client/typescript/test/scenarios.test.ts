// Plays client/scenarios, whose README gives the format.

import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { after, before, type TestContext, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import {
  type Appended,
  deriveId,
  Firn,
  nameId,
  occurrenceOf,
  Park,
  parseJson,
  RetryAfter,
  stringifyJson,
} from "@firndb/client";
import { startFirn, testControls } from "@firndb/client/testing";
import { Cluster } from "./cluster.js";
import { addUser, all, inCheckout } from "./helpers.js";
import { startProxy } from "./scenarios-proxy.js";
import { playTyped } from "./scenarios-typed.js";

// biome-ignore lint/suspicious/noExplicitAny: scenarios are untyped data
type Data = any;

const cluster = new Cluster();
const kept: Record<string, Data> = {};

class Refused extends Error {
  kind = "refused";
}

const calls: Record<string, (firn: Firn, step: Data) => Promise<unknown>> = {
  async ids(_, { command: given, key }) {
    const nil = "00000000-0000-0000-0000-000000000000";
    const command = given.length === 36 ? given : await nameId(nil, given);
    const events = [await deriveId(given, 0), await deriveId(given, 1)];

    // The ids of schedule changes are taken from what the client sends.
    const sent: string[] = [];
    const fetch = async (_url: string, { body }: RequestInit) => {
      if (body) sent.push(JSON.parse(String(body)).schedules[0].id);
      return Response.json({ position: 0 });
    };
    const changes = [
      { schedule: key, due: 0, events: [] },
      { reschedule: key, due: 0 },
      { cancel: key },
    ];
    const firn = new Firn(cluster.addresses, { fetch });
    for (const change of changes) await firn.append([change], { commandId: given });
    return { command, events, set: sent[0], move: sent[1], cancel: sent[2] };
  },
  append: async (firn, step) =>
    summary(await firn.append(writes(step), { commandId: step.command_id })),
  async read(firn, step) {
    const events = await all(firn.read(options(step)));
    return {
      count: events.length,
      types: events.map((event) => event.type),
      streams: events.map((event) => event.stream),
      json: events.map((event) => stringifyJson(event.data)),
      faults: events.map((event) => event.fault !== undefined),
      occurrences: events.map(occurrenceOf).map((found) => (found ? asInApi(found) : null)),
      erased: events.map((event) => event.erased === true),
    };
  },
  async copy(firn, { stream, to }) {
    const events = await all(firn.read({ stream }));
    await firn.append(
      to,
      events.map(({ type, data }) => ({ type, data })),
    );
  },
  streams: async (firn, step) => (await all(firn.streams(options(step)))).map((s) => s.stream),
  state: (firn, { stream, ...step }) => firn.state(stream, options(step)),
  delete: (firn, step) => firn.delete(step.stream),
  tombstone: (firn, step) => firn.tombstone(step.stream),
  truncate: (firn, { stream, before }) => firn.truncate(stream, { before }),
  scavenge: () => cluster.scavenge(),
  async erase(
    firn,
    { stream, subject, prefix, dry_run, purge, force, accept_findings, command_id },
  ) {
    const target = { stream, subject, ...(prefix && { prefix }) } as Data;
    const done = await firn.erase(target, {
      dryRun: dry_run,
      purge,
      force,
      acceptFindings: accept_findings,
      commandId: command_id,
    });
    return { ...done, stream_count: done.streamCount, shared_events: done.sharedEvents };
  },
  erasures: (firn, step) => all(firn.erasures(options(step))),
  schedule: async (firn, step) => asInApi(await firn.schedule(step.key)),
  sql: (firn, step) =>
    firn.sql(step.sql, step.args, { ...options(step), waitFor: kept[step.wait_for] }),
  declare(firn, { kind, name, source, accept }) {
    if (kind === "view") return firn.declareView(name, source, { accept, wait: true });
    return kind === "fold"
      ? firn.declareFold(name, source, { accept })
      : firn.declareUpcaster(name, source, { accept });
  },
  group: (
    firn,
    { name, category, lease, retry_min, retry_max, max_attempts, bypass_types, erasures },
  ) =>
    firn.declareGroup(name, {
      category,
      lease,
      retryMin: retry_min,
      retryMax: retry_max,
      maxAttempts: max_attempts,
      bypassTypes: bypass_types,
      erasures,
    }),
  async decide(firn, step) {
    // `evolve` cannot wait for the steps of `meanwhile`, so the next request does.
    let meanwhile: Promise<void> | undefined;
    const held = async (url: string, init: RequestInit) => {
      await meanwhile?.catch(() => {});
      return fetch(url, init);
    };
    const counter = {
      initial: () => 0,
      last: step.last,
      evolve(count: number, { data }: Data) {
        meanwhile ??= playAll(firn, step.meanwhile ?? []);
        return step.last ? data.n : count + 1;
      },
    };
    const refuse = () => {
      throw new Refused();
    };
    const onPartial = step.refuse_partial ? refuse : undefined;
    const decider = { ...(step.fold ? { fold: step.fold } : counter), onPartial };
    let state: number | undefined;
    let decisions = 0;
    const client = step.meanwhile ? new Firn(cluster.addresses, { fetch: held }) : firn;
    const commandInput = step.input && parseJson(step.input);
    const command = { ...options(step), commandInput, conflictsWith: step.conflicts_with };
    const done = await client.decide<Data>(decider, command, async (loaded) => {
      const count = step.fold ? (loaded.n ?? 0) : loaded;
      meanwhile ??= playAll(firn, step.meanwhile ?? []); // if no event was folded here
      state = count;
      assert.ok(step.states?.includes(count) ?? true, `${step.command_id} decides on ${count}`);
      if (count >= step.most) throw new Refused();
      if (++decisions === 1 && step.before_append) {
        await playAll(new Firn(cluster.addresses), step.before_append);
      }
      return writes(step);
    });
    await meanwhile;
    return { ...summary(done), state, decisions };
  },
  typed: (_, step) => playTyped(cluster.addresses, step),
  async burst(firn, { times, step }) {
    const counts = { ok: 0, refused: 0, decisions: 0 };
    const decide = async (_: unknown, i: number) => {
      try {
        const numbered = JSON.parse(JSON.stringify(step).replaceAll("{i}", String(i)));
        const done: Data = await calls.decide?.(firn, numbered);
        counts.ok++;
        counts.decisions += done.decisions;
      } catch (error) {
        if (!(error instanceof Refused)) throw error;
        counts.refused++;
      }
    };
    await Promise.all(Array.from({ length: times }, decide));
    return counts;
  },
  async at_once(_, { times, step, lose_response }) {
    const proxy = await startProxy(String(cluster.addresses[0]), lose_response === true);
    const firn = new Firn(proxy.address, { token: "any" }); // so that it shares through fetch too
    const append = async (_: unknown, i: number) => {
      const numbered = JSON.parse(JSON.stringify(step).replaceAll("{i}", String(i)));
      const done = await firn.append(writes(numbered)).catch((error) => ({ i, kind: error.kind }));
      if ("kind" in done) return [done];
      assert.equal(done.writes[0]?.stream, numbered.events[0].stream);
      return [];
    };
    const all = Promise.all(Array.from({ length: times }, append));
    const errors = (await all.finally(proxy.stop)).flat();
    assert.ok(proxy.sharedRequests() > 0, "no request was shared");
    return { ok: times - errors.length, errors };
  },
  async follow(firn, step) {
    const seen: string[] = [];
    let last = 0;
    for await (const item of firn.follow(options(step) as { erasures: boolean })) {
      if (item.kind !== "checkpoint") {
        const { position } = item.kind === "event" ? item.event : item;
        assert.ok(position > last, `position ${position} after ${last}`);
        last = position;
        if (item.kind === "erasure") seen.push(`erasure ${item.subject ?? item.stream}`);
        else seen.push(item.kind === "event" ? item.event.type : item.change);
      } else if (item.caughtUp && seen.length >= (step.count ?? 0)) {
        return { seen, checkpoint: item.checkpoint };
      }
    }
    assert.fail("follow has ended");
  },
  async work(firn, { group, concurrency, count }) {
    const handled = new Set<number>();
    const parked = new Set<number>();
    const latest = new Map<string, number>();
    const gaps: string[] = [];
    const stop = new AbortController();
    await firn.work(
      group,
      async ({ stream, revision, position, data }, { attempt }) => {
        const previous = latest.get(stream) ?? -1;
        if (revision > previous + 1) gaps.push(`${stream}: ${revision} after ${previous}`);
        latest.set(stream, Math.max(previous, revision));
        const job: Data = data ?? {};
        if (attempt <= job.fail) throw new Error("failed");
        await sleep(job.sleep_ms ?? 0);
        (job.park ? parked : handled).add(position);
        if (handled.size + parked.size >= count) stop.abort();
        if (job.park) throw new Park("parked");
      },
      { concurrency, signal: stop.signal, onError: () => {} },
    );
    assert.deepEqual(gaps, []);
    return { handled: handled.size, parked: parked.size };
  },
  async deliveries(firn, { group, count }) {
    const seen: Data[] = [];
    const stop = new AbortController();
    await firn.work(
      group,
      ({ stream, type, data }: Data, { attempt, lastAttempt, replay }) => {
        seen.push({ stream, type, attempt, last_attempt: lastAttempt, replay });
        if (seen.length >= count) stop.abort();
        if (data.delay_ms) throw new RetryAfter(data.delay_ms, "busy");
        if (data.park && !replay) throw new Park("broken");
      },
      { signal: stop.signal, onError: () => {} },
    );
    return seen.sort((a, b) => a.stream.localeCompare(b.stream));
  },
  idle: (_, { groups, wait_ms }) =>
    testControls(cluster.addresses).waitUntilIdle(groups, { timeout: wait_ms }),
  async outstanding(firn, { stream, from, count }) {
    const found = await firn.outstanding(stream, { from, count });
    const groups = found.groups.map((group) => ({
      ...group,
      may_consume: group.mayConsume,
      events: group.events.map((e) => ({ ...e, last_error: e.lastError, waits_for: e.waitsFor })),
    }));
    return {
      ...found,
      groups,
      schedules: found.schedules.map(asInApi),
      more_schedules: found.moreSchedules,
      schedules_paused: found.schedulesPaused,
    };
  },
  redeliver: (firn, { group, select: { from, to, ...select }, dry_run }) =>
    firn.redeliver(group, { ...select, from: point(from), to: point(to), dryRun: dry_run }),
  with_token: async (firn, { token, steps }) => playAll(firn.withToken(token), steps),
  async repeat(firn, { times, step }) {
    for (let i = 0; i < times; i++) {
      await play(firn, JSON.parse(JSON.stringify(step).replaceAll("{i}", String(i))));
    }
  },
  async together(_, { steps }) {
    const outcomes = await Promise.allSettled(
      steps.map((step: Data) => play(new Firn(cluster.addresses), step)),
    );
    await cluster.revive();
    const errors = outcomes.flatMap((o) => (o.status === "rejected" ? [o.reason] : []));
    const reused = errors.filter((error) => error.kind === "id-reused");
    for (const error of errors)
      if (!(error instanceof Refused || reused.includes(error))) throw error;
    const refused = errors.length - reused.length;
    return { ok: outcomes.length - errors.length, refused, reused: reused.length };
  },
  async kill_leader(firn, { category, count }) {
    while ((await all(firn.read({ category }))).length < count) await sleep(5);
    await cluster.killLeader();
  },
};

/** Gives an object's fields the names and the times of the HTTP API. */
function asInApi(value: object): Data {
  const fields = Object.entries(value).map(([name, item]) => [
    name.replace(/[A-Z]/g, (letter) => `_${letter.toLowerCase()}`),
    item instanceof Date ? item.toJSON().replace(".000Z", "Z") : item,
  ]);
  return Object.fromEntries(fields);
}

function point(at: Data): Data {
  return typeof at === "number" ? { position: at } : at;
}

/** Returns the fields of a step that are options of its call. */
function options({ at, query, page_size, command_id, ...step }: Data): Data {
  const { stream, category, prefix, backwards, limit, checkpoint, erasures } = step;
  return {
    ...{ stream, category, prefix, backwards, limit, checkpoint, erasures },
    at: point(at),
    query: query?.items,
    pageSize: page_size,
    commandId: command_id,
  };
}

function writes({ events = [], conditions = [], schedules = [] }: Data): Data[] {
  return [
    ...events.flatMap(({ json, times = 1, ...event }: Data) =>
      Array(times).fill(json ? { ...event, data: parseJson(json) } : event),
    ),
    ...conditions.map((c: Data) =>
      c.failIfEventsMatch ? { ...c, failIfEventsMatch: c.failIfEventsMatch.items } : c,
    ),
    ...schedules.map(({ time_zone, catch_up, until, ...change }: Data) => ({
      ...change,
      timeZone: time_zone,
      catchUp: catch_up,
      until: until && new Date(until),
    })),
  ];
}

function summary(done: Appended) {
  const streams = Object.fromEntries(done.writes.map((w) => [w.stream, w.lastRevision]));
  const doomed = done.schedules.filter((schedule) => schedule.doomed).map(({ key }) => key);
  return { ...done, streams, doomed, schedules: done.schedules.map((schedule) => schedule.state) };
}

function assertMatches(got: Data, want: Data, path: string): void {
  if (typeof want !== "object" || want === null || want instanceof Date) {
    assert.deepEqual(got, want, `${path} is ${got}, want ${want}`);
    return;
  }
  if (Array.isArray(want)) assertMatches(got?.length, want.length, `${path}.length`);
  for (const key of Object.keys(want)) assertMatches(got?.[key], want[key], `${path}.${key}`);
}

async function play(firn: Firn, written: Data): Promise<void> {
  const text = JSON.stringify(written);
  const step = JSON.parse(text, (_, value) => {
    const [, name, member] = (typeof value === "string" && /^\$(\w+)\.(\w+)$/.exec(value)) || [];
    return name && member ? kept[name][member] : value;
  });
  const call = calls[step.do];
  assert.ok(call, `the runner has no call ${step.do}`);
  if (step.error) {
    const error = await call(firn, step).then(
      () => assert.fail(`${text} did not fail`),
      (thrown) => thrown,
    );
    assertMatches(error, step.error, text);
    return;
  }
  const result = await call(firn, step);
  if ("want" in step) assertMatches(result, step.want, text);
  if (step.as) kept[step.as] = result;
}

async function playAll(firn: Firn, steps: Data[]): Promise<void> {
  for (const step of steps) await play(firn, step);
}

async function startWithUsers(t: TestContext, users: Record<string, string>): Promise<string[]> {
  const { addresses, stop } = await startFirn();
  t.after(stop);
  const admin = addUser(addresses, ["boss", "--role=admin"]);
  for (const [name, rule] of Object.entries(users)) {
    kept[name] = { token: addUser(addresses, [name, `--allow=${rule}`], admin) };
  }
  return addresses;
}

// A short stall must not cause an election, which repeats deliveries.
before(() => cluster.start("--heartbeat=1s"));
after(() => cluster.stop());

const files = readdirSync(inCheckout("client/scenarios")).filter((file) => file.endsWith(".json"));
assert.ok(files.length > 0);
for (const file of files) {
  test(file, { timeout: 120_000 }, async (t) => {
    const { steps, users } = JSON.parse(readFileSync(inCheckout("client/scenarios", file), "utf8"));
    await playAll(new Firn(users ? await startWithUsers(t, users) : cluster.addresses), steps);
  });
}

test("a client with one address learns the others, and its watch continues", {
  timeout: 60_000,
}, async () => {
  const clients = cluster.addresses.map((address) => new Firn(address));
  const watches = clients.map((firn) =>
    firn.watch("SELECT count(*) AS n FROM events WHERE stream = 'learn-1'"),
  );
  for (const watch of watches) assert.deepEqual((await watch.next()).value, [{ n: 0 }]);
  await sleep(300); // members are learned in the background
  const dead = cluster.addresses.indexOf(await cluster.killLeader());
  await clients[dead]?.append("learn-1", [{ type: "A" }]);
  for (const watch of watches) {
    assert.deepEqual((await watch.next()).value, [{ n: 1 }]);
    await watch.return();
  }
});
