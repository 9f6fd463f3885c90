import type { Position, Revision } from "../types.js";

/** The runner has stopped. The tables still match their checkpoint. */
export class ProjectionError extends Error {
  constructor(message: string, options?: ErrorOptions) {
    super(message, options);
    this.name = new.target.name;
  }
}

/** A higher version has replaced this one. */
export class SupersededError extends ProjectionError {}

/** Events in the tables were erased or deleted, and the projection has no handler for that. */
export class UnhandledError extends ProjectionError {}

/** A handler failed in every attempt. `cause` is its last error. */
export class HandlerError extends ProjectionError {
  declare readonly stream: string;
  /** Of the event, or else "erasure", "delete" and so on. */
  declare readonly type: string;
  declare readonly position: Position;
  /** Only for an event. */
  declare readonly revision: Revision | undefined;
  declare readonly attempts: number;
}

/** Another runner has changed the row that this one had read. */
export class Moved extends Error {}
