import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { startFirn } from "@firndb/client/testing";

await startFirn();
assert.notEqual(readdirSync(process.env.TMPDIR).length, 0);
process.kill(process.pid, "SIGKILL");
