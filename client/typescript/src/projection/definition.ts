// What a projection is: its tables, the events that it selects, and its handlers.

import type { PoolClient } from "pg";
import {
  any,
  callback,
  checked,
  flag,
  type Known,
  number,
  query as queryKind,
  text,
  texts,
} from "../arguments.js";
import { faultOf, InvalidError } from "../errors.js";
import { typed } from "../events.js";
import type { Erased, Followed, StreamChange } from "../follow.js";
import type { Session } from "../session.js";
import { isDurationText, millis } from "../time.js";
import type { Duration, EventShape, Query, Recorded, Selection, TypeName } from "../types.js";
import { selectionParams, type Wire } from "../wire.js";

/** For each table of the projection, the name to put into statements. */
export type Tables<T extends string = string> = Readonly<Record<T, string>>;

/** It may run again after a rollback, so it must change nothing but the tables. */
export type ProjectionHandler<I, T extends string = string> = (
  tx: PoolClient,
  event: I,
  tables: Tables<T>,
) => unknown;

type OfType<E extends EventShape, K> = string extends E["type"] ? E : E & { type: K };

export interface ProjectionDefinition<
  E extends EventShape = EventShape,
  T extends string = string,
> {
  name: string;
  /** Raise it whenever the tables, the filter or a handler changes. The default is 1. */
  version?: number;
  category?: string;
  prefix?: string;
  query?: Query<TypeName<E>>;
  /** In the order in which `setup` creates them. */
  tables: readonly T[];
  /** Creates the tables. It is optional with `inPlace`. */
  setup?: (tx: PoolClient, tables: Tables<T>) => unknown;
  /** The tables keep their names. A new version empties them, instead of being built beside them. */
  inPlace?: boolean;
  on?: { [K in E["type"]]?: ProjectionHandler<Recorded<OfType<E, K>>, T> };
  /** Handles all other types, with unchecked data. Without it, they are not read. */
  otherwise?: ProjectionHandler<Recorded, T>;
  /** Removes erased values. */
  onErasure?: ProjectionHandler<Erased, T>;
  /** Handles deletions, truncations and other changes of a whole stream. */
  onChange?: ProjectionHandler<StreamChange, T>;
  /** Without this or its handler, an erasure or a delete of applied events stops the runner. */
  ignore?: readonly ("erasures" | "deletes")[];
  /** Continue past events that were truncated or scavenged first, instead of throwing `MissedError`. */
  acceptMissed?: boolean;
  /** How often whatever fails is tried. The default is 8. */
  attempts?: number;
  /** How long a runner may show no sign of life until another takes over. The default is 3 s. */
  takeover?: Duration;
  /** How long replaced tables are kept. The default is a minute. */
  dropAfter?: Duration;
}

export type Item = Exclude<Followed, { kind: "checkpoint" }> | Erased;

/** A definition that was checked, with its defaults. */
export interface Plan {
  name: string;
  version: number;
  tables: readonly string[];
  inPlace: boolean;
  attempts: number;
  takeoverMs: number;
  dropAfterMs: number;
  /** The parameters that select the events. */
  filter: Wire;
  /** Those that the handlers and the query name. */
  types: string[];
  /** The selection for one stream. */
  selection: Pick<Selection, "types" | "query">;
  /** The removals that have a handler, or are ignored. */
  passes: { erasures: boolean; deletes: boolean };
  setup: ProjectionDefinition["setup"];
  handle: (tx: PoolClient, item: Item, tables: Tables) => unknown;
}

const known: Known<ProjectionDefinition> = {
  ...{ name: text, version: number, category: text, prefix: text, query: queryKind },
  ...{ tables: texts, inPlace: flag, attempts: number, takeover: any, dropAfter: any },
  ...{ setup: callback, on: any, otherwise: callback, onErasure: callback, onChange: callback },
  ...{ ignore: texts, acceptMissed: flag },
};

const weekMs = 7 * 86_400_000;

