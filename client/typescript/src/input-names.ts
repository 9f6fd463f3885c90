// Adds the names of classes to the JSON of a command's input.
// docs/internals/decisions/command-ids.md has the rule.

import { InvalidError } from "./errors.js";
import { Decimal, isObject, type Json } from "./json.js";

const minifiedLengthMax = 2;
const sourcesMax = 1000;
/** The source of the first class with each name. */
const sources = new Map<string, string>();

export function withNames(input: unknown, json: Json, isPart = false): Json {
  if (typeof input !== "object" || input === null || input instanceof Decimal) return json;
  if (isPart && typeof json === "string") return json; // such as another library's time or decimal
  const part = (key: string | number, item: Json) => withNames(Reflect.get(input, key), item, true);
  let value = json;
  if (!("toJSON" in input)) {
    if (Array.isArray(json)) value = json.map((item, i) => part(i, item));
    else if (isObject(json)) {
      value = Object.fromEntries(Object.entries(json).map(([key, item]) => [key, part(key, item)]));
    }
  }
  const name = nameOf(Object.getPrototypeOf(input)?.constructor);
  return name === undefined ? value : { [name]: value };
}

/** A subclass does not inherit `inputName`, because it is another command. */
function nameOf(type: unknown): string | undefined {
  if (typeof type !== "function" || type === Object || type === Array) return undefined;
  if (Object.hasOwn(type, "inputName")) return String(Reflect.get(type, "inputName"));
  const { name } = type;
  const source = String(type);
  if (/\{\s*\[native code\]\s*\}$/.test(source)) return undefined;
  if (!sources.has(name) && sources.size < sourcesMax) sources.set(name, source);
  const isShared = (sources.get(name) ?? source) !== source;
  if (isShared || name.length <= minifiedLengthMax) {
    const problem = isShared ? "another class has too" : "seems to be minified";
    const message = `commandInput has a class with the name ${JSON.stringify(name)}, which ${problem}, so a retry cannot be told from another command; add static inputName = "…" to the class`;
    throw new InvalidError(message);
  }
  return name;
}
