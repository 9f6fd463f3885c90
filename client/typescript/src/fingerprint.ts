// Fingerprints of what a command loads and was given. docs/internals/decisions/command-ids.md
// defines them. They are keyed by the command id, which no node sees.

import { InvalidError } from "./errors.js";
import { commandUuid, nameId } from "./ids.js";
import { withNames } from "./input-names.js";
import { isObject, type Json, parseJson, stringify } from "./json.js";
import type { Query, Scope } from "./types.js";

export function targetFingerprint(
  command: string,
  { stream = "", category = "", prefix = "", query = [] }: Scope & { query?: Query },
): Promise<string> {
  const names = (all: readonly string[] = []) => set(all.map(quoted));
  const items = query.some((item) => item.all) ? [] : query;
  const match = set(items.map(({ types, tags }) => `[${names(types)},${names(tags)}]`));
  return nameId(command, `target[${[stream, category, prefix].map(quoted)},${match}]`);
}

/** The fingerprints of an input. Without classes in it, the first three are equal. */
export interface InputForms {
  /** The one that is stored. With names, it has a half of each of the next two, and version 8. */
  fingerprint: string;
  named: string;
  unnamed: string;
  /** Matches a stored input that has the same values, and any names. */
  anyClass: string;
}

export async function inputForms(commandId: string, input: unknown): Promise<InputForms> {
  const value = (parseJson(stringify([input], { allowsBytes: true })) as Json[])[0] ?? null;
  if (value === null || hidesFields(input, value)) {
    throw new InvalidError(
      "commandInput or an object in it has getters, private fields or other content that its JSON lacks, so it cannot be compared; pass a plain object, or add toJSON",
    );
  }
  const [withClasses, plain] = [canonical(withNames(input, value)), canonical(value)];
  const command = await commandUuid(commandId);
  const unnamed = await nameId(command, `input${plain}`);
  const named = withClasses === plain ? unnamed : await nameId(command, `input${withClasses}`);
  const firstHalf = `${unnamed.slice(0, 14)}8${unnamed.slice(15, 18)}`;
  const fingerprint = named === unnamed ? named : firstHalf + named.slice(18);
  return { fingerprint, named, unnamed, anyClass: `${firstHalf}-0000-000000000000` };
}

function hidesFields(input: unknown, value: Json): boolean {
  if (typeof input !== "object" || input === null || "toJSON" in input) return false;
  if (!isObject(value) && !Array.isArray(value)) return false;
  if (!ArrayBuffer.isView(input) && hasPrivateState(Object.getPrototypeOf(input))) return true;
  const fields = Object.entries(value);
  if (fields.length > 0) {
    return fields.some(([key, item]) => hidesFields(Reflect.get(input, key), item));
  }
  return ![Object.prototype, Array.prototype, null].includes(Object.getPrototypeOf(input));
}

/** Only the source of a class shows its private fields. Once compiled away, only their getters do. */
function hasPrivateState(prototype: object | null): boolean {
  const parent = prototype && Object.getPrototypeOf(prototype);
  if (!prototype || !parent) return false;
  const hasGetter = Object.values(Object.getOwnPropertyDescriptors(prototype)).some((p) => p.get);
  const usesField = /this\.#[\w$]+(?![\w$(])/.test(String(prototype.constructor));
  return hasGetter || usesField || hasPrivateState(parent);
}

function set(texts: string[]): string {
  return `[${[...new Set(texts)].sort()}]`;
}

/** Uses hexadecimal, because languages escape and sort other characters differently. */
function quoted(text: string): string {
  const bytes = new TextEncoder().encode(text);
  return `"${Array.from(bytes, (byte) => byte.toString(16).padStart(2, "0")).join("")}"`;
}

const utcTime = /^(\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d)\.(\d*?)0*Z$/;

export function canonical(value: Json): string {
  if (value === null || typeof value === "boolean") return String(value);
  if (typeof value === "string") {
    return quoted(value.replace(utcTime, (_, time, part) => `${time}${part && "."}${part}Z`));
  }
  if (Array.isArray(value)) return `[${value.map(canonical)}]`;
  if (!isObject(value)) return canonicalNumber(String(value));
  const fields = Object.entries(value).map(([key, item]) => `${quoted(key)}:${canonical(item)}`);
  return `{${fields.sort()}}`;
}

function canonicalNumber(text: string): string {
  const [mantissa = "", power = "0"] = text.toLowerCase().split("e");
  const [whole = "", fraction = ""] = mantissa.replace("-", "").split(".");
  const digits = (whole + fraction).replace(/^0+/, "");
  let length = digits.length;
  while (digits[length - 1] === "0") length--;
  if (length === 0) return "0";
  const exponent = BigInt(power) + BigInt(digits.length - length - fraction.length);
  return `${mantissa.startsWith("-") ? "-" : ""}${digits.slice(0, length)}e${exponent}`;
}
