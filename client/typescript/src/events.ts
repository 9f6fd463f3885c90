import { DecodeError, faultOf, InvalidError } from "./errors.js";
import { isObject } from "./json.js";
import {
  checkExtra,
  checkRoundTrip,
  checkShape,
  decodeAs,
  type Extra,
  Field,
  type Infer,
  Misfit,
  pointer,
  type Shape,
  type Subject,
  Undeclared,
} from "./shape.js";
import type { EventShape, NewEvent, Recorded } from "./types.js";

export interface EventDeclaration {
  /** The version that is appended, and that reads expect after upcasting. The default is 1. */
  schema?: number;
  /** Leave it out for an event without data. */
  data?: Shape;
  /** With "ignore", reads leave out undeclared fields instead of failing. Appends refuse them. */
  extra?: Extra;
}

/** The union of the events that `defineEvents` has declared. */
export type EventOf<D> = D extends Events<infer E> ? E : never;

/** `__name` exists only for the compiler: see `TypeName`. */
type UnionOf<D> = {
  [T in keyof D & string]: D[T] extends { data: infer S }
    ? { type: T; data: Infer<S>; readonly __name?: T }
    : { type: T; data?: null; readonly __name?: T };
}[keyof D & string];

/** Declares each type's schema version and data. Give the result to a client as `events`. */
export function defineEvents<D extends Record<string, EventDeclaration>>(
  declarations: D,
): Events<UnionOf<D>> {
  return new Events(declarations);
}

/** Other clients store an event without data as `null`, as `{}` or as no bytes. */
const noData = new Field((value, path, extra) => {
  if (value === null || value === undefined || extra === "ignore") return null;
  if (value instanceof Uint8Array && value.length === 0) return null;
  if (!isObject(value)) throw new Undeclared(path);
  const [name] = Object.keys(value);
  if (name !== undefined) throw new Undeclared(pointer(path, name));
  return null;
});

export class Events<E extends EventShape> {
  readonly #declared = new Map<string, { schema: number; data: Shape; extra: Extra }>();

  constructor(declarations: Record<string, EventDeclaration>) {
    for (const [type, declaration] of Object.entries(declarations)) {
      const { schema = 1, data = noData, extra, ...rest } = declaration;
      const [stray] = Object.keys(rest);
      if (stray !== undefined) {
        throw new InvalidError(
          `${type} is declared with ${stray}; give only schema, data and extra`,
        );
      }
      if (!Number.isInteger(schema) || schema < 1) {
        throw new InvalidError(`${type} has the schema ${schema}; give a whole number from 1`);
      }
      checkShape(data, `the data of ${type}`);
      checkExtra(extra, type);
      this.#declared.set(type, { schema, data, extra });
    }
  }

  has(type: string): boolean {
    return this.#declared.has(type);
  }

  /** Checks a new event, and gives it its schema version. Its data is sent as it was given. */
  stamp(event: NewEvent): NewEvent {
    const { stream, type } = event;
    const refusal = (problem: string) =>
      new InvalidError(`the new event ${type} for ${JSON.stringify(stream)}: ${problem}`, {
        stream,
      });
    const declared = this.#declared.get(type);
    if (!declared) throw refusal("its type is not declared; declare it, or correct its name");
    const { schema, data } = declared;
    if (event.schema !== undefined && versionOf(event) !== schema) {
      throw refusal(`it has schema version ${event.schema}, but ${schema} is declared; give none`);
    }
    try {
      checkRoundTrip(data, event.data);
    } catch (error) {
      if (!(error instanceof Misfit)) throw error;
      throw refusal(`${error.message}; correct the data or its declaration`);
    }
    // A node tells version 1 from none when it compares a repeated append with the first.
    return schema === 1 ? event : { ...event, schema };
  }

  /** Checks a stored event, and converts its data. */
  parse(event: Recorded): Recorded<E> {
    if (event.fault) throw faultOf(event);
    const { stream, revision, type } = event;
    const name = `the event ${type} at revision ${revision} of ${JSON.stringify(stream)}`;
    const subject: Subject = { name, stream, revision, type, positions: [event.position] };
    const refusal = (problem: string) => new DecodeError(`${name}: ${problem}`, subject);
    const declared = this.#declared.get(type);
    if (!declared) throw refusal("its type is not declared; declare it, or select other types");
    const { schema, data, extra } = declared;
    const version = versionOf(event);
    if (version !== schema) {
      const advice = version < schema ? "add an upcaster" : "update the declaration";
      throw refusal(`it has schema version ${version}, but ${schema} is declared; ${advice}`);
    }
    if (event.erased) subject.advice = "the event is erased, so declare its replacements too";
    return { ...event, data: decodeAs(data, event.data, subject, extra) } as Recorded<E>;
  }
}

/** Without declarations, `E` is only the caller's word. */
export function typed<E extends EventShape>(events: Events<E> | undefined, event: Recorded) {
  return events ? events.parse(event) : (event as Recorded<E>);
}

/** An event without a version counts as version 1. */
function versionOf({ schema }: { schema?: number }): number {
  return schema || 1;
}
