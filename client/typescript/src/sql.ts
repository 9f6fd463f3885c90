import { DecodeError, errorOf, InvalidError, ProgramError } from "./errors.js";
import { comparable, Decimal, isObject, parseJson, setField } from "./json.js";
import { refuseRevision } from "./read.js";
import { asStored, decodeAs, Field, pointer, type Shape } from "./shape.js";
import { backOff, exactDate, formatPoint, pause } from "./time.js";
import type { Call, Transport } from "./transport.js";
import type { AsOf, Position } from "./types.js";
import type { FirnWarning } from "./warnings.js";
import { fromBase64, positionOf } from "./wire.js";

/** Values for `?`, or for `:name`. */
export type SqlArgs = readonly unknown[] | Record<string, unknown>;
export type Row = Record<string, unknown>;

export interface SqlOptions<R = never> extends AsOf {
  /** Checks and converts each row. */
  shape?: Shape<R>;
  /** Answer with a warning although an event is missing from a view. */
  allowIncomplete?: boolean;
  /** Refuse an answer that would have any warning. */
  failOnWarning?: boolean;
}

/** A query with its arguments and the shape of its rows, as the functions of `firn types` return it. */
export interface Statement<R> {
  sql: string;
  args?: SqlArgs;
  shape: Shape<R>;
}

interface About {
  columns: string[];
  types: (string | null)[];
  /** At which all tables were read. */
  position: Position;
  /** The time of the event at `position`. */
  checkpointTime?: Date;
  /** A view lacks `failed` rows, the beginning of `partial` rows, and `keyless` events. */
  views: Record<string, { version: number; failed: number; partial?: number; keyless?: number }>;
  /** The client's `onWarning` is told of these too. */
  warnings: FirnWarning[];
  /** How long the node took, waiting included. A watch does not say. */
  elapsedMs?: number;
}

/** An array of rows that also describes the answer. */
export type Rows<R = Row> = R[] &
  About & {
    /** Set if a watch has no answer until a view is repaired. Any other use then throws it. */
    error?: ProgramError;
  };

type Answer = Omit<About, "warnings" | "elapsedMs" | "checkpointTime"> & {
  checkpoint_time?: string;
  rows: unknown[][];
  warnings?: FirnWarning[];
  elapsed_ms?: number | Decimal;
};

const queryPatienceMs = 11_000; // a query may run for 10 s
const repairPauseMs = 1000;
const silenceMaxMs = 10_000; // a node sends a comment every 3 s

/** Writes a whole Decimal as `100e0`, because the node takes `100` for an integer. */
function encodeArg(arg: unknown): unknown {
  if (ArrayBuffer.isView(arg)) {
    throw new InvalidError(
      "an argument is bytes; pass upper-case hexadecimal text, and compare it with hex(column)",
    );
  }
  const isWhole = arg instanceof Decimal && /^-?\d+$/.test(arg.digits);
  return isWhole ? new Decimal(`${arg.digits}e0`) : arg;
}

function encodeArgs(args: SqlArgs): SqlArgs {
  if (!isObject(args)) return Array.isArray(args) ? args.map(encodeArg) : args;
  return Object.fromEntries(Object.entries(args).map(([name, arg]) => [name, encodeArg(arg)]));
}

/** For a watch, which sends them later, and again. */
export function captureArgs(args: SqlArgs): SqlArgs {
  return asStored(encodeArgs(args)) as SqlArgs;
}

function request(path: string, sql: string, args: SqlArgs, options: SqlOptions<unknown>): Call {
  const { at, local, waitFor } = options;
  refuseRevision(at, undefined);
  const body = {
    sql,
    args: encodeArgs(args),
    local,
    allow_incomplete: options.allowIncomplete || undefined, // Firn 0.6 does not know it
    at: formatPoint(at, "upper"),
    wait_for: positionOf(waitFor),
    fail_on_warning: options.failOnWarning,
  };
  return { method: "POST", path, body, points: [at, waitFor], patienceMs: queryPatienceMs };
}

export async function sql<R>(
  transport: Transport,
  text: string,
  args: SqlArgs,
  options: SqlOptions<R>,
) {
  const call = request("sql", text, args, options);
  if (options.timeout !== undefined && options.timeout > queryPatienceMs) {
    [call.patienceMs, call.queue] = [options.timeout, "sql with timeout"];
  }
  const answer = await transport.send<Answer>(call, options);
  const rows = rowsOf(answer, options.shape);
  for (const warning of rows.warnings) transport.warn(warning);
  return rows;
}

