import type { NewEvent, Recorded, Write } from "@firndb/client";
import { type AnyEvent, type Deposited, folds, type Opened, type Store } from "./firn.gen.js";
import { Refusal } from "./refusal.js";

/** The wallet that gets commissions and fees. */
export const platform = "platform";
const shopFee = 900;

/** Each decision declares this result. Otherwise tsc accepts extra and misspelt optional fields. */
export type Writes = Write<AnyEvent>[];

export function credit(wallet: string, cents: number): NewEvent<AnyEvent> {
  return { stream: `wallet-${wallet}`, type: "Credited", data: { cents } };
}

export function openWallet(firn: Store, id: string, data: Opened) {
  const stream = `wallet-${id}`;
  return firn.decide(folds.wallet, { stream }, (wallet): Writes => {
    if (wallet.opened) {
      if (wallet.shop === (data.shop ?? null)) return [];
      throw new Refusal(409, `the wallet ${id} exists with other details`);
    }
    if (data.shop === undefined) return [{ type: "Opened", data }];
    return [
      { type: "Opened", data },
      {
        schedule: `${stream}/fee`,
        every: "30d",
        catchUp: "all",
        events: [{ type: "FeeDue", data: {} }],
      },
    ];
  });
}

export async function getWallet(firn: Store, id: string) {
  const { state } = await firn.state(`wallet-${id}`, { ...folds.wallet, orInitial: true });
  if (!state.opened) throw new Refusal(404, `there is no wallet ${id}`);
  return state;
}

/**
 * The provider's id is the command id, so a repeated webhook gets the first result. The content is
 * the command's input, so other content under that id fails with `IdReusedError`.
 */
export function deposit(firn: Store, data: Deposited) {
  const stream = `deposit-${data.id}`;
  const command = { stream, commandId: stream, commandInput: data };
  return firn.decide(folds.deposit, command, (): Writes => {
    return [{ type: "Deposited", data }, credit(data.wallet, data.cents)];
  });
}

/**
 * Charges the fee, or else records the failure. Both are outcomes of one command, so a redelivered
 * event gets the first outcome, whatever the balance is by then. If the balance changes before the
 * append, the decision runs again.
 */
export async function chargeFee(firn: Store, due: Recorded) {
  const command = { stream: due.stream, commandId: `fee ${due.id}` };
  await firn.decide(folds.wallet, command, (wallet): Writes => {
    if (wallet.balance < shopFee) return [{ type: "FeeFailed", data: { cents: shopFee } }];
    return [{ type: "Debited", data: { cents: shopFee } }, credit(platform, shopFee)];
  });
}
