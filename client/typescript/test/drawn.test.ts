// A generated module reads every value that its schema accepts, and appends it again without loss.
// The values are drawn from the schemas of client/scenarios/drawn, or of the directory
// FIRN_DRAWN_DIR. FIRN_DRAWN_COUNT says how many for each schema, and FIRN_DRAWN_SEED chooses others.

import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { join, resolve } from "node:path";
import { after, test } from "node:test";
import { pathToFileURL } from "node:url";
import { startFirn } from "@firndb/client/testing";
import { generateSync, type JsonSchema } from "json-schema-faker";
import { all, inCheckout } from "./helpers.js";

const definitions = process.env.FIRN_DRAWN_DIR || inCheckout("client/scenarios/drawn");
const count = Number(process.env.FIRN_DRAWN_COUNT || 30);
const seed = Number(process.env.FIRN_DRAWN_SEED || 1);

type Fields = Record<string, unknown>;

/** A number as it is stored. The client's own parser is under test. */
class Digits {
  constructor(readonly text: string) {}

  toJSON(): string {
    return `the number ${this.text}`;
  }

  /** The same text for all spellings of a value. */
  get exact(): string {
    const [mantissa = "", exponent = "0"] = this.text.split(/e/i);
    const [whole = "", fraction = ""] = mantissa.split(".");
    const digits = String(BigInt(whole + fraction));
    const trimmed = digits.replace(/0+$/, "");
    const power = Number(exponent) - fraction.length + digits.length - trimmed.length;
    return trimmed ? `${trimmed}e${power}` : "0";
  }
}

function isObject(value: unknown): value is Fields {
  return Object.getPrototypeOf(value ?? 0) === Object.prototype;
}

const entries = (value: unknown) => (isObject(value) ? Object.entries(value) : []);
const list = (value: unknown): unknown[] => (Array.isArray(value) ? value : []);

function target(root: unknown, ref: string): unknown {
  const steps = decodeURIComponent(ref).split("/").slice(1);
  const unescaped = steps.map((step) => step.replaceAll("~1", "/").replaceAll("~0", "~"));
  return unescaped.reduce((found, step) => (found as Fields)[step], root);
}

function dependencies(schema: Fields): [string, unknown][] {
  return [schema.dependentRequired, schema.dependentSchemas, schema.dependencies].flatMap(entries);
}

/** Returns the schemas, with all their subschemas that are about the same value. */
function applying(root: unknown, schemas: unknown[]): Fields[] {
  const found = new Set(schemas);
  for (const schema of found) {
    if (!isObject(schema)) continue;
    const more = [schema.if, schema.then, schema.else, schema.not];
    more.push(...[schema.allOf, schema.anyOf, schema.oneOf].flatMap(list));
    more.push(...dependencies(schema).map(([, needs]) => needs));
    if (typeof schema.$ref === "string") more.push(target(root, schema.$ref));
    for (const sub of more) found.add(sub);
  }
  return [...found].filter(isObject);
}

function named(schema: Fields): unknown[] {
  return [
    ...entries(schema.properties).map(([name]) => name),
    ...list(schema.required),
    ...dependencies(schema).flatMap(([name, needs]) => [name, ...list(needs)]),
  ];
}

const ofOthers = (schema: Fields) => schema.additionalProperties ?? schema.unevaluatedProperties;

function ofField(schema: Fields, name: string): unknown[] {
  const found = [
    ...entries(schema.properties).filter(([listed]) => listed === name),
    ...entries(schema.patternProperties).filter(([pattern]) => new RegExp(pattern).test(name)),
  ];
  return found.length > 0 ? found.map(([, sub]) => sub) : [ofOthers(schema)];
}

function ofItem(schema: Fields, index: number): unknown {
  if (Array.isArray(schema.items)) return schema.items[index] ?? schema.additionalItems;
  return list(schema.prefixItems)[index] ?? schema.items;
}

function sameScalar(was: unknown, is: unknown, formats: unknown[]): boolean {
  if (was instanceof Digits && is instanceof Digits) {
    const isDouble = formats.includes("double") || formats.includes("float");
    const double = Number(was.text);
    if (isDouble && Number.isFinite(double)) return Object.is(double, Number(is.text));
    return was.exact === is.exact;
  }
  return was === is;
}

