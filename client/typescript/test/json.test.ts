import assert from "node:assert/strict";
import { test } from "node:test";
import { Decimal, newId, parseJson, stringifyJson } from "@firndb/client";

const seed = 102;

/** Makes documents with the value that each must have. */
function documents() {
  let state = seed;
  const below = (n: number) => {
    state = (Math.imul(state, 1664525) + 1013904223) >>> 0;
    return Math.floor((state / 2 ** 32) * n);
  };
  const pick = (...choices: string[]) => choices[below(choices.length)] as string;
  const times = <T>(most: number, make: (i: number) => T) =>
    Array.from({ length: below(most + 1) }, (_, i) => make(i));
  const digits = (most: number) => times(most, () => pick("0", "0", String(below(10)))).join("");
  const space = () => pick("", "", "", " ", "\n\t");

  function number(): string {
    const whole = pick("0", `${1 + below(9)}${digits(below(24))}`);
    const fraction = pick("", `.${pick("", "00000")}${digits(below(18))}${below(10)}`);
    const exponent = pick("", "", "", `${pick("e", "E")}${pick("", "+", "-")}${below(30)}`);
    return pick("", "-") + whole + fraction + exponent;
  }

  function next(depth: number): [text: string, value: unknown] {
    const kind = below(depth > 3 ? 3 : 5);
    if (kind === 0) {
      const value = times(6, () => pick('"', "\\", ",", ":", "]", "ü", number())).join("");
      return [JSON.stringify(value), value];
    }
    if (kind < 3) {
      const text = number();
      const isInteger = /^-?[1-9]\d*$/.test(text);
      if (isInteger) return [text, Number.isSafeInteger(+text) ? +text : BigInt(text)];
      return [text, String(+text) === text ? +text : new Decimal(text)];
    }
    const items = times(4, () => ({
      key: pick("a", "b", "1.0", "__proto__"),
      item: next(depth + 1),
    }));
    const texts = items.map(({ key, item }) => {
      return `${kind === 3 ? "" : `"${key}":`}${space()}${item[0]}${space()}`;
    });
    if (kind === 3) return [`[${texts}]`, items.map(({ item }) => item[1])];
    return [`{${texts}}`, Object.fromEntries(items.map(({ key, item }) => [key, item[1]]))];
  }
  return () => next(0);
}

test(`random documents keep their numbers (seed ${seed})`, () => {
  const next = documents();
  for (let i = 0; i < 3000; i++) {
    const [text, value] = next();
    assert.deepEqual(parseJson(text), value, text);
    assert.deepEqual(parseJson(stringifyJson(value)), value, text);
  }
});

test("a malformed number is refused", () => {
  for (const text of ["01.10", "--1.0", "1.0.0", "1e", "1-2", ".10", "+1.0", "-", "1.0 1.0"]) {
    assert.throws(() => parseJson(`[${text}]`), text);
  }
});

test("an id is a UUIDv7 of its time", (t) => {
  t.mock.method(Date, "now", () => 0x0123456789ab);
  assert.match(newId(), /^01234567-89ab-7[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}$/);
  assert.notEqual(newId(), newId());
});
