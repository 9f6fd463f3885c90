// Finds the result of a command that was carried out before.
// docs/internals/decisions/command-ids.md has the rules.

import { isEvent } from "./append.js";
import { fits, fitsExactly, fitsOutline, pairUp } from "./decided-twice.js";
import { IdReusedError, InvalidError, isKind } from "./errors.js";
import { type InputForms, inputForms, targetFingerprint } from "./fingerprint.js";
import { commandUuid, deriveId, newId } from "./ids.js";
import { stringify } from "./json.js";
import { type CommandMark, lastUnchecked } from "./mark.js";
import type { EventPage } from "./read.js";
import { exactDate } from "./time.js";
import type { Transport } from "./transport.js";
import type {
  Appended,
  CallOptions,
  NewEvent,
  Position,
  Query,
  Recorded,
  Scope,
  Write,
  Written,
} from "./types.js";
import { decodeEvent, selectionParams, type Wire } from "./wire.js";

type Target = Scope & { query?: Query };

export interface Command {
  id: string;
  target: Target;
  mark: CommandMark;
  forms: InputForms | undefined;
  /** The first attempt was stored without the names of classes, so the mark has the unnamed form. */
  firstLacksNames?: boolean;
}

/** What it takes to judge events that do not say which command they are of. */
export interface Replay {
  /** Gives what the decision returns for the state before a position, or nothing if it refuses. */
  decideBefore(position: Position): Promise<readonly Write[]>;
  /** The present state can be loaded. */
  hasState: boolean;
}

type Read = (params: Wire) => Promise<EventPage & { command?: StoredCommand }>;

interface StoredCommand {
  position: Position;
  has_input: boolean;
  checkpoint_time?: string;
  plain: boolean;
  last_unchecked?: string;
}

export async function commandOf(
  options: Target & { commandId?: string; commandInput?: unknown },
): Promise<Command | undefined> {
  const { commandId, commandInput, stream, category, prefix, query } = options;
  const hasInput = commandInput !== undefined && commandInput !== null;
  if (commandId === undefined) {
    if (hasInput) throw new InvalidError("commandInput was passed without a commandId; pass both");
    return undefined;
  }
  // This comes first, since the caller may change the input as soon as something is awaited.
  const forms = hasInput ? await inputForms(commandId, commandInput) : undefined;
  const id = await commandUuid(commandId);
  const target = { stream, category, prefix, query };
  const mark = {
    id: await deriveId(id, 0),
    target: await targetFingerprint(id, target),
    input: forms?.fingerprint,
  };
  return { id, target, mark, forms };
}

const inputUnchecked = {
  kind: "input_unchecked",
  message:
    "decide treated a command as a retry without comparing its input, because the first attempt had none, was stored by an earlier release, or was erased",
};

/** Returns nothing unless the command is stored and visible. Throws for another one's id. */
export async function firstResult(
  transport: Transport,
  command: Command,
  call: CallOptions,
  replay: Replay,
): Promise<Appended | undefined> {
  const { mark } = command;
  const read: Read = (params) => transport.send({ path: "events", params }, call);
  const page = await lookUpEither(read, command);
  const firsts = page?.events.map(decodeEvent) ?? [];
  if (page?.command) {
    const { position, has_input, plain, last_unchecked, checkpoint_time } = page.command;
    const events = await eventsFrom(read, command.id, position);
    if (plain && !(await returnsExactly(replay, command.target, events))) {
      const stream = firsts.find((event) => event.position === position)?.stream;
      const message = `the command id was already used by a plain append, at position ${position}; use a new id for each command`;
      throw new IdReusedError(message, { stream, positions: [position] });
    }
    if (mark.input && !has_input) transport.warn(inputUnchecked);
    if (command.firstLacksNames && !(await returnsAlike(replay, command.target, events))) {
      const why =
        "differ from what this decision returns, and were stored without the class of their input";
      transport.warn(retryAssumed(resultOf(events, position).position, why));
    }
    if (last_unchecked) transport.warn(lastUnchecked(last_unchecked));
    const result = resultOf(events, position);
    if (!result.time && checkpoint_time) result.checkpointTime = exactDate(checkpoint_time);
    return result;
  }
  for (const { position } of firsts) {
    const events = await eventsFrom(read, command.id, position);
    if (events.length === 0) return undefined; // they were removed meanwhile
    const decide = () => replay.decideBefore(position);
    const verdict = await evaluateUnmarked(read, command.target, events, decide);
    if (verdict === "other") continue;
    const result = resultOf(events, position);
    if (verdict === "assumed") {
      transport.warn(retryAssumed(result.position, "were stored without a mark, or erased"));
    }
    if (mark.input) transport.warn(inputUnchecked);
    return result;
  }
  if (firsts[0]) throw probablyReused(firsts[0]);
  return undefined;
}

/** For an append that the node has taken for a retry. */
export async function warnIfUnchecked(
  transport: Transport,
  { mark }: Command,
  repeated: Appended,
  call: CallOptions,
): Promise<void> {
  const read: Read = (params) => transport.send({ path: "events", params }, call);
  if (repeated.hidden && !(await refuses(read, { ...mark, target: newId() }))) {
    const why =
      "are scavenged, or hidden and without a mark, so the commands could not be compared";
    transport.warn(retryAssumed(repeated.position, why));
  }
  if (mark.input && !(await refuses(read, { ...mark, input: newId() }))) {
    transport.warn(inputUnchecked);
  }
}

