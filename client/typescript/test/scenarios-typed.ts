// The step `typed` of client/scenarios.

import { DecodeError, defineEvents, type EventOf, Firn, field } from "@firndb/client";

const shapes = {
  1: { data: field.object({ amount: field.integer }) },
  2: { data: field.object({ cents: field.integer }) },
};
const both = defineEvents({ Credited: { versions: shapes } });
type Credited = EventOf<typeof both>;

interface Step {
  call: "append" | "schedule" | "decide" | "read" | "follow" | "work";
  versions: (1 | 2)[];
  stream: string;
  write: number;
  value: number;
  command_id?: string;
  key: string;
  raw?: boolean;
  group: string;
  count: number;
}

export async function playTyped(addresses: string[], step: Step) {
  const { stream, value, raw, command_id: commandId } = step;
  const versions = Object.fromEntries(step.versions.map((n) => [n, shapes[n]])) as typeof shapes;
  const firn = new Firn(addresses, { events: defineEvents({ Credited: { versions } }) });
  const written: Credited =
    step.write === 1
      ? { type: "Credited", schema: 1, data: { amount: value } }
      : { type: "Credited", schema: 2, data: { cents: value } };
  const seen: string[] = [];
  const see = ({ schema, data }: Credited) =>
    seen.push(schema === 1 ? `amount ${data.amount}` : `cents ${data.cents}`);
  const decider = { initial: () => 0, evolve: (_: number, event: Credited) => see(event) };
  const calls = {
    append: () => firn.append(stream, [written], { commandId }),
    schedule: () => firn.append(stream, [{ schedule: step.key, due: "1h", events: [written] }]),
    decide: () => firn.decide(decider, { stream, commandId }, () => [written]),
    async read() {
      for await (const event of firn.read({ stream, raw })) see(event);
    },
    async follow() {
      for await (const item of firn.follow({ stream })) {
        if (item.kind === "event") see(item.event);
        if (item.kind === "checkpoint" && item.caughtUp) break;
      }
    },
    work() {
      const stop = new AbortController();
      const handler = (event: Credited) => {
        if (see(event) === step.count) stop.abort();
      };
      return firn.work(step.group, handler, { signal: stop.signal, onError: () => stop.abort() });
    },
  };
  try {
    return Object.assign({ seen }, await calls[step.call]());
  } catch (error) {
    if (!(error instanceof DecodeError)) throw error;
    return { undecoded: error.revision };
  }
}
