// Draws the lag that groups have had while this tab has shown them.

import { all, onUpdate, setText } from "./dom.js";

/** @typedef {[millis: number, value: number]} Sample */

const longestMillis = 15 * 60_000;

const compact = new Intl.NumberFormat("en", { notation: "compact", maximumFractionDigits: 1 });

/**
 * Adds a value to a series, and returns the series.
 * @param {string} name
 * @param {number} value
 * @returns {Sample[]}
 */
function record(name, value) {
  const key = `${new URL(".", location.href).pathname} ${name}`;
  /** @type {Sample[]} */
  const stored = JSON.parse(sessionStorage.getItem(key) ?? "[]");
  const now = Date.now();
  const samples = stored.filter(([millis]) => millis < now && now - millis < longestMillis);
  samples.push([now, value]);
  try {
    sessionStorage.setItem(key, JSON.stringify(samples));
  } catch {
    sessionStorage.clear(); // it is full: the charts start again
  }
  return samples;
}

/**
 * @param {HTMLElement} chart
 * @param {Sample[]} samples at least one
 */
function draw(chart, samples) {
  const [now] = samples[samples.length - 1];
  const covered = now - samples[0][0];
  const peak = Math.max(...samples.map(([, value]) => value));
  const points = samples.map(([millis, value]) => [
    100 - (100 * (now - millis)) / (covered || 1),
    100 - (95 * value) / (peak || 1),
  ]);
  const line = [[0, points[0][1]], ...points].join(" "); // a single sample is a level line
  chart.querySelector("polyline")?.setAttribute("points", line);
  chart.querySelector("polygon")?.setAttribute("points", `0,100 ${line} 100,100`);
  const seconds = Math.max(1, Math.round(covered / 1000));
  const period = seconds < 120 ? `${seconds} s` : `${Math.round(seconds / 60)} min`;
  setText("[data-caption]", `Peak ${compact.format(peak)} in the last ${period}`, chart);
}

onUpdate(() => {
  for (const chart of all("[data-chart]")) {
    draw(chart, record(chart.dataset.chart ?? "", Number(chart.dataset.value)));
  }
});
