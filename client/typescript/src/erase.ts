import { FirnError, InvalidError } from "./errors.js";
import { commandUuid, newId } from "./ids.js";
import { parseTime } from "./time.js";
import type { Transport } from "./transport.js";
import type { CallOptions, Consistency, Position } from "./types.js";
import { asOfParams, decode, type Wire } from "./wire.js";

/**
 * A whole stream, or the personal fields in all events with a tag such as `customer:78`. A `prefix`
 * limits a subject to the streams whose names begin with it.
 * `streamPrefixes` removes a tenant: it erases all streams that begin with one of them.
 */
export type EraseTarget =
  | { stream: string; subject?: never; prefix?: never; streamPrefixes?: never }
  | { subject: string; prefix?: string; stream?: never; streamPrefixes?: never }
  | { streamPrefixes: readonly string[]; stream?: never; subject?: never; prefix?: never };

/** Without a `timeout` of its own, the call waits for as long as a node works on it. */
export interface EraseOptions extends CallOptions {
  /** Only say what would change. */
  dryRun?: boolean;
  /** Also wait while the nodes clean their files. */
  purge?: boolean;
  /** Also change other people's or tenants' data, and let states lose hidden events. */
  force?: boolean;
  /** Succeed although personal data seems to remain, instead of throwing an `IncompleteError`. */
  acceptFindings?: boolean;
  /** A repetition with the same id returns the first erasure, unless that has failed. */
  commandId?: string;
}

export interface ErasuresOptions extends Consistency {
  pageSize?: number;
}

/** Counts the events of one stored type. */
export interface ErasureType {
  type: string;
  events: number;
  /** These were replaced in any of them. */
  fields?: string[];
}

/** A sign that personal data of a subject is left. It has no values. */
export interface ErasureFinding {
  /** Such as `unmatched_path` or `value_remains`. Later releases may add kinds. */
  kind: string;
  /** As stored. */
  type?: string;
  path?: string;
  detail?: string;
  events?: number;
  /** Of the first 10 events. */
  positions?: Position[];
  /** The events lose the subject's tag, so a later erasure cannot reach them. */
  untagged?: boolean;
}

/** The record of an erasure, or what a dry run would change. */
export interface Erasure {
  /** A dry run has none. */
  id?: string;
  stream?: string;
  subject?: string;
  prefix?: string;
  /** Those of a removed tenant. */
  streamPrefixes?: string[];
  /** The groups that have yet to handle some of the events; only in a dry run, if `groupsChecked`. */
  unhandled?: { group?: string; events: number; parked: number }[];
  groupsChecked?: boolean;
  actor?: string;
  requested?: Date;
  finished?: Date;
  /** Later events are not erased. */
  through?: Position;
  events: number;
  schedules: number;
  types: ErasureType[];
  /** The subject's events that stay as they are, because no rule fits them. */
  unruled: ErasureType[];
  findings: ErasureFinding[];
  /** A caller has accepted the findings. */
  accepted?: boolean;
  /** Personal data remains, and nobody has accepted that. */
  incomplete: boolean;
  /** The node has looked for findings. Earlier releases did not. */
  checked: boolean;
  /** The first 100 of `streamCount` streams that would change; only in a dry run. */
  streams: string[];
  streamCount: number;
  /** Events of other subjects or streams that would be changed or cancelled; only in a dry run. */
  sharedEvents: number;
  /** Streams whose snapshots cover hidden events; only in a dry run. */
  needsForce: string[];
  /** Streams whose snapshots cover scavenged events. They stay, though they may hold the values. */
  unattributed: string[];
  repeated: boolean;
  /** Every node has cleaned its files. */
  purged: boolean;
  /** When each has confirmed that. */
  nodes: { id: string; purged?: Date }[];
  /** When the last continuous backup with the values expires. */
  backupsUntil?: Date;
  /** In the bucket. They may hold the values, and never expire. */
  otherHistories: string[];
}

export async function erase(transport: Transport, target: EraseTarget, options: EraseOptions) {
  // A prefix that got lost on its way would widen the erasure to all streams.
  if (target.subject !== undefined && "prefix" in target && !target.prefix) {
    throw new InvalidError("prefix is empty; pass a value, or omit it to erase in all streams");
  }
  const { dryRun, purge, force, commandId } = options;
  const accepts = options.acceptFindings || undefined; // an older node refuses the field
  const id = commandId === undefined ? newId() : await commandUuid(commandId);
  // The erasure has no time limit, so a short request first leaves a node that hangs.
  await transport.send({ path: "erasures", params: { limit: 1, local: true } }, options);
  const { streamPrefixes, ...others } = target;
  const selected = { ...others, stream_prefixes: streamPrefixes, accept_findings: accepts };
  const body = { ...selected, id: dryRun ? undefined : id, dry_run: dryRun, purge, force };
  const call = { method: "POST", path: "erase", body, ids: dryRun ? undefined : [id], long: true };
  try {
    return decodeErasure(await transport.send(call, options));
  } catch (error) {
    if (error instanceof FirnError && error.erasure) {
      error.erasure = decodeErasure({ ...error.erasure });
    }
    throw error;
  }
}

export async function* erasures(transport: Transport, options: ErasuresOptions) {
  const params: Wire = { ...asOfParams(options), limit: options.pageSize };
  for (;;) {
    const page = await transport.send<Wire>({ path: "erasures", params }, options);
    yield* (page.erasures as Wire[]).map(decodeErasure);
    if (!page.more) return;
    params.after = page.next;
  }
}

function decodeErasure({ id, rules: _, nodes = [], ...rest }: Wire): Erasure {
  const empty = {
    types: [],
    unruled: [],
    findings: [],
    incomplete: false,
    checked: false,
    streams: [],
    stream_count: 0,
    shared_events: 0,
    needs_force: [],
    unattributed: [],
    other_histories: [],
    repeated: false,
  };
  return {
    ...decode<Erasure>({ ...empty, ...rest }),
    id: /^[0-]+$/.test(String(id)) ? undefined : String(id),
    nodes: (nodes as { id: string; purged?: string }[]).map((node) => ({
      id: node.id,
      purged: node.purged === undefined ? undefined : parseTime(node.purged),
    })),
  };
}
