// Slips are named, and correct programs are met with silence.

import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { after, test } from "node:test";
import {
  Firn,
  type FirnOptions,
  field,
  IdReusedError,
  NotFoundError,
  NotNow,
  newId,
  type Shape,
  TombstonedError,
} from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { z } from "zod";
import { inCheckout } from "./helpers.js";

const { addresses, stop } = await startFirn();
after(stop);

const counter = { initial: () => 0, evolve: (count: number) => count + 1 };
const vectorsOf = (name: string) =>
  JSON.parse(readFileSync(inCheckout(`client/scenarios/vectors/${name}.json`), "utf8"));

function client(options: FirnOptions = {}) {
  const warnings: string[] = [];
  const firn = new Firn(addresses, {
    ...options,
    onWarning: ({ message }) => warnings.push(message),
  });
  return { firn, warnings };
}

class Amount {
  amount = 10;
}
class DepositInput extends Amount {
  static inputName = "Deposit";
}
class WithdrawInput extends Amount {
  static inputName = "Withdraw";
}
class Subclass extends DepositInput {}
class Withdrawal extends Amount {}
class Transfer {
  first = { amount: 10 }; // TypeScript declares no types at run time
}
class Batch {
  steps = [new DepositInput(), new WithdrawInput()];
}

const inputs: Record<string, unknown> = {
  plain: { amount: 10 },
  spelt: { Deposit: { amount: 10 } },
  deposit: new DepositInput(),
  withdraw: new WithdrawInput(),
  "undeclared deposit": new Amount(),
  "undeclared withdraw": new Withdrawal(),
  list: new Batch().steps,
  map: { step: new WithdrawInput() },
  transfer: new Transfer(),
  batch: new Batch(),
  subclass: new Subclass(),
};

test("the classes of an input count as in the other clients", async () => {
  const vectors = vectorsOf("inputs");
  let lookedUp = "";
  const { firn, warnings } = client({
    fetch(url, init) {
      lookedUp = new URL(url).searchParams.get("input") ?? lookedUp;
      return fetch(url, init);
    },
  });
  for (const { input, fingerprint } of vectors.inputs) {
    await firn.decide(
      counter,
      { stream: "a-1", commandId: vectors.command, commandInput: inputs[input] },
      () => [],
    );
    assert.equal(lookedUp, fingerprint, input);
  }
  for (const { first, then, want } of [
    ...vectors.retries,
    JSON.parse('{"first":"deposit","then":"subclass","want":"id-reused"}'),
  ]) {
    const id = newId();
    const decide = (input: string) =>
      firn.decide(
        counter,
        { stream: `a-${id}`, commandId: id, commandInput: inputs[input] },
        () => [{ type: input.endsWith("withdraw") ? "Withdrawn" : "Deposited" }],
      );
    await decide(first);
    if (want === "id-reused") await assert.rejects(decide(then), IdReusedError);
    else assert.ok((await decide(then)).repeated);
    assert.equal(warnings.splice(0).length, want === "assumed" ? 1 : 0, `${first}, ${then}`);
  }
});

test("a class whose name does not tell it from others is refused", async () => {
  const { firn } = client();
  const decide = (commandInput: unknown) =>
    firn.decide(counter, { stream: "a-1", commandId: newId(), commandInput }, () => []);
  class e extends Amount {}
  await assert.rejects(decide(new e()), { name: "InvalidError", message: /"e".*inputName/ });
  await decide(new Transfer());
  const namesake = new (class Transfer extends Amount {})();
  await assert.rejects(decide(namesake), /another class has too/);
  class f extends Amount {
    static inputName = "Fee";
  }
  await decide(new f());
});

test("a state may have new fields, but no misspelt ones", async () => {
  const { firn } = client();
  for (const [kind, pairs] of Object.entries<[string, string][]>(vectorsOf("fields"))) {
    for (const [declared, stored] of pairs) {
      const stream = `state-${newId()}`;
      await firn.append(stream, [{ type: "Set", data: { added: 1, lines: [{ [stored]: 1 }] } }]);
      const shapes: Shape[] = [
        field.object({
          lines: field.array(field.object({ [declared]: field.optional(field.integer) })),
        }),
        z.object({ lines: z.array(z.object({ [declared]: z.number().optional() })) }),
      ];
      for (const shape of shapes) {
        const read = firn.state(stream, { shape });
        if (kind === "alike")
          await assert.rejects(read, { name: "DecodeError", field: `/lines/0/${stored}` });
        else assert.deepEqual((await read).state, { lines: [{}] });
      }
      await assert.rejects(
        firn.state(stream, { shape: field.object({ other: field.integer }) }),
        /other is missing/,
      );
    }
  }
});

test("a new stream's state can be the initial one", async () => {
  const { firn } = client();
  await firn.declareFold("seats", {
    category: "show",
    initial: { n: 10 },
    on: { Sold: ".n -= 1" },
  });
  const before = await firn.head();
  await firn.append([1, 2, 3].map((i) => ({ stream: `show-${i}`, type: "Sold" })));
  await firn.delete("show-2");
  await firn.tombstone("show-3");
  const seats = async (stream: string, options = {}) =>
    (await firn.state<{ n: number }>(stream, { orInitial: true, ...options })).state.n;
  assert.deepEqual(
    [await seats("show-1"), await seats("show-2"), await seats("show-9")],
    [9, 10, 10],
  );
  assert.equal(await seats("show-1", { at: { position: before.position } }), 10);
  await assert.rejects(seats("show-3"), TombstonedError);
  await assert.rejects(seats("show-9", { fold: "saets" }), /saets/);
  await assert.rejects(firn.state("show-9"), NotFoundError);
});

test("NotNow spends no attempt", async (t) => {
  const logged = t.mock.method(console, "warn", () => {});
  const { firn, warnings } = client();
  await firn.declareGroup("notnow", { category: "notnow", maxAttempts: 1 });
  await firn.append("notnow-1", [{ type: "Fax" }]);
  const attempts: number[] = [];
  const done = new AbortController();
  await firn.work(
    "notnow",
    (_, { attempt }) => {
      if (attempts.push(attempt) < 3) throw new NotNow(attempts.length === 1 ? 1 : 0);
      done.abort();
    },
    { signal: done.signal },
  );
  assert.deepEqual(attempts, [1, 1, 1]);
  assert.equal(logged.mock.callCount(), 2);
  assert.deepEqual(warnings, []);
});
