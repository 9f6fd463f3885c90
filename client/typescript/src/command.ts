// Finds the result of a command that was carried out before. docs/reference/commands.md has the rules.

import { isEvent } from "./append.js";
import { IdReusedError, InvalidError, isKind } from "./errors.js";
import { inputFingerprint, targetFingerprint } from "./fingerprint.js";
import { commandUuid, deriveId, newId } from "./ids.js";
import { stringifyJson } from "./json.js";
import { type CommandMark, oldNodeError } from "./mark.js";
import type { EventPage } from "./read.js";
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
  plain: boolean;
}

export async function commandOf(
  options: Target & { commandId?: string; commandInput?: unknown },
): Promise<Command | undefined> {
  const { commandId, commandInput, stream, category, prefix, query } = options;
  const hasInput = commandInput !== undefined && commandInput !== null;
  if (commandId === undefined) {
    if (hasInput) throw new InvalidError("there is a commandInput but no commandId; give one");
    return undefined;
  }
  const id = await commandUuid(commandId);
  const target = { stream, category, prefix, query };
  const mark = {
    id: await deriveId(id, 0),
    target: await targetFingerprint(id, target),
    input: hasInput ? await inputFingerprint(id, commandInput) : undefined,
  };
  return { id, target, mark };
}

const inputUnchecked = {
  kind: "input_unchecked",
  message:
    "decide has taken a command for a retry without comparing its input, because the first attempt had none, was stored by an earlier release, or was erased",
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
  const page = await lookUp(read, mark);
  const firsts = page?.events.map(decodeEvent) ?? [];
  const reused = (position: Position, how: string) => {
    const stream = firsts.find((event) => event.position === position)?.stream;
    const message = `the command's id was already used ${how}, at position ${position}; give a new command a new id`;
    return new IdReusedError(message, { stream, positions: [position] });
  };
  if (page?.command) {
    const { position, has_input, plain } = page.command;
    const events = await eventsFrom(read, command.id, position);
    if (plain && !(await returnsExactly(replay, command.target, events))) {
      throw reused(position, "by a plain append");
    }
    if (mark.input && !has_input) transport.warn(inputUnchecked);
    return resultOf(events, position);
  }
  for (const { position } of firsts) {
    const events = await eventsFrom(read, command.id, position);
    if (events.length === 0) return undefined; // they were removed meanwhile
    if (await couldHaveWritten(read, command.target, events, () => replay.decideBefore(position))) {
      if (mark.input) transport.warn(inputUnchecked);
      return resultOf(events, position);
    }
  }
  if (firsts[0]) throw reused(firsts[0].position, "for events that this decision does not return");
  return undefined;
}

/** For an append that was repeated. A node refuses a made-up input only if it knows the first one. */
export async function warnIfInputUnchecked(
  transport: Transport,
  { mark }: Command,
  call: CallOptions,
): Promise<void> {
  if (!mark.input) return;
  try {
    const read: Read = (params) => transport.send({ path: "events", params }, call);
    await lookUp(read, { ...mark, input: newId() });
    transport.warn(inputUnchecked);
  } catch (error) {
    if (!isKind(error, "id-reused")) throw error;
  }
}

/** Judges the events of a plain append. Without a state, it is enough that they are in the stream. */
async function returnsExactly(replay: Replay, target: Target, events: Recorded[]) {
  if (!events[0]) return false;
  if (!replay.hasState && events.every((event) => event.stream === target.stream)) return true;
  const content = (all: readonly (NewEvent | Recorded)[]) =>
    stringifyJson(
      all.map(({ stream = target.stream, type, data, tags = [] }) => [stream, type, data, tags]),
    );
  const decided = await replay.decideBefore(events[0].position);
  return content(decided.filter(isEvent)) === content(events);
}

async function lookUp(read: Read, mark: CommandMark) {
  try {
    return await read({ ...mark, raw: true }).catch((error) => {
      // Nodes refuse parameters that they do not know.
      if (!isKind(error, "invalid")) throw error;
      if (mark.input) throw oldNodeError();
      return read({ id: mark.id, raw: true });
    });
  } catch (error) {
    // For a user who may not search, the append still recognises the ids.
    if (!isKind(error, "forbidden", "not-found")) throw error;
    return undefined;
  }
}

/** Returns a command's events as far as they are visible. Other appends may have their ids too. */
async function eventsFrom(read: Read, command: string, first: Position): Promise<Recorded[]> {
  const events: Recorded[] = [];
  for (let time: unknown; ; ) {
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

/** Judges events that do not say which command they are of. Data may depend on the time, so it is ignored. */
async function couldHaveWritten(
  read: Read,
  target: Target,
  events: Recorded[],
  decide: () => Promise<readonly Write[]>,
): Promise<boolean> {
  if (!target.query && events.every((event) => event.stream === target.stream)) return true;
  const outlines = async () =>
    (await decide())
      .filter(isEvent)
      .map(({ stream = target.stream, type, tags = [] }) => ({ stream, type, tags }));
  const decided = await outlines();
  // An event may have fewer tags, because an erasure drops some.
  const isDecided = (event: Recorded) =>
    decided.some(
      ({ stream, type, tags }) =>
        stream === event.stream &&
        type === event.type &&
        event.tags.every((tag) => tags.includes(tag)),
    );
  if (events.every(isDecided)) return true;
  if (!(await selectsOneOf(read, target, events))) return false;
  // The events belong to the target. Only a decision that always returns others speaks against them.
  return decided.length === 0 || JSON.stringify(decided) !== JSON.stringify(await outlines());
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
