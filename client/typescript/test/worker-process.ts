// A worker that logs each event, and kills itself at one: ADDRESSES GROUP LOG POSITION.

import { appendFileSync } from "node:fs";
import { Firn } from "@firndb/client";

const [addresses, group = "", log = "", fatal] = process.argv.slice(2);

await new Firn(addresses).work(group, ({ stream, revision, position }) => {
  appendFileSync(log, `${stream} ${revision}\n`);
  if (position === Number(fatal)) process.kill(process.pid, "SIGKILL");
});
