import { type Decider, defineEvents, type EventOf, Firn, field } from "@firndb/client";
import { placed, type Store } from "./store.js";

const events = defineEvents({
  Placed: {
    data: field.object({
      order: field.string,
      customer: field.string,
      quantity: field.integer,
      price: field.number,
      note: field.string,
    }),
  },
});

const total: Decider<number, EventOf<typeof events>> = {
  initial: () => 0,
  evolve: (sum, event) => sum + event.data.quantity,
};

export function firnStore(url: string): Store {
  const firn = new Firn(url, { events });
  return {
    append: (stream, revision) =>
      firn.append(stream, [{ type: "Placed", data: placed(stream) }], {
        expect: revision === 0 ? "none" : revision - 1,
      }),
    async load(stream, count) {
      for await (const event of firn.read({ stream })) count(event.data.quantity);
    },
    async decide(stream) {
      let decidedOn = 0;
      await firn.decide(total, { stream }, (sum) => {
        decidedOn = sum;
        return [{ type: "Placed", data: placed(stream) }];
      });
      return decidedOn;
    },
    async catchUp(category, wanted, count) {
      let seen = 0;
      for await (const item of firn.follow({ category })) {
        if (item.kind !== "event") continue;
        count(item.event.data.quantity);
        if (++seen === wanted) return;
      }
    },
    async work(group, wanted, count) {
      const stop = new AbortController();
      let seen = 0;
      await firn.work(
        group,
        (event) => {
          count(event.data.quantity);
          if (++seen === wanted) stop.abort();
        },
        { signal: stop.signal },
      );
    },
    async query(key, count) {
      const rows = await firn.sql("SELECT quantity, status FROM orders WHERE _key = ?", [key]);
      for (const row of rows) count(Number(row.quantity));
    },
  };
}