export function planOf(given: ProjectionDefinition, { events }: Session): Plan {
  const definition = checked("new Projection", given, known);
  const { name, tables, setup, inPlace = false, otherwise, onErasure, onChange } = definition;
  checkNames(name, tables, inPlace);
  if (!setup && !inPlace) {
    throw new InvalidError("setup is missing; pass a function that creates the tables");
  }
  const handlers = new Map(Object.entries(definition.on ?? {}));
  const types = [...handlers.keys()];
  for (const [type, handler] of handlers) {
    if (typeof handler !== "function") {
      throw new InvalidError(`the handler of ${type} is ${handler}; pass a function`);
    }
    if (events && !events.has(type)) {
      throw new InvalidError(`${type} has a handler, but is not declared; correct its name`);
    }
  }
  if (types.length === 0 && !otherwise) {
    throw new InvalidError(`projection ${name} has no handler for events; pass them as on`);
  }

  function handle(tx: PoolClient, item: Item, names: Tables): unknown {
    if (item.kind === "erasure") return onErasure?.(tx, item, names);
    if (item.kind === "change") return onChange?.(tx, item, names);
    const { event } = item;
    if (event.fault) throw faultOf(event);
    const handler = handlers.get(event.type);
    if (handler) return handler(tx, typed(events, event), names);
    if (otherwise) return otherwise(tx, event, names);
    throw new Error(`an upcaster has renamed it; add a handler for ${event.type}`);
  }

  const { category, prefix, query, ignore = [], acceptMissed } = definition;
  if (ignore.some((kind) => kind !== "erasures" && kind !== "deletes")) {
    const advice = 'list "erasures", "deletes" or both';
    throw new InvalidError(`ignore is ${JSON.stringify(ignore)}; ${advice}`);
  }
  const selection = { query, types: otherwise ? undefined : types };
  for (const type of types) {
    if (!query || query.some((item) => !item.types?.length || item.types.includes(type))) continue;
    const message = `projection ${name} has a handler for ${type}, but its query leaves that type out; add it there`;
    throw new InvalidError(message);
  }
  return {
    ...{ name, tables, inPlace, setup, handle, selection },
    types: [...new Set([...types, ...(query ?? []).flatMap((item) => item.types ?? [])])],
    version: count("version", definition.version ?? 1),
    attempts: count("attempts", definition.attempts ?? 8),
    takeoverMs: duration("takeover", definition.takeover ?? 3000),
    dropAfterMs: duration("dropAfter", definition.dropAfter ?? 60_000),
    filter: {
      ...selectionParams({ category, prefix, ...selection }),
      "accept-missed": acceptMissed || undefined,
    },
    passes: {
      erasures: onErasure !== undefined || ignore.includes("erasures"),
      deletes: onChange !== undefined || ignore.includes("deletes"),
    },
  };
}

function checkNames(name: string, tables: readonly string[], inPlace: boolean): void {
  const lowerCase = {
    form: /^[a-z_][a-z0-9_]{0,47}$/,
    rule: "use at most 48 lower-case letters, digits and _, and do not begin with a digit",
  };
  const anyCase = {
    form: /^[A-Za-z_][A-Za-z0-9_]{0,62}$/,
    rule: "use at most 63 letters, digits and _, without a schema",
  };
  const check = (what: string, text: unknown, { form, rule }: typeof lowerCase) => {
    if (typeof text === "string" && form.test(text)) return;
    throw new InvalidError(`${JSON.stringify(text)} is not a valid name for a ${what}; ${rule}`);
  };
  check("projection", name, lowerCase);
  if (!Array.isArray(tables) || tables.length === 0 || new Set(tables).size < tables.length) {
    const given = JSON.stringify(tables);
    throw new InvalidError(`tables is ${given}; list each table of the projection once`);
  }
  for (const table of tables) check("table", table, inPlace ? anyCase : lowerCase);
}

function count(option: string, value: number): number {
  if (Number.isInteger(value) && value >= 1 && value < 2 ** 32) return value;
  throw new InvalidError(`${option} is ${JSON.stringify(value)}; pass an integer of at least 1`);
}

function duration(option: string, value: Duration): number {
  const ms = typeof value === "string" && isDurationText(value) ? millis(value) : value;
  if (typeof ms === "number" && ms > 0 && ms <= weekMs) return ms;
  const advice = 'pass positive milliseconds or text like "3s", up to a week';
  throw new InvalidError(`${option} is ${JSON.stringify(value)}; ${advice}`);
}
