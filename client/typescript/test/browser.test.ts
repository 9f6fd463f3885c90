import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtemp, readFile } from "node:fs/promises";
import { text } from "node:stream/consumers";
import { test } from "node:test";
import { startFirn } from "@firndb/client/testing";
import { serve } from "./helpers.js";

const page = `<!doctype html>
<script type="importmap">{ "imports": { "#runtime": "/runtime/browser.js" } }</script>
<script type="module">
const report = (body) => fetch("/report", { method: "POST", body });
try {
  const { correlated, Decimal, Firn, stringifyJson } = await import("/index.js");
  const firn = new Firn(location.hash.slice(1), { token: "any" });
  const counter = { initial: () => 0, evolve: (n) => n + 1 };
  const priced = [{ type: "Priced", data: [new Decimal("100.10"), 12345678901234567890n] }];
  const decide = () => firn.decide(counter, { stream: "a-1", commandId: "c" }, () => priced);
  await decide();
  const seen = [(await decide()).repeated];
  seen.push((await firn.follow({ category: "a" }).next()).value.event.data);
  seen.push((await firn.watch("SELECT type FROM events").next()).value);
  seen.push(await firn.delete("a-1", { expect: 7 }).catch((error) => error.actual));
  await firn.declareGroup("g", { category: "a" });
  const stop = new AbortController();
  await firn.work("g", async (event) => {
    stop.abort();
    await firn.append("b-1", [{ type: "B" }], { causedBy: event });
    seen.push((await firn.read({ causation: event.id }).next()).value.type);
  }, { signal: stop.signal });
  try {
    correlated("talk", () => {});
  } catch (error) {
    seen.push(error.kind);
  }
  report(stringifyJson(seen));
} catch (error) {
  report(String(error));
}
</script>`;

test("the package works in Chromium, from another origin", { timeout: 60_000 }, async (t) => {
  let report: (body: Promise<string>) => void;
  const reported = new Promise<string>((resolve) => {
    report = resolve;
  });
  const origin = await serve(t, async (request, response) => {
    const name = String(request.url).slice(1);
    if (name === "report") {
      report(text(request).finally(() => response.end()));
    } else if (name.endsWith(".js")) {
      const script = await readFile(`node_modules/@firndb/client/dist/${name}`);
      response.setHeader("Content-Type", "text/javascript").end(script);
    } else {
      response.setHeader("Content-Type", "text/html").end(page);
    }
  });
  const { addresses, stop } = await startFirn({ args: [`--cors-origin=${origin}`] });
  t.after(stop);

  const flags = [
    "--headless",
    "--no-sandbox", // it refuses to run as root otherwise
    "--disable-gpu",
    "--disable-background-networking",
    "--no-proxy-server",
    "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
    `--user-data-dir=${await mkdtemp("chromium-")}`,
  ];
  const browser = spawn("chromium", [...flags, `${origin}/#${addresses[0]}`], { stdio: "ignore" });
  t.after(() => browser.kill() && once(browser, "exit"));
  assert.equal(
    await reported,
    '[true,[100.10,12345678901234567890],[{"type":"Priced"}],0,"B","unsupported"]',
  );
});
