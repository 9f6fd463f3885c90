import { DecodeError, faultOf, InvalidError } from "./errors.js";
import { isObject } from "./json.js";
import {
  checkExtra,
  checkRoundTrip,
  checkShape,
  convert,
  decodeError,
  type Extra,
  Field,
  type Infer,
  isShape,
  Misfit,
  pointer,
  type Shape,
  type Subject,
  Undeclared,
  withSignedZeros,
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

/** A type whose shape is changing. Each new event says in `schema` which version it has. */
export interface VersionedDeclaration {
  versions: Record<number, Omit<EventDeclaration, "schema">>;
}

type Declarations = Record<string, EventDeclaration | VersionedDeclaration>;

/** The union of the events that `defineEvents` has declared. */
export type EventOf<D> = D extends Events<infer E> ? E : never;

/** `__name` exists only for the compiler: see `TypeName`. */
type UnionOf<D> = {
  [T in keyof D & string]: D[T] extends { versions: infer V }
    ? VersionsOf<T, V>
    : D[T] extends { data: infer S }
      ? { type: T; data: Infer<S>; readonly __name?: T }
      : { type: T; data?: null; readonly __name?: T };
}[keyof D & string];

type VersionsOf<T extends string, V> = {
  [K in keyof V]: V[K] extends { data: infer S }
    ? { type: T; schema: AsNumber<K>; data: Infer<S>; readonly __name?: T }
    : { type: T; schema: AsNumber<K>; data?: null; readonly __name?: T };
}[keyof V];

type AsNumber<K> = K extends `${infer N extends number}` ? N : K;

/** Declares each type's schema versions and data. Give the result to a client as `events`. */
export function defineEvents<D extends Declarations>(declarations: D): Events<UnionOf<D>> {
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

interface Version {
  data: Shape;
  extra: Extra;
}

interface DeclaredType {
  versions: Map<number, Version>;
  /** The version of a new event that names none. A type with `versions` has no default. */
  defaultSchema?: number;
}

function declareType(type: string, declaration: Declarations[string]): DeclaredType {
  if (!("versions" in declaration)) {
    const { schema = 1, data, extra, ...rest } = declaration;
    refuseStray(type, rest, "pass only schema, data and extra, or versions");
    if (!Number.isInteger(schema) || schema < 1) throw invalidSchema(type, schema);
    const version = declareVersion(type, { data, extra });
    return { versions: new Map([[schema, version]]), defaultSchema: schema };
  }
  const { versions: given, ...rest } = declaration;
  refuseStray(type, rest, "it has versions, so give data and extra in each of them");
  const entries = isObject(given) ? Object.entries(declaration.versions) : [];
  const areDeclarations = entries.every(([, version]) => isObject(version) && !isShape(version));
  if (entries.length === 0 || !areDeclarations) {
    throw new InvalidError(
      `${type} has no valid versions; write them like { 1: { data }, 2: { data } }`,
    );
  }
  const versions = new Map<number, Version>();
  for (const [key, version] of entries) {
    if (!/^[1-9]\d*$/.test(key)) throw invalidSchema(type, key);
    versions.set(Number(key), declareVersion(`version ${key} of ${type}`, version));
  }
  return { versions };
}

function declareVersion(
  owner: string,
  { data = noData, extra, ...rest }: EventDeclaration,
): Version {
  refuseStray(owner, rest, "pass only data and extra");
  checkShape(data, `the data of ${owner}`);
  checkExtra(extra, owner);
  return { data, extra };
}

function refuseStray(owner: string, rest: object, advice: string): void {
  const [stray] = Object.keys(rest);
  if (stray !== undefined) throw new InvalidError(`${owner} is declared with ${stray}; ${advice}`);
}

function invalidSchema(type: string, schema: unknown): InvalidError {
  return new InvalidError(
    `${type} has the invalid schema version ${schema}; pass an integer of at least 1`,
  );
}

function undeclaredVersion(schema: number | undefined, { versions }: DeclaredType): string {
  const has = schema === undefined ? "no schema version" : `schema version ${schema}`;
  const verb = versions.size === 1 ? "is" : "are";
  return `it has ${has}, but ${[...versions.keys()].join(" and ")} ${verb} declared`;
}

export class Events<E extends EventShape> {
  readonly #declared = new Map<string, DeclaredType>();

  constructor(declarations: Declarations) {
    for (const [type, declaration] of Object.entries(declarations)) {
      this.#declared.set(type, declareType(type, declaration));
    }
  }

  has(type: string): boolean {
    return this.#declared.has(type);
  }

  /** Checks a new event, and gives it its schema version. Its data is not converted. */
  stamp(given: NewEvent): NewEvent {
    let event = given;
    const { stream, type } = event;
    const refusal = (problem: string) =>
      new InvalidError(`the new event ${type} for ${JSON.stringify(stream)}: ${problem}`, {
        stream,
      });
    const declared = this.#declared.get(type);
    if (!declared) throw refusal("its type is not declared; declare it, or correct its name");
    const { versions, defaultSchema } = declared;
    const schema = event.schema === undefined ? defaultSchema : versionOf(event);
    const version = schema === undefined ? undefined : versions.get(schema);
    if (!version) {
      const advice = defaultSchema ? "omit schema" : "set schema to the version to write";
      throw refusal(`${undeclaredVersion(schema, declared)}; ${advice}`);
    }
    try {
      checkRoundTrip(version.data, event.data);
    } catch (error) {
      if (!(error instanceof Misfit)) throw error;
      throw refusal(`${error.message}; correct the data or its declaration`);
    }
    const data = withSignedZeros(version.data, event.data);
    if (!Object.is(data, event.data)) event = { ...event, data };
    if (schema !== 1) return { ...event, schema };
    // A node tells version 1 from none when it compares a repeated append with the first. So the
    // event is sent as it was before its type had versions.
    if (defaultSchema) return event;
    const { schema: _, ...withoutSchema } = event;
    return withoutSchema;
  }

  /** Checks a stored event, and converts its data. */
  parse(event: Recorded): Recorded<E> {
    if (event.fault) throw faultOf(event);
    const declared = this.#declared.get(event.type);
    if (!declared) {
      throw unreadable(event, "its type is not declared; declare it, or select other types");
    }
    const schema = versionOf(event);
    const version = declared.versions.get(schema);
    if (!version) {
      const declareIt = `declare version ${schema} too, in the type's versions`;
      const advice =
        schema < Math.max(...declared.versions.keys())
          ? `add an upcaster, or ${declareIt}`
          : `${declareIt}, and deploy that before an upcaster or a writer produces it`;
      throw unreadable(event, `${undeclaredVersion(schema, declared)}; ${advice}`);
    }
    const parsed = { ...event };
    try {
      parsed.data = convert(version.data, event.data, "", version.extra);
    } catch (error) {
      throw error instanceof Misfit ? decodeError(error, subjectOf(event)) : error;
    }
    // Versions are told apart by `schema`, so a stored 0 must read as 1.
    parsed.schema = declared.defaultSchema ? event.schema : schema;
    return parsed as Recorded<E>;
  }
}

function subjectOf({ stream, revision, type, position, erased }: Recorded): Subject {
  const name = `the event ${type} at revision ${revision} of ${JSON.stringify(stream)}`;
  const advice = erased ? "the event is erased, so declare its replacements too" : undefined;
  return { name, advice, stream, revision, type, positions: [position] };
}

function unreadable(event: Recorded, problem: string): DecodeError {
  const subject = subjectOf(event);
  return new DecodeError(`${subject.name}: ${problem}`, subject);
}

/** Without declarations, `E` is only the caller's word. */
export function typed<E extends EventShape>(events: Events<E> | undefined, event: Recorded) {
  return events ? events.parse(event) : (event as Recorded<E>);
}

/** An event without a version counts as version 1. */
function versionOf({ schema }: { schema?: number }): number {
  return schema || 1;
}
