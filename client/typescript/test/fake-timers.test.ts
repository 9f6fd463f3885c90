import assert from "node:assert/strict";
import { after, test } from "node:test";
import { Firn } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { install } from "@sinonjs/fake-timers";

const { firn: fixture, addresses, stop } = await startFirn();
after(stop);

/** Makes lone and shared calls, and moves the clock between them. */
async function useAndTick(firn: Firn, stream: string, tick: (ms: number) => void): Promise<void> {
  const counter = { initial: () => 0, evolve: (n: number) => n + 1 };
  for (const ms of [1, 1000, 60_000]) {
    await Promise.all([1, 2, 3].map(() => firn.append(stream, [{ type: "A" }])));
    tick(ms);
    await firn.decide(counter, { stream }, () => [{ type: "B" }]);
  }
  assert.equal((await firn.stream(stream)).revision, 11);
}

for (const apis of [["setTimeout"], undefined] as const) {
  test(`the client works when node:test fakes ${apis ?? "all timers"}`, async (t) => {
    t.mock.timers.enable(apis && { apis: [...apis] });
    const tick = (ms: number) => t.mock.timers.tick(ms);
    await useAndTick(new Firn(addresses, { token: () => "any" }), `own-${apis}`, tick);
    await useAndTick(fixture, `fixture-${apis}`, tick);
  });
}

// No socket of Node.js works without nextTick.
test("the client works under Sinon's timers", async (t) => {
  const clock = install({
    toNotFake: ["nextTick", "queueMicrotask"],
    shouldClearNativeTimers: true,
  });
  t.after(() => clock.uninstall());
  await useAndTick(new Firn(addresses), "sinon-1", (ms) => clock.tick(ms));
});
