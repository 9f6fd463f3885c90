import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Firn, InvalidError, NotFoundError } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";

const old = { category: "pay", columns: { amount: "integer" } };
const next = { category: "pay", columns: { amount: "integer", note: "text" } };

const definitions = mkdtempSync(join(tmpdir(), "firn-"));
const save = (...documents: object[]) => {
  const text = documents.map((document) => JSON.stringify(document)).join("\n---\n");
  writeFileSync(join(definitions, "all.yaml"), text);
};
save({ view: "pay", ...next }, { group: "mail", category: "pay", types: ["Paid", "Refunded"] });
const { addresses, stop } = await startFirn({ definitions });
after(stop);
after(() => rmSync(definitions, { recursive: true }));

const firn = new Firn(addresses);
const applied = `${JSON.stringify({ view: "pay", ...next })}\n`;

test("what firn apply has set or deleted is left alone", async () => {
  const restart = async (version: number) => {
    const head = await firn.head();
    const declared = await firn.declareView("pay", applied, { wait: true });
    await firn.declareGroup("mail", { category: "pay", types: ["Paid", "Refunded"] });
    await assert.rejects(firn.declareView("pay", old), /firn apply manages the view/);
    await assert.rejects(firn.declareGroup("mail", { category: "other" }), /manages the group/);
    assert.deepEqual([declared.version, declared.changed], [version, false]);
    assert.equal((await firn.head()).position, head.position);
  };
  await restart(1);
  await firn.sql("SELECT note FROM pay");

  save({ view: "pay", absent: true }, { group: "mail", absent: true });
  const addr = `--addr=127.0.0.1:${Number(new URL(String(addresses[0])).port) - 20}`;
  const accept = "--accept=progress:group/mail:progress-permanently-deleted";
  execFileSync(process.env.FIRN_BIN ?? "firn", ["apply", definitions, accept, addr]);
  await restart(2);
  await assert.rejects(firn.sql("SELECT * FROM pay"), NotFoundError);
});

test("a new source stops until it is accepted, and a superseded one changes nothing", async () => {
  await firn.append("till-1", [{ type: "Paid", data: { cents: 5 } }]);
  const times = (n: number) => ({
    category: "till",
    on: { Paid: `.cents += $event.data.cents * ${n}` },
    columns: { cents: "integer" },
  });
  const together = await Promise.all([1, 1, 1].map((n) => firn.declareView("till", times(n))));
  assert.deepEqual(new Set(together.map((declared) => declared.version)), new Set([1]));
  const refusal = await firn.declareView("till", times(2)).catch((error) => error);
  assert.ok(refusal instanceof InvalidError);
  const accept = refusal.unaccepted?.map((finding) => finding.name) ?? [];
  assert.deepEqual(accept, ["rows:view/till"]);
  assert.equal((await firn.declareView("till", times(2), { accept })).version, 2);
  const restarted = await firn.declareView("till", times(1), { wait: true });
  assert.deepEqual([restarted.version, restarted.changed], [2, false]);
});
