// A decision says what an order may do next. It never reads a balance: the wallets' constraints
// refuse the whole append, with its schedule, if the money is not there or does not add up.

import type { NewEvent } from "@firndb/client";
import {
  type AnyEvent,
  type Disputed,
  folds,
  type OrderState,
  type Placed,
  type Store,
} from "./firn.gen.js";
import { Refusal } from "./refusal.js";
import { credit, platform, type Writes } from "./wallets.js";

const commissionPercent = 5;

export async function placeOrder(firn: Store, id: string, data: Placed) {
  const seller = await firn.state(`wallet-${data.seller}`, { ...folds.wallet, orInitial: true });
  if (seller.state.shop === null) throw new Refusal(422, `${data.seller} has no shop`);
  const stream = `order-${id}`;
  const command = { stream, commandId: stream, commandInput: data };
  return firn.decide(folds.order, command, (order): Writes => {
    if (order.status !== "new") throw refusal(id, order);
    return [
      { type: "Placed", data },
      { stream: `wallet-${data.buyer}`, type: "Debited", data: { cents: data.price } },
      {
        schedule: `${stream}/release`,
        due: "14d",
        events: payout(data.seller, data.price),
        conditions: [{ stream, unlessHas: ["Released", "Disputed"] }],
      },
    ];
  });
}

/** The buyer confirms the delivery, which also ends a dispute. */
export function confirmDelivery(firn: Store, id: string) {
  return firn.decide(folds.order, { stream: `order-${id}` }, (order): Writes => {
    if (order.status === "released") return [];
    if (order.status !== "held" && order.status !== "disputed") throw refusal(id, order);
    return payout(order.seller, order.escrow);
  });
}

export function dispute(firn: Store, id: string, data: Disputed) {
  return firn.decide(folds.order, { stream: `order-${id}` }, (order): Writes => {
    if (order.status === "disputed") return [];
    if (order.status !== "held") throw refusal(id, order);
    return [{ type: "Disputed", data }];
  });
}

export function refund(firn: Store, id: string) {
  return firn.decide(folds.order, { stream: `order-${id}` }, (order): Writes => {
    if (order.status === "refunded") return [];
    if (order.status !== "disputed") throw refusal(id, order);
    return [{ type: "Refunded", data: {} }, credit(order.buyer, order.escrow)];
  });
}

export async function getOrder(firn: Store, id: string) {
  const { state } = await firn.state(`order-${id}`, { ...folds.order, orInitial: true });
  if (state.status === "new") throw refusal(id, state);
  return state;
}

function payout(seller: string, escrow: number): NewEvent<AnyEvent>[] {
  const commission = Math.floor((escrow * commissionPercent) / 100);
  return [
    { type: "Released", data: {} },
    credit(seller, escrow - commission),
    credit(platform, commission),
  ];
}

function refusal(id: string, { status }: OrderState) {
  return status === "new"
    ? new Refusal(404, `there is no order ${id}`)
    : new Refusal(409, `the order ${id} is ${status}`);
}
