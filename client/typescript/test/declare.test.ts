import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, test } from "node:test";
import { Firn, NotFoundError } from "@firndb/client";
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

const kinds: string[] = [];
const firn = new Firn(addresses, { onWarning: (warning) => void kinds.push(warning.kind) });

test("what firn apply has set or deleted is left alone", async () => {
  const restart = async (version: number) => {
    const head = await firn.head();
    const declared = await firn.declareView("pay", old, { wait: true });
    await firn.declareGroup("mail", { category: "pay", types: ["Paid"] });
    assert.deepEqual([declared.version, declared.changed], [version, false]);
    assert.deepEqual(kinds.splice(0), ["managed_definition", "managed_definition"]);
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

test("a superseded text warns", async () => {
  for (const view of [old, next]) await firn.declareView("other", view);
  assert.deepEqual(kinds, []);
  assert.equal((await firn.declareView("other", old)).version, 3);
  assert.deepEqual(kinds, ["superseded_definition"]);
});
