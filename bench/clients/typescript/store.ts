export interface Placed {
  order: string;
  customer: string;
  quantity: number;
  price: number;
  note: string;
}

/** Gets the quantity of each event or row. */
export type Count = (quantity: number) => void;

/** What the workloads ask of a system. */
export interface Store {
  /** The event must get this revision. */
  append(stream: string, revision: number): Promise<unknown>;
  load(stream: string, count: Count): Promise<void>;
  /** Returns the sum that it has decided on. */
  decide(stream: string): Promise<number>;
  catchUp(category: string, events: number, count: Count): Promise<void>;
  work(group: string, events: number, count: Count): Promise<void>;
  query(key: string, count: Count): Promise<void>;
}

const note = "x".repeat(170);

export function placed(order: string): Placed {
  return { order, customer: "customer-1", quantity: 1, price: 19.9, note };
}
