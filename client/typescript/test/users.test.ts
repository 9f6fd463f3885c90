import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { after, test } from "node:test";
import { Firn, ForbiddenError, UnauthenticatedError } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";

const { firn: stranger, addresses, stop } = await startFirn();
after(stop);

function addUser(args: string[], adminToken = ""): string {
  const port = Number(new URL(String(addresses[0])).port) - 20; // see firn up --help
  const env = { ...process.env, FIRN_ADDR: `127.0.0.1:${port}`, FIRN_TOKEN: adminToken };
  const binary = process.env.FIRN_BIN ?? "firn";
  return JSON.parse(String(execFileSync(binary, ["user", "add", ...args], { env, stdio: "pipe" })))
    .token;
}

const admin = addUser(["boss", "--role=admin"]);
const user = (name: string, rule: string) =>
  new Firn(addresses, { token: addUser([name, `--allow=${rule}`], admin) });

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

test("a worker needs only the right to consume", async () => {
  await new Firn(addresses, { token: admin }).append("job-1", [{ type: "A" }]);
  const worker = user("worker", "consume:job-");
  await worker.declareGroup("jobs", { category: "job" });
  await worker.declareGroup("jobs", { category: "job" });
  const done = new AbortController();
  await worker.work("jobs", () => done.abort(), { signal: done.signal });
});
