// The events of payouts and accounts. Version 2 of a payout renames amount to cents.

import { defineEvents, type EventOf, field } from "@firndb/client";

const money = { data: field.object({ cents: field.integer }) };

export const versions = {
  1: { data: field.object({ account: field.string, amount: field.integer }) },
  2: { data: field.object({ account: field.string, cents: field.integer }) },
};
export const events = defineEvents({
  Credited: money,
  Debited: money,
  PayoutPaid: {},
  PayoutRefunded: {},
  PayoutRequested: { versions },
  PayoutTimedOut: { versions },
});

export type PayoutEvent = EventOf<typeof events>;

/** The schema and data of a request or a timeout. */
export function inVersion(version: number, account: string, cents: number) {
  return version === 2
    ? { schema: 2 as const, data: { account, cents } }
    : { schema: 1 as const, data: { account, amount: cents } };
}