export async function* watch<R>(
  transport: Transport,
  text: string,
  args: SqlArgs,
  options: SqlOptions<R>,
): AsyncGenerator<Rows<R>, void> {
  const { signal, timeout = Number.POSITIVE_INFINITY } = options;
  let { waitFor, local } = options;
  let previous: string | undefined;
  let warned: string[] = [];
  for (;;) {
    try {
      const call = {
        ...request("sql/watch", text, args, { ...options, waitFor, local }),
        streaming: true,
      };
      const response = await transport.send<Response>(call, { signal, timeout });
      let renews = false;
      for await (const { event, data } of messages(transport, response, signal)) {
        if (event === "failure") {
          const error = errorOf(data);
          renews = transport.renews(response, error);
          if (error.retry === "no" && !renews) throw error;
          break;
        }
        // The next node must not answer from an earlier position, and may repeat this answer.
        const answer = parseJson(data) as unknown as Answer;
        if (waitFor || local) [waitFor, local] = [answer, undefined];
        const rows = rowsOf(answer, options.shape);
        for (const warning of rows.warnings) {
          if (!warned.includes(warning.message)) transport.warn(warning);
        }
        warned = rows.warnings.map((warning) => warning.message);
        const current = comparable([answer.rows, warned]);
        if (current !== previous) yield rows;
        previous = current;
      }
      if (!renews && !signal?.aborted) await transport.leave(response);
      await backOff(5, signal);
    } catch (error) {
      if (signal?.aborted) return;
      if (previous === undefined || !(error instanceof ProgramError)) throw error;
      if (error.message !== previous) yield noRows<R>(error);
      previous = error.message;
      await pause(repairPauseMs, signal);
    }
  }
}

/** Takes the place of rows, and cannot pass for an empty result. */
function noRows<R>(error: ProgramError): Rows<R> {
  const get = (_: object, name: string | symbol) => {
    if (name === "error") return error;
    if (name !== "then") throw error; // which `yield` looks for
    return undefined;
  };
  return new Proxy({}, { get }) as Rows<R>;
}

/** Yields server-sent events until the connection ends, breaks or falls silent. */
async function* messages(
  transport: Transport,
  response: Response,
  signal: AbortSignal | undefined,
) {
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader();
  if (!reader) return;
  const close = () => void reader.cancel().catch(() => {});
  signal?.addEventListener("abort", close);
  try {
    for (let rest = ""; !signal?.aborted;) {
      const timer = setTimeout(close, silenceMaxMs);
      const chunk = await reader.read().catch(() => undefined);
      clearTimeout(timer);
      if (chunk?.value === undefined) return;
      await transport.keepUp();
      const blocks = (rest + chunk.value).split("\n\n");
      rest = blocks.pop() ?? "";
      for (const block of blocks) {
        const lines = block.split("\n");
        const field = (name: string) => lines.find((l) => l.startsWith(name))?.slice(name.length);
        const data = field("data: ");
        if (data !== undefined) yield { event: field("event: "), data };
      }
    }
  } finally {
    signal?.removeEventListener("abort", close);
    close();
  }
}

function rowsOf<R>(answer: Answer, shape: Shape<R> | undefined): Rows<R> {
  const { rows, columns, types, position, views, warnings = [] } = answer;
  const twice = columns.find((name, i) => columns.indexOf(name) !== i);
  if (twice !== undefined) {
    throw new InvalidError(`two columns are named ${JSON.stringify(twice)}; rename one with AS`);
  }
  const plain = rows.map((values) => {
    const row: Row = {};
    for (const [i, name] of columns.entries())
      setField(row, name, columnValue(values[i], types[i]));
    return row;
  });
  const objects = shape ? shaped(plain, columns, shape) : plain;
  const elapsedMs = answer.elapsed_ms === undefined ? undefined : Number(answer.elapsed_ms);
  const checkpointTime = answer.checkpoint_time ? exactDate(answer.checkpoint_time) : undefined;
  const described: About = { columns, types, position, checkpointTime, views, warnings, elapsedMs };
  // Not enumerable, so that the rows print and compare as a plain array.
  for (const name of Object.keys(described) as (keyof About)[]) {
    Object.defineProperty(objects, name, { value: described[name] });
  }
  return objects as Rows<R>;
}

function shaped<R>(rows: Row[], columns: string[], shape: Shape<R>): R[] {
  // A misspelt column must not pass as one that is always NULL.
  const absent = shape instanceof Field && shape.names.find((name) => !columns.includes(name));
  if (absent) {
    const message = `the result has no column ${JSON.stringify(absent)}, only ${columns.join(", ")}; select it, or correct the shape`;
    throw new DecodeError(message, { field: pointer("", absent) });
  }
  // Unlike a renamed field, a renamed column is noticed above, so others may be left out.
  return rows.map((row, i) => decodeAs(shape, row, { name: `row ${i} of the result` }, "row"));
}

function columnValue(value: unknown, type: string | null | undefined): unknown {
  if (value === null) return null;
  switch (type) {
    case "decimal":
      return new Decimal(String(value));
    case "real":
      return Number(value);
    case "time":
      return exactDate(String(value));
    case "blob":
      return fromBase64(String(value));
    default:
      return value;
  }
}
