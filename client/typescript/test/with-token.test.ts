// What clients from withToken share. client/scenarios/tokens.json has the permissions.

import assert from "node:assert/strict";
import { test } from "node:test";
import { defineEvents, Firn, newId } from "@firndb/client";

/** Nodes that show their cluster only to the users "a" and "b". The one named "stray" has another. */
function mockNodes() {
  const [own, other] = [newId(), newId()];
  const calls: string[] = [];
  const down = new Set<string>();
  const fetch = async (url: string, { headers }: RequestInit) => {
    const { host, pathname } = new URL(url);
    const user = new Headers(headers).get("Authorization")?.replace("Bearer ", "");
    if (down.has(host)) throw new Error("down");
    if (pathname !== "/v1/cluster") calls.push(`${user} at ${host}`);
    if (user !== "a" && user !== "b") {
      return Response.json({ kind: "unauthenticated", detail: "who?" }, { status: 401 });
    }
    const id = host === "stray" ? other : own;
    const body = { id, history: id, nodes: [{ http: "one" }, { http: "two" }], position: 1 };
    return Response.json(body, { headers: { "Firn-Cluster-Id": id } });
  };
  return { fetch, calls, down };
}

test("users share the members, although the first client has no token", async () => {
  const { fetch, calls, down } = mockNodes();
  const service = new Firn("https://one", { fetch });
  await service.withToken("a").head();
  down.add("one");
  await service.withToken("b").head();
  assert.deepEqual(calls, ["a at one", "b at two"]);
});

test("one user's wrong token does not lead another to a stray node", async () => {
  const { fetch, calls } = mockNodes();
  const service = new Firn("https://stray,https://one,https://two", { fetch, onWarning() {} });
  await Promise.all([
    assert.rejects(service.withToken("wrong").head()),
    service.withToken("a").head(),
  ]);
  assert.deepEqual(
    calls.filter((call) => call.startsWith("a ")),
    ["a at one"],
  );
});

test("each client keeps its own token, and none falls back to the first one's", async () => {
  const { fetch, calls } = mockNodes();
  const events = defineEvents({ A: {} });
  const service = new Firn("https://one", { fetch, events, token: () => "a" });
  for (const firn of [service, service.withToken("b"), service.withToken(() => "b"), service]) {
    await firn.head();
  }
  assert.deepEqual(calls, ["a at one", "b at one", "b at one", "a at one"]);
  for (const token of ["", "Bearer b", undefined, null, 5]) {
    assert.throws(() => service.withToken(token as string), { kind: "unauthenticated" });
  }
  // @ts-expect-error it has the same events
  await assert.rejects(service.withToken("b").append("a-1", [{ type: "B" }]), /not declared/);
});
