import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { startFirn } from "@firndb/client/testing";

// .ci/typescript joins the examples of docs/{guides,reference}/typescript.md into guide.ts.
test("the guide prints what its comments say", async (t) => {
  const cwd = mkdtempSync(join(tmpdir(), "firn-guide-"));
  t.after(() => rmSync(cwd, { recursive: true }));
  const page = readFileSync(`${process.env.FIRN_CHECKOUT}/docs/guides/typescript.md`, "utf8");
  const yaml = /^```yaml\n(.*?)^```/ms.exec(page)?.[1];
  assert.ok(yaml);
  const definitions = join(cwd, "definitions");
  mkdirSync(definitions);
  writeFileSync(join(definitions, "orders.yaml"), yaml);

  const { addresses, stop } = await startFirn({ definitions });
  t.after(stop);
  const options = { cwd, env: { ...process.env, FIRN_URL: addresses.join() }, timeout: 50_000 };
  const { stdout } = await promisify(execFile)(process.execPath, [resolve("guide.js")], options);
  const promised = readFileSync("guide.ts", "utf8").match(/(?<=\/\/ → ).*/g);
  assert.deepEqual(stdout.trim().split("\n"), promised);
});
