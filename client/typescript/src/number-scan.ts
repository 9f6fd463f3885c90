// Finds the numbers in JSON text that `JSON.parse` may change. This runs over every byte that the
// client reads, and a regular expression took twice as long.

const [quote, plus, minus, point, zero, nine, backslash, lowerE, upperE] = [
  0x22, 0x2b, 0x2d, 0x2e, 0x30, 0x39, 0x5c, 0x65, 0x45,
];
const digitsMax = 15; // a number holds any 15 digits

/** Returns the start and the end of each such number, one after the other. Others are below 1e15. */
export function findFragileNumbers(text: string): number[] {
  const bounds: number[] = [];
  for (let at = 0; at < text.length;) {
    const char = text.charCodeAt(at);
    if (char === quote) {
      at = endOfString(text, at);
    } else if (char === minus || (char >= zero && char <= nine)) {
      const start = at;
      let hasPoint = false;
      let hasExponent = false;
      for (at++; at < text.length; at++) {
        const next = text.charCodeAt(at);
        if (next >= zero && next <= nine) continue;
        if (next === point) hasPoint = true;
        else if (isOfExponent(next)) hasExponent = true;
        else break;
      }
      const isLong = hasExponent || at - start > digitsMax;
      if (isLong || losesZeros(text, start, at, hasPoint)) bounds.push(start, at);
    } else {
      at++;
    }
  }
  return bounds;
}

function isOfExponent(char: number): boolean {
  return char === lowerE || char === upperE || char === plus || char === minus;
}

/** JavaScript prints 1.50 as 1.5, 0.0000001 as 1e-7, and -0 as 0. */
function losesZeros(text: string, start: number, end: number, hasPoint: boolean): boolean {
  const first = text.charCodeAt(start) === minus ? start + 1 : start;
  if (!hasPoint) return first > start && text.charCodeAt(first) === zero;
  if (text.charCodeAt(end - 1) === zero) return true;
  return end - first > 8 && text.startsWith("0.000000", first);
}

function endOfString(text: string, start: number): number {
  for (let at = text.indexOf('"', start + 1); at >= 0; at = text.indexOf('"', at + 1)) {
    let before = at - 1;
    while (text.charCodeAt(before) === backslash) before--;
    if ((at - before) % 2 === 1) return at + 1;
  }
  return text.length;
}
