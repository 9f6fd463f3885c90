// Conversions between the forms of a JSON number. None of them rounds.

import { Decimal } from "./json.js";

export type Numeric = number | bigint | Decimal;

const exponentMax = 4096; // 1e999999999 is short to write, and too long to expand
const fewDigits = /^[-\d.]{1,15}$/; // a number holds any 15 digits

export function isNumeric(value: unknown): value is Numeric {
  return typeof value === "bigint" || value instanceof Decimal || Number.isFinite(value);
}

/** Reports whether two numbers have one value, as 10.5 and 10.50 do. */
export function sameNumber(a: Numeric, b: Numeric): boolean {
  const [x, y] = [scientific(a), scientific(b)];
  return x.digits === y.digits && x.exponent === y.exponent;
}

/** Returns the `number` that prints as this value, if there is one. */
export function exactNumber(value: Numeric): number | undefined {
  if (typeof value === "number") return value;
  if (value instanceof Decimal && fewDigits.test(value.digits)) return Number(value.digits);
  const nearest = Number(value);
  return Number.isFinite(nearest) && sameNumber(nearest, value) ? nearest : undefined;
}

/** Returns the value if it is whole, like 5, 5.0 and 5e3. */
export function exactInteger(value: Numeric): bigint | undefined {
  if (typeof value === "bigint") return value;
  const { digits, exponent } = scientific(value);
  if (exponent < 0 || exponent > exponentMax) return undefined;
  return BigInt(digits) * 10n ** BigInt(exponent);
}

/** The value is digits × 10^exponent. Except for 0, the digits neither begin nor end with a zero. */
function scientific(value: Numeric): { digits: string; exponent: number } {
  const [mantissa = "", power = "0"] = String(value).split(/e/i);
  const [whole = "", fraction = ""] = mantissa.split(".");
  const digits = (whole + fraction).replace(/^(-?)0+/, "$1");
  let end = digits.length;
  while (digits[end - 1] === "0") end--;
  if (digits === "" || digits === "-") return { digits: "0", exponent: 0 };
  const exponent = Number(power) - fraction.length + (digits.length - end);
  return { digits: digits.slice(0, end), exponent };
}
