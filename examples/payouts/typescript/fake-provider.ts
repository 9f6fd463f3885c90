// A provider for tests, which fails as it is told to.

import type { Provider } from "./payouts.js";

/**
 * down: the call does not arrive. lost: it pays, and the answer is lost.
 * stuck: it stays pending. late: it answers "pending", and then pays.
 */
export type Fault = "down" | "lost" | "stuck" | "late";

export class FakeProvider implements Provider {
  /** For the next calls with a key. */
  readonly faults = new Map<string, Fault[]>();
  readonly paid = new Map<string, number>();
  readonly #cancelled = new Set<string>();

  async pay(key: string, _account: string, cents: number) {
    const fault = this.#connect(key);
    if (this.#cancelled.has(key)) return "cancelled";
    if (fault !== "stuck") this.paid.set(key, cents);
    if (fault === "lost") throw new Error("the provider did not answer");
    return fault ? "pending" : "paid";
  }

  async cancel(key: string) {
    this.#connect(key);
    if (this.paid.has(key)) return "paid";
    this.#cancelled.add(key);
    return "cancelled";
  }

  #connect(key: string) {
    const fault = this.faults.get(key)?.shift();
    if (fault === "down") throw new Error("the provider is down");
    return fault;
  }
}
