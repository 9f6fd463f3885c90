import type { Wire } from "./wire.js";

const plain = /^[\w.*-]*$/;

/** Returns the values of each parameter that has any. */
export function paramLists(params: Wire): Record<string, string[]> {
  const lists: Record<string, string[]> = {};
  for (const [name, values] of Object.entries(params)) {
    const given = [values].flat().filter(isGiven);
    if (given.length > 0) lists[name] = given.map(String);
  }
  return lists;
}

/** Adds parameters to a query. A list repeats its parameter. */
export function queryString(params: Wire | undefined, query = ""): string {
  let text = query;
  for (const name of Object.keys(params ?? {})) {
    const values = params?.[name];
    if (!isGiven(values)) continue;
    for (const value of Array.isArray(values) ? values.filter(isGiven) : [values]) {
      text += `${text && "&"}${pair(name, String(value))}`;
    }
  }
  return text;
}

function pair(name: string, value: string): string {
  return plain.test(value) ? `${name}=${value}` : new URLSearchParams([[name, value]]).toString();
}

function isGiven(value: unknown): boolean {
  return value !== undefined && value !== false;
}