/** A node refuses a made-up target or input only if it knows the first attempt's. */
async function refuses(read: Read, madeUp: CommandMark): Promise<boolean> {
  try {
    await lookUp(read, madeUp);
    return false;
  } catch (error) {
    if (!isKind(error, "id-reused")) throw error;
    return true;
  }
}

function retryAssumed(position: Position, why: string) {
  const message = `decide treated a command as a retry, but the events with its id, up to position ${position}, may belong to another command: they ${why}`;
  return { kind: "retry_assumed", message };
}

/** A new id could carry out the command twice. */
function probablyReused({ type, stream, position }: Recorded): IdReusedError {
  const message = `the command id was already used for events that this decision does not return, beginning with ${type} in stream ${JSON.stringify(stream)} at position ${position}; they do not say which command stored them, so read them, and use a new id only if they are another command's`;
  return new IdReusedError(message, { stream, positions: [position] });
}

/** Judges the events of a plain append. Without a state, it is enough that they are in the stream. */
async function returnsExactly(replay: Replay, target: Target, events: Recorded[]) {
  if (!events[0]) return false;
  if (!replay.hasState && events.every((event) => event.stream === target.stream)) return true;
  const content = (all: readonly (NewEvent | Recorded)[]) =>
    stringify(
      all.map(({ stream = target.stream, type, data, tags = [] }) => [stream, type, data, tags]),
      { allowsBytes: true },
    );
  const decided = await replay.decideBefore(events[0].position);
  return content(decided.filter(isEvent)) === content(events);
}

async function returnsAlike(replay: Replay, target: Target, events: Recorded[]) {
  const [first] = events;
  if (!first) return true;
  const decide = () => replay.decideBefore(first.position);
  const decided = pairUp(await decide(), await decide(), target.stream);
  return events.every((event) => decided.some((pair) => fits(event, pair)));
}

/** The first attempt may have given plain values, or have come from a client of 0.5. */
async function lookUpEither(read: Read, command: Command) {
  const { mark, forms } = command;
  try {
    return await lookUp(read, mark);
  } catch (error) {
    if (!(error instanceof IdReusedError) || !forms || forms.named === forms.unnamed) throw error;
    if (!(await refuses(read, { ...mark, input: forms.named }))) {
      mark.input = forms.named;
    } else if (await refuses(read, { ...mark, input: forms.anyClass })) {
      mark.input = forms.unnamed;
      command.firstLacksNames = true;
    } else {
      error.message +=
        ". Only the input's class differs: if it was renamed, give it the earlier name as static inputName";
      throw error;
    }
    return lookUp(read, mark);
  }
}

async function lookUp(read: Read, mark: CommandMark) {
  try {
    return await read({ ...mark, raw: true });
  } catch (error) {
    // For a user who may not search, the append still recognises the ids.
    if (!isKind(error, "forbidden", "not-found")) throw error;
    return undefined;
  }
}

/** Returns a command's events as far as they are visible. Other appends may have their ids too. */
async function eventsFrom(read: Read, command: string, first: Position): Promise<Recorded[]> {
  const events: Recorded[] = [];
  for (let time: unknown; ;) {
    const id = await deriveId(command, events.length);
    const [event] = (await read({ id, from: `@${first}`, limit: 1, raw: true })).events;
    // Ids are derived stream by stream, and not in order of position.
    if (!event || (time ? event.time !== time : event.position !== first)) {
      return events.sort((a, b) => a.position - b.position);
    }
    time = event.time;
    events.push(decodeEvent(event));
  }
}

/** A command without events has only its position. */
function resultOf(events: Recorded[], position: Position): Appended {
  const writes: Written[] = [];
  for (const { stream, revision, position, id } of events) {
    const end = { lastRevision: revision, lastPosition: position };
    const previous = writes.find((write) => write.stream === stream);
    if (previous) Object.assign(previous, end).ids.push(id);
    else
      writes.push({ stream, firstRevision: revision, firstPosition: position, ...end, ids: [id] });
  }
  const last = events.at(-1);
  const end = last ? { position: last.position, time: last.time } : { position };
  return { writes, ...end, repeated: true, schedules: [] };
}

/** Compares events that do not say which command they are of with what the decision returns. */
async function evaluateUnmarked(
  read: Read,
  target: Target,
  events: Recorded[],
  decide: () => Promise<readonly Write[]>,
): Promise<"retry" | "assumed" | "other"> {
  const areInTarget = !target.query && events.every((event) => event.stream === target.stream);
  const decided = pairUp(await decide(), await decide(), target.stream);
  const all = (test: typeof fits) =>
    events.every((event) => decided.some((pair) => test(event, pair)));
  const selected = areInTarget || (await selectsOneOf(read, target, events));
  if (!selected) return all(fits) ? "assumed" : "other";
  if (decided.length === events.length && all(fitsExactly)) return "retry";
  return areInTarget || decided.length === 0 || all(fitsOutline) ? "assumed" : "other";
}

async function selectsOneOf(read: Read, target: Target, events: Recorded[]): Promise<boolean> {
  try {
    const from = `@${events[0]?.position}`;
    const [selected] = (await read({ ...selectionParams(target), from, limit: 1 })).events;
    return events.some((event) => event.position === selected?.position);
  } catch (error) {
    if (!isKind(error, "not-found", "deleted", "tombstoned")) throw error;
    return false;
  }
}
