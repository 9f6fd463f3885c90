const shortest = 4; // of the longer name, so that x and y differ

/**
 * Reports whether names differ only in case, in punctuation, and by one typing error.
 * client/scenarios/vectors/fields.json has examples.
 */
export function areAlike(x: string, y: string): boolean {
  const [a, b] = [lettersOf(x), lettersOf(y)];
  const isLong = Math.max(a.length, b.length) >= shortest;
  while (a.length > 0 && a[0] === b[0]) for (const name of [a, b]) name.shift();
  while (a.length > 0 && a.at(-1) === b.at(-1)) for (const name of [a, b]) name.pop();
  const longer = Math.max(a.length, b.length);
  if (longer === 0) return true;
  const isSwap = longer === 2 && a[0] === b[1] && a[1] === b[0];
  return isLong && (longer === 1 || isSwap) && !/\d/.test([...a, ...b].join(""));
}

function lettersOf(name: string): string[] {
  return name.toLowerCase().match(/[\p{L}\p{N}]/gu) ?? [];
}
