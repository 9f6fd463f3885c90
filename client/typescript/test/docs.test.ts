import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { promisify } from "node:util";
import { startFirn } from "@firndb/client/testing";

// .ci/typescript joins the examples of docs/{guides,reference}/typescript.md into guide.ts.
test("the guide prints what its comments say", async (t) => {
  const { addresses, stop } = await startFirn();
  t.after(stop);
  const options = { env: { ...process.env, FIRN_URL: addresses.join() }, timeout: 50_000 };
  const { stdout } = await promisify(execFile)(process.execPath, ["guide.js"], options);
  const promised = readFileSync("guide.ts", "utf8").match(/(?<=\/\/ → ).*/g);
  assert.deepEqual(stdout.trim().split("\n"), promised);
});
