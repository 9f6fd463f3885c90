import type { Events } from "./events.js";
import type { Queues } from "./queues.js";
import type { Tracing } from "./tracing.js";
import type { Transport } from "./transport.js";
import type { EventShape } from "./types.js";

/** What the calls of one client share. */
export interface Session<E extends EventShape = EventShape> {
  transport: Transport;
  events: Events<E> | undefined;
  tracing: Tracing;
  decisions: Queues;
}
