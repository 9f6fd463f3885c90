import assert from "node:assert/strict";
import { test } from "node:test";
import { startFirn } from "@firndb/client/testing";

test("an order is stored", async (t) => {
  const { firn, stop } = await startFirn();
  t.after(stop);
  await firn.append("order-1", [{ type: "Placed", data: { item: "teapot" } }]);
  const items = [];
  for await (const event of firn.read({ stream: "order-1" })) items.push(event.data.item);
  assert.deepEqual(items, ["teapot"]);
});