function* differences(
  root: unknown,
  schemas: unknown[],
  was: unknown,
  is: unknown,
  path = "",
): Generator<string> {
  const here = applying(root, schemas);
  if (isObject(was) && isObject(is)) {
    const names = here.flatMap(named);
    const isOpen = here.some((schema) => ofOthers(schema) || schema.patternProperties);
    for (const name of Object.keys(is)) {
      if (!Object.hasOwn(was, name)) yield `${path}/${name} was added`;
    }
    for (const [name, value] of Object.entries(was)) {
      if (Object.hasOwn(is, name)) {
        const subschemas = here.flatMap((schema) => ofField(schema, name));
        yield* differences(root, subschemas, value, is[name], `${path}/${name}`);
      } else if (isOpen || names.length === 0 || names.includes(name)) {
        yield `${path}/${name} was lost`;
      }
    }
  } else if (Array.isArray(was) && Array.isArray(is) && was.length === is.length) {
    for (const [i, item] of was.entries()) {
      const subschemas = here.map((schema) => ofItem(schema, i));
      yield* differences(root, subschemas, item, is[i], `${path}/${i}`);
    }
  } else {
    const formats = here.map((schema) => schema.format);
    if (!sameScalar(was, is, formats)) yield `${path || "the data"} became ${JSON.stringify(is)}`;
  }
}

/** It yields more than are needed, because the generator gets some keywords wrong. */
function* draw(schema: JsonSchema): Generator<string> {
  for (let i = 0; i < count * 5; i++) {
    yield JSON.stringify(generateSync(schema, { seed: seed * 100_000 + i }));
  }
}

function picked(type: string): string[] {
  const path = join(definitions, "picked.txt");
  const lines = existsSync(path) ? readFileSync(path, "utf8").split("\n") : [];
  const own = lines.filter((line) => line.startsWith(`${type} `));
  return own.map((line) => line.slice(type.length + 1));
}

function run(...args: string[]): void {
  execFileSync(process.env.FIRN_BIN ?? "firn", args, { stdio: ["ignore", "ignore", "pipe"] });
}

// The module must be below this directory, to find the client.
const directory = mkdtempSync(resolve("drawn-"));
after(() => rmSync(directory, { recursive: true }));
const module = join(directory, "firn.gen.ts");
run("types", definitions, "--out", module);
const { events } = await import(pathToFileURL(module).href);

const { firn, addresses, addr, stop } = await startFirn({ events });
after(stop);
run("apply", definitions, `--addr=${addr}`, "--yes");

let streams = 0;

/** Each value gets a stream of its own, because a read ends at the first event that fails. */
async function accepted(type: string, texts: Iterable<string>, limit = Infinity) {
  const stored: { stream: string; text: string }[] = [];
  for (const text of texts) {
    const stream = `drawn-${streams++}`;
    const url = `${addresses[0]}/streams/${stream}?${new URLSearchParams({ type })}`;
    const headers = { "Content-Type": "application/json" };
    const response = await fetch(url, { method: "POST", headers, body: text });
    const answer = await response.text();
    assert.ok([201, 400].includes(response.status), answer);
    if (response.ok) stored.push({ stream, text });
    if (stored.length === limit) break;
  }
  return stored;
}

async function raw(stream: string): Promise<unknown> {
  const response = await fetch(`${addresses[0]}/v1/events?stream=${stream}`);
  const page = JSON.parse(await response.text(), (_, value, context?: { source: string }) =>
    typeof value === "number" ? new Digits(String(context?.source)) : value,
  );
  assert.equal(page.events.length, 1);
  return page.events[0].data;
}

async function failures(schema: JsonSchema, stream: string): Promise<string[]> {
  const copy = `copy-${stream}`;
  let step = "the read";
  try {
    const read = await all(firn.read({ stream }));
    step = "the append";
    const again = read.map(({ type, data }) => ({ type, data }));
    await firn.append(copy, again);
  } catch (error) {
    return [`${step} threw ${error}`];
  }
  return [...differences(schema, [schema], await raw(stream), await raw(copy))];
}

const listed = await (await fetch(`${addresses[0]}/v1/definitions/schemas`)).json();
assert.notEqual(listed.definitions.length, 0);

for (const { source } of listed.definitions) {
  const { type, schema } = JSON.parse(source);
  test(`values of ${type} are read and appended without loss`, async () => {
    const drawn = await accepted(type, draw(schema), count);
    const stored = [...drawn, ...(await accepted(type, picked(type)))];
    const report: string[] = [];
    for (const { stream, text } of stored) {
      const found = await failures(schema, stream);
      if (found.length > 0) report.push(`${type} ${text.slice(0, 300)}\n    ${found.join("; ")}`);
    }
    if (drawn.length < count / 3 || stored.length === 0) {
      report.push(`${type}: the store accepts only ${drawn.length} of the drawn values`);
    }
    assert.ok(report.length === 0, [`with the seed ${seed}:`, ...report].join("\n"));
  });
}
