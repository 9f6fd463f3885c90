// Times as paging cursors, among rows and events that share a millisecond.

import assert from "node:assert/strict";
import { after, test } from "node:test";
import { field, InvalidError, parseTime } from "@firndb/client";
import { startFirn } from "@firndb/client/testing";
import { all } from "./helpers.js";

const { firn, stop } = await startFirn();
after(stop);

const micros = ["000", "001", "100", "100", "500", "999"];
await firn.declareView("dues", { category: "due", columns: { due: "time" } }, { wait: true });
await firn.append(
  micros.map((micro, i) => ({
    stream: `due-${i}`,
    type: "A",
    data: { due: `2026-03-01T12:00:00.120${micro}Z` },
  })),
);
const keys = micros.map((_, i) => `due-${i}`);

const shape = field.object({ due: field.time, _key: field.string });
const revivals = { "as text": (text: string) => text, "through parseTime": parseTime };

for (const [how, revive] of Object.entries(revivals)) {
  for (const order of ["ASC", "DESC"]) {
    test(`pages in ${order} order, with a cursor that comes back from JSON ${how}`, async () => {
      const rest = `(due, _key) ${order === "ASC" ? ">" : "<"} (:due, :key)`;
      const page = `SELECT * FROM dues WHERE ${rest} ORDER BY due ${order}, _key ${order} LIMIT 1`;
      const seen: string[] = [];
      let cursor = `["${order === "ASC" ? 2000 : 2100}-01-01T00:00:00Z",""]`;
      while (seen.length <= keys.length) {
        const [due, key] = JSON.parse(cursor);
        const [row] = await firn.sql(page, { due: revive(due), key }, { shape });
        if (!row) break;
        seen.push(row._key);
        cursor = JSON.stringify([row.due, row._key]);
      }
      assert.deepEqual(seen, order === "ASC" ? keys : [...keys].reverse());
    });
  }
}

test("an event's time is the same point after JSON", async () => {
  await Promise.all(Array.from({ length: 50 }, () => firn.append("tick-1", [{ type: "A" }])));
  const events = await all(firn.read({ stream: "tick-1" }));
  for (const { time } of events) {
    const text = JSON.parse(JSON.stringify(time));
    const same = events.filter((event) => event.time.toJSON() === text);
    const at = parseTime(text);
    assert.deepEqual(await all(firn.read({ stream: "tick-1", from: at, at })), same);
  }
});

test("parseTime refuses what is no moment", () => {
  for (const text of ["", "noon", "2026-03-01T12:00:00", "2026-02-30T12:00:00Z"]) {
    assert.throws(() => parseTime(text), InvalidError);
  }
});

test("a parsed time is the one that Date reads, with its own digits", () => {
  const days = ["0001-01-01", "1969-12-31", "2028-02-29", "9999-12-31"];
  const times = ["00:00:00.000000Z", "23:59:59.999999Z", "09:08:07.654001Z", "09:08:07.6543Z"];
  for (const text of days.flatMap((day) => times.map((time) => `${day}T${time}`))) {
    assert.deepEqual(parseTime(text), new Date(text));
    assert.equal(parseTime(text).toJSON(), text.replace(".000000", ".000"));
  }
});
