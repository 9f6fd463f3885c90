import { InvalidError, UnsupportedError } from "./errors.js";

const uuid = /^[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$/i;
const zero = "00000000-0000-0000-0000-000000000000";

let stamp = { ms: Number.NaN, text: "" }; // the last id's time, and its text up to the version

/** Returns a new UUIDv7. */
export function newId(): string {
  // This is much faster than getRandomValues, but a page from plain http lacks it.
  if (!crypto.randomUUID) return newIdFromBytes();
  if (stamp.ms !== Date.now()) {
    const ms = Date.now();
    const hex = ms.toString(16).padStart(12, "0");
    stamp = { ms, text: `${hex.slice(0, 8)}-${hex.slice(8)}-7` };
  }
  return stamp.text + crypto.randomUUID().slice(stamp.text.length);
}

function newIdFromBytes(): string {
  const bytes = crypto.getRandomValues(new Uint8Array(16));
  bytes.set(bigEndian(Date.now()).subarray(2));
  return format(bytes, 7);
}

/** Returns the id of the n-th event of a command, like Go's `firn.DeriveID`. */
export async function deriveId(command: string, n: number): Promise<string> {
  return format(await digest("SHA-256", await commandUuid(command), bigEndian(n)), 8);
}

/** Returns the UUIDv5 of a name in a namespace, like Go's `firn.NameID`. */
export async function nameId(namespace: string, name: string): Promise<string> {
  if (!uuid.test(namespace)) {
    throw new InvalidError(
      `the namespace ${JSON.stringify(namespace)} is not a UUID; pass a UUID, such as an event id`,
    );
  }
  return format(await digest("SHA-1", namespace, new TextEncoder().encode(name)), 5);
}

export async function commandUuid(command: string): Promise<string> {
  if (typeof command !== "string" || command === "" || command === zero) {
    const given = JSON.stringify(command);
    throw new InvalidError(`the command id is ${given}; pass a unique string for each command`);
  }
  return uuid.test(command) ? command.toLowerCase() : nameId(zero, command);
}

function bigEndian(n: number): Uint8Array {
  const view = new DataView(new ArrayBuffer(8));
  view.setBigUint64(0, BigInt(n));
  return new Uint8Array(view.buffer);
}

async function digest(algorithm: string, id: string, rest: Uint8Array): Promise<Uint8Array> {
  if (!crypto.subtle) {
    throw new UnsupportedError("command ids need crypto.subtle; serve this page over https");
  }
  const prefix = (id.match(/[0-9a-f]{2}/gi) ?? []).map((pair) => Number.parseInt(pair, 16));
  const bytes = new Uint8Array(prefix.length + rest.length);
  bytes.set(prefix);
  bytes.set(rest, prefix.length);
  return new Uint8Array(await crypto.subtle.digest(algorithm, bytes));
}

function format(bytes: Uint8Array, version: number): string {
  const hex = Array.from(bytes.subarray(0, 16), (byte, i) => {
    if (i === 6) return (byte & 0x0f) | (version << 4);
    return i === 8 ? (byte & 0x3f) | 0x80 : byte;
  }).map((byte) => byte.toString(16).padStart(2, "0"));
  return hex.join("").replace(/^(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-");
}
