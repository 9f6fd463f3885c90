// A saga that pays money out through a provider, or refunds it. docs/guides/sagas.md explains it.

import { ConflictError, type Firn, type Recorded } from "@firndb/client";
import { inVersion, type PayoutEvent } from "./events.js";

export type Store = Firn<PayoutEvent>;

/** Once a key is paid or cancelled, every call with that key returns this status. */
export interface Provider {
  pay(key: string, account: string, cents: number): Promise<"pending" | "paid" | "cancelled">;
  cancel(key: string): Promise<"paid" | "cancelled">;
}

export function request(firn: Store, payout: string, account: string, cents: number, version = 1) {
  const fields = { stream: payout, ...inVersion(version, account, cents) };
  return firn.append([
    { type: "PayoutRequested", ...fields, expect: "none" },
    { type: "Debited", stream: account, data: { cents } },
    {
      schedule: `${payout}/timeout`,
      due: "14d",
      events: [{ type: "PayoutTimedOut", ...fields, unlessHas: ["PayoutPaid", "PayoutRefunded"] }],
    },
  ]);
}

export async function handle(firn: Store, provider: Provider, event: Recorded<PayoutEvent>) {
  if (event.type !== "PayoutRequested" && event.type !== "PayoutTimedOut") return;
  const [payout, account] = [event.stream, event.data.account];
  const cents = event.schema === 1 ? event.data.amount : event.data.cents;
  const timedOut = event.type === "PayoutTimedOut";
  const status = await (timedOut ? provider.cancel(payout) : provider.pay(payout, account, cents));
  if (status === "pending") return;

  const outcome = status === "paid" ? "PayoutPaid" : "PayoutRefunded";
  const refund = { type: "Credited", stream: account, data: { cents } } as const;
  try {
    await firn.append([
      ...(status === "paid" ? [] : [refund]),
      { type: outcome, stream: payout, unlessHas: ["PayoutPaid", "PayoutRefunded"] },
      { cancel: `${payout}/timeout` },
    ]);
  } catch (error) {
    if (!(error instanceof ConflictError && error.condition?.type === outcome)) throw error;
  }
}
