import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Firn, ForbiddenError, UnauthenticatedError, type Write } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { addUser } from "./helpers.js";

const { firn: stranger, addresses, stop } = await startFirn();
after(stop);

const admin = addUser(addresses, ["boss", "--role=admin"]);
const user = (name: string, rule: string) =>
  new Firn(addresses, { token: addUser(addresses, [name, `--allow=${rule}`], admin) });

test("a tenant decides within its prefix, and its repeated command is recognised", async () => {
  const tenant = user("acme", "read,append:acme-");
  const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
  const decide = (commandId: string, tags: string[]) =>
    tenant.decide(
      counter,
      { query: [{ tags: ["room:1"] }], prefix: "acme-", commandId },
      (count) => {
        assert.equal(count, 0);
        return [
          { stream: "acme-1", type: "A", tags },
          { stream: "acme-2", type: "B" },
        ];
      },
    );
  const unmatched = await decide("first", []);
  const matched = await decide("second", ["room:1"]);
  assert.deepEqual(await decide("first", []), { ...unmatched, repeated: true });
  assert.deepEqual(await decide("second", ["room:1"]), { ...matched, repeated: true });
  await assert.rejects(tenant.append("other-1", [{ type: "A" }]), ForbiddenError);
  await assert.rejects(stranger.head(), UnauthenticatedError);
});

test("tenants who cannot read each other's streams may choose the same command id", async () => {
  const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
  for (const name of ["north", "south"]) {
    const tenant = user(name, `read,append:${name}-`);
    const decide = (commandId: string, stream: string, write: Write) =>
      tenant.decide(counter, { stream, commandId, commandInput: name }, () => [write]);
    const timer = { schedule: `${name}/timer`, due: "1h", events: [{ type: "Rang" }] };
    for (const [id, write] of Object.entries({ event: { type: "A" }, timer })) {
      assert.equal((await decide(id, `${name}-1`, write)).repeated, false);
      assert.equal((await decide(id, `${name}-1`, write)).repeated, true);
      await assert.rejects(decide(id, `${name}-2`, write), { kind: "id-reused" });
    }
  }
});

test("a worker needs only the right to consume", async () => {
  await new Firn(addresses, { token: admin }).append("job-1", [{ type: "A" }]);
  const worker = user("worker", "consume:job-");
  await worker.declareGroup("jobs", { category: "job" });
  await worker.declareGroup("jobs", { category: "job" });
  const done = new AbortController();
  await worker.work("jobs", () => done.abort(), { signal: done.signal });
});

test("FIRN_TOKEN counts unless the program may name a user itself", async (t) => {
  process.env.FIRN_TOKEN = admin;
  t.after(() => delete process.env.FIRN_TOKEN);
  await new Firn(addresses).head();
  await assert.rejects(new Firn(addresses, { token: "other" }).head(), UnauthenticatedError);
  await assert.rejects(new Firn(addresses, { fetch }).head(), UnauthenticatedError);
});

test("a tenant may name the types that conflict, also after a delete", async () => {
  const tenant = user("east", "read,append,delete:east-");
  const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
  const options = { stream: "east-1", conflictsWith: ["Debited"], tries: 1 };
  for (const revision of [2, 5]) {
    await tenant.append("east-1", [{ type: "Credited" }]);
    const { writes } = await tenant.decide(counter, options, async () => {
      await tenant.append("east-1", [{ type: "Credited" }]);
      return [{ type: "Debited" }];
    });
    assert.equal(writes[0]?.lastRevision, revision);
    await tenant.delete("east-1");
  }
});
