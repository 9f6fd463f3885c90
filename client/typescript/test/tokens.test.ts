import assert from "node:assert/strict";
import { describe, test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { inspect } from "node:util";
import { Firn, type FirnError, type FirnOptions, UnknownError } from "@firndb/client";
import { all } from "./helpers.js";

type Node = (token: string, url: URL, body: unknown) => Response | Promise<Response>;

const page = { events: [], changes: [], next: "@1", history: "h", caught_up: true };
const answer = { ...page, position: 7, writes: [], group: { ordered: true } };
const problem = { kind: "unauthenticated", detail: "the token has expired" };
const refusal = () => Response.json(problem, { status: 401 });
const accepting =
  (...tokens: string[]) =>
  (token: string) =>
    tokens.includes(token) ? Response.json(answer) : refusal();
const append = (firn: Firn) => firn.append("a", [{ type: "A" }]);
const down = new Error("the provider is down");

/** Gives secret-1, secret-2 and so on, after the results and errors in `first`. */
function source(...first: unknown[]) {
  let number = 0;
  const token = async () => {
    token.calls++;
    const result = first.length > 0 ? first.shift() : `secret-${++number}`;
    if (result instanceof Error) throw result;
    return result as string;
  };
  token.calls = 0;
  return token;
}

// The address never reaches the network: the node answers in place of fetch.
function connect(node: Node, token: FirnOptions["token"], options = {}, scheme = "https"): Firn {
  const fetch = async (url: string, { headers, body }: RequestInit) =>
    node(new Headers(headers).get("Authorization")?.slice(7) ?? "", new URL(url), body);
  return new Firn(`${scheme}://given.test`, { token, fetch, ...options });
}

// Most of these wait for the second between two calls of the function.
describe("a function for the token", { concurrency: true, timeout: 60_000 }, () => {
  test("its token is kept, and refused requests share one call", async () => {
    let valid = "secret-1";
    const bodies: unknown[] = [];
    const token = source();
    const firn = connect((given, _, body) => {
      if (body) bodies.push(body);
      return accepting(valid)(given);
    }, token);
    assert.equal(token.calls, 0);
    await Promise.all([firn.head(), firn.head()]);
    await firn.head();
    assert.equal(token.calls, 1);
    valid = "secret-2";
    await append(firn);
    assert.deepEqual(bodies, [bodies[0], bodies[0]]);
    valid = "secret-3";
    await Promise.all(Array.from({ length: 200 }, () => append(firn)));
    assert.equal(token.calls, 3);
    assert.doesNotMatch(inspect(firn, { depth: null, showHidden: true }), /secret/);
  });

  test("a new token can end while a node holds the request", async () => {
    const firn = connect(async (given) => {
      if (given === "secret-2") await sleep(1100); // as during an election
      return accepting("secret-3")(given);
    }, source());
    assert.equal((await append(firn)).position, 7);
  });

  test("a second refusal is final for that call", async () => {
    const calls = [
      (firn: Firn) => firn.head(),
      (firn: Firn) => firn.follow().next(),
      (firn: Firn) => firn.watch("SELECT 1").next(),
      (firn: Firn) => firn.work("g", () => {}),
    ];
    const check = async (call: (firn: Firn) => Promise<unknown>, first: string[]) => {
      let node = accepting();
      const token = source(...first);
      const firn = connect((given) => node(given), token);
      await assert.rejects(call(firn), { kind: "unauthenticated", message: problem.detail });
      assert.equal(token.calls, 2);
      node = accepting("secret-1", "secret-3");
      await firn.head();
    };
    await Promise.all(calls.flatMap((call) => [check(call, []), check(call, ["same", "same"])]));
  });

  test("a poll that is cut again and again goes on", async () => {
    // Each token has so little time left that only the shortest request passes.
    const firn = connect((token, url) => {
      const short = url.pathname === "/v1/whoami" || url.searchParams.get("wait") === "0ms";
      if (short) return Response.json(answer);
      return token === "secret-4" ? Response.json({ ...page, next: "@2" }) : refusal();
    }, source());
    for await (const item of firn.follow()) if (item.kind === "checkpoint" && item.position) break;
  });

  test("a token that was never used can grow old", async () => {
    const token = source();
    const late = async () => {
      if (token.calls === 1) {
        stop.abort();
        await sleep(10);
      }
      return token();
    };
    const stop = new AbortController();
    const firn = connect(accepting("secret-3"), late);
    await assert.rejects(firn.head({ signal: stop.signal }), (e) => e === stop.signal.reason);
    while (token.calls < 2) await sleep(10);
    await sleep(1100);
    await firn.head();
  });

  test("a watch connects again with the next token", async () => {
    const node = (token: string) => {
      const rows = { columns: ["t"], types: ["text"], rows: [[token]], position: 1, views: {} };
      const failure = `event: failure\ndata: ${JSON.stringify({ error: problem })}\n\n`;
      return new Response(`data: ${JSON.stringify(rows)}\n\n${failure}`);
    };
    const seen = [];
    for await (const [row] of connect(node, source()).watch("SELECT 1")) {
      if (seen.push(row?.t) === 3) break;
    }
    assert.deepEqual(seen, ["secret-1", "secret-2", "secret-3"]);
    await assert.rejects(all(connect(node, "fixed").watch("SELECT 1")), { kind: problem.kind });
  });

  test("a failure is an outage", async () => {
    const told: unknown[] = [];
    const options = { timeout: 50, onRetry: (error: FirnError) => told.push(error.cause) };
    await connect(accepting("secret-1"), source(down, down), options).follow().next();
    assert.deepEqual(told, [down, down]);

    const token = source(...Array(100).fill(down));
    const firn = connect(accepting(), token, { timeout: 1500 });
    const want = { kind: "unavailable", message: /the provider is down/, cause: down };
    await Promise.all([assert.rejects(append(firn), want), assert.rejects(firn.head(), want)]);
    assert.ok(token.calls <= 2);
  });

  test("a call that hangs is given up", async () => {
    const token = source(new Promise(() => {}));
    const firn = connect(accepting("secret-1"), token, { timeout: 50 });
    await assert.rejects(firn.head(), { kind: "unavailable", message: /no new token in time/ });
    await firn.follow().next();
  });

  test("an unusable result is named but not shown", async () => {
    const check = async (result: unknown) => {
      const firn = connect(accepting("secret"), source(result, "secret\n"));
      const error = await firn.head().catch((thrown) => thrown);
      assert.match(String(error), /^UnauthenticatedError: the token function returned/);
      assert.doesNotMatch(inspect(error), /secret/);
      await firn.head();
    };
    await Promise.all([undefined, null, { token: "secret" }, "Bearer secret", ""].map(check));
  });

  test("an unknown outcome stays unknown", async () => {
    const check = (then: unknown) => {
      const answers = [new Response("", { status: 502 })];
      const token = source("secret-1", ...Array(100).fill(then));
      const node: Node = (_, __, body) => (body ? answers.pop() : undefined) ?? refusal();
      return assert.rejects(append(connect(node, token, { timeout: 2000 })), UnknownError);
    };
    await Promise.all(["secret-2", "secret-1", null, down].map(check));
  });

  test("a learned address after the token's end", async () => {
    const atLearned = new Set<string>();
    const afterEnd = async (scheme: string, timeout: number) => {
      let ended = false;
      const network: Node = (token, url) => {
        if (url.host === "learned.test") atLearned.add(`${scheme} ${token}`);
        else if (ended) throw new TypeError("fetch failed");
        if (token === "x" || (ended && token === "secret-1")) return refusal();
        return Response.json({ ...answer, id: "c", nodes: [{ http: "learned.test" }] });
      };
      const firn = connect(network, source(), {}, scheme);
      await firn.head();
      ended = true;
      await firn.head({ timeout });
    };
    await assert.rejects(afterEnd("http", 200), { kind: "unavailable" });
    assert.deepEqual([...atLearned], ["http x"]);
    await afterEnd("https", 30_000);
  });
});
