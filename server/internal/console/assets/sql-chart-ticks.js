// Round values for the labels of an axis.

/** @typedef {{at: number, label: string}} Tick */

/**
 * Returns ticks at multiples of 1, 2 or 5, from at most low to at least high.
 * @param {number} low
 * @param {number} high greater than low
 * @param {number} wanted about how many
 * @param {boolean} whole the values are whole numbers, so no tick lies between two
 * @returns {Tick[]}
 */
export function numberTicks(low, high, wanted, whole) {
  const size = Math.max(-low, high);
  const rough = Math.max(high / wanted - low / wanted, whole ? 1 : 1e-300, size * 1e-14);
  const power = 10 ** Math.floor(Math.log10(rough));
  const factor = [1, 2, 5].find((factor) => factor * power >= rough) ?? 10;
  const step = Math.min(factor * power, 1e308);
  const first = Math.floor(low / step);
  const isExtreme = size >= 1e15 || size < 1e-4;
  const isCompact = size >= 1e5 && step >= size / 100;
  const format = new Intl.NumberFormat("en", {
    notation: isExtreme ? "scientific" : isCompact ? "compact" : "standard",
    maximumSignificantDigits: 15,
    useGrouping: size >= 10_000, // a year has no comma
  });
  return Array.from({ length: Math.ceil(high / step) - first + 1 }, (_, i) => {
    const round = (first + i) * step;
    const at = Number.isFinite(round) ? round : Math.max(low, Math.min(round, high));
    return { at, label: format.format(at) };
  });
}

const [second, minute, hour, day] = [1000, 60_000, 3_600_000, 86_400_000];
const month = 30.4 * day;

const clockSteps = [
  ...[1, 10, 100, 500],
  ...[1, 5, 15, 30].map((n) => n * second),
  ...[1, 5, 15, 30].map((n) => n * minute),
  ...[1, 3, 6, 12].map((n) => n * hour),
  ...[1, 2, 7, 14].map((n) => n * day),
];
const monthSteps = [1, 2, 3, 6, 12, 24, 60, 120, 240, 600, 1200, 6000, 24_000];

/**
 * Returns ticks at round times in UTC, between two Unix times in milliseconds.
 * @param {number} low
 * @param {number} high
 * @param {number} wanted at most about so many
 * @param {number} finest no step is shorter than the distance between two values
 * @returns {Tick[]}
 */
export function timeTicks(low, high, wanted, finest) {
  const rough = Math.max((high - low) / wanted, Math.min(finest, month, (high - low) / 2));
  const step = clockSteps.find((step) => step >= rough);
  if (!step) return monthTicks(low, high, monthSteps.find((n) => n * month >= rough) ?? 60_000);
  const ticks = [];
  for (let at = Math.ceil(low / step) * step; at <= high; at += step) {
    const [date, clock] = new Date(at).toISOString().split("T");
    const clockLength = step < second ? 12 : step < minute ? 8 : 5;
    ticks.push({ at, label: at % day === 0 ? date : clock.slice(0, clockLength) });
  }
  return ticks;
}

/**
 * @param {number} low
 * @param {number} high
 * @param {number} step in months
 * @returns {Tick[]}
 */
function monthTicks(low, high, step) {
  const start = new Date(low);
  const months = start.getUTCFullYear() * 12 + start.getUTCMonth();
  const ticks = [];
  for (let n = Math.floor(months / step) * step; ; n += step) {
    const at = new Date(0).setUTCFullYear(0, n);
    if (at > high) return ticks;
    if (at >= low)
      ticks.push({ at, label: new Date(at).toISOString().slice(0, step < 12 ? 7 : 4) });
  }
}
