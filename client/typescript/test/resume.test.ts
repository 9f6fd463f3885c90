// The time of a checkpoint, by which a node notices a rollback of all disks.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import {
  Firn,
  type FollowOptions,
  InvalidError,
  MissedError,
  OtherHistoryError,
} from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { all, serve } from "./helpers.js";

const { firn, stop } = await startFirn();
after(stop);

test("a checkpoint resumes only with its own time", async () => {
  const stream = "timed-1";
  await firn.append(stream, [{ type: "A" }]);
  const saved = (await firn.follow({ stream, from: "end" }).next()).value;
  assert.ok(saved?.kind === "checkpoint" && saved.time);
  await firn.append(stream, [{ type: "B" }]);
  const resume = (checkpointTime: Date) =>
    firn.follow({ stream, checkpoint: saved.checkpoint, checkpointTime }).next();
  const millis = saved.time.getTime();
  assert.equal((await resume(saved.time)).value?.kind, "event");
  assert.equal((await resume(new Date(millis))).value?.kind, "event");
  await assert.rejects(resume(new Date(millis - 1)), OtherHistoryError);
  await assert.rejects(firn.follow({ checkpointTime: saved.time }).next(), InvalidError);
});

for (const route of ["follow", "events"]) {
  test(`later pages of ${route} send the time`, async (t) => {
    const time = "2026-03-01T12:00:00.000001Z";
    const sent: (string | null)[] = [];
    const address = await serve(t, (request, response) => {
      const url = new URL(String(request.url), "http://node");
      if (url.pathname !== `/v1/${route}`) return void response.writeHead(404).end();
      sent.push(url.searchParams.get("checkpoint-time"));
      const page = { events: [], changes: [], next: `@${sent.length + 1}`, history: "h", head: 9 };
      const more = sent.length === 1;
      response.end(JSON.stringify({ ...page, more, caught_up: true, checkpoint_time: time }));
    });
    const client = new Firn([address]);
    if (route === "follow") {
      const items = client.follow();
      await items.next();
      await items.next();
    } else {
      await all(client.read());
    }
    assert.deepEqual(sent, [null, time]);
  });
}

test("a checkpoint remembers what was hidden at the start", async (t) => {
  const { firn, stop } = await startFirn();
  t.after(stop);
  async function types(options: FollowOptions): Promise<string[]> {
    const seen = [];
    for await (const item of firn.follow(options)) {
      if (item.kind === "event") seen.push(item.event.type);
      if (item.kind === "checkpoint" && item.caughtUp) break;
    }
    return seen;
  }
  for (const type of ["First", "Gone", "Kept"]) await firn.append(`a-${type}`, [{ type }]);
  await firn.delete("a-Gone");
  let checkpoint = "";
  for await (const item of firn.follow({ pageSize: 1 })) {
    if (item.kind === "checkpoint") checkpoint = item.checkpoint;
    if (item.kind === "checkpoint" && item.position > 0) break;
  }
  await firn.delete("a-Kept");
  assert.deepEqual(await types({ checkpoint, pageSize: 1 }), ["Kept"]);

  await firn.append("a-4", [{ type: "Cut" }, { type: "Last" }]);
  await firn.truncate("a-4", { before: 1 });
  await assert.rejects(types({ checkpoint }), MissedError);
  assert.deepEqual(await types({ checkpoint, acceptMissed: true }), ["Kept", "Last"]);
});
