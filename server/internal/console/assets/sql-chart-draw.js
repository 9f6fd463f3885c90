// Draws a chart as SVG. The y axis always includes zero. NULL has no bar, and interrupts its
// line. A line continues across a slot in which only other series have a row.

import { numberTicks, timeTicks } from "./sql-chart-ticks.js";

/**
 * As resultChart in sql_chart.go.
 * @typedef {object} Chart
 * @property {{kind: string, x: string, y: string, by: string}} choice
 * @property {string[] | null} columns
 * @property {string[] | null} numbers
 * @property {string} scale
 * @property {string[]} series
 * @property {{at: number, label: string, values: string[]}[]} slots
 * @property {boolean} joined
 */

/**
 * @typedef {object} Drawing
 * @property {number[]} places the x of each slot
 * @property {number} band the width of a slot, if they are categories
 * @property {(left: number, top: number) => number} nearest returns the slot at a point
 * @property {(slot?: number) => void} point highlights one slot, or none
 */

/** @typedef {{x: [number, number], y: [number, number]}} Extent */
/** @typedef {import("./sql-chart-ticks.js").Tick} Tick */
/** @typedef {(value: number) => number} Scale */

const characterWidth = 7;
const margin = { top: 30, right: 12, bottom: 44 };
const slantedWidthMax = 84;
const dotsMax = 60;

/**
 * @param {string} text a value of a slot
 * @returns {number} NaN if it cannot be drawn
 */
function height(text) {
  return text && Number.isFinite(Number(text)) ? Number(text) : Number.NaN;
}

/**
 * Returns the ranges that the axes need.
 * @param {Chart} chart
 * @param {Extent} [atLeast]
 * @returns {Extent}
 */
export function extentOf({ slots }, atLeast) {
  const xs = [...slots.map((slot) => slot.at), ...(atLeast?.x ?? [])];
  const heights = slots.flatMap((slot) => slot.values.map(height)).filter(Number.isFinite);
  const ys = [0, ...heights, ...(atLeast?.y ?? [])];
  return { x: [Math.min(...xs), Math.max(...xs)], y: [Math.min(...ys), Math.max(...ys)] };
}

/**
 * @param {Element} parent
 * @param {string} name
 * @param {Record<string, string | number>} attributes
 * @param {string} [text]
 */
function add(parent, name, attributes, text = "") {
  const element = document.createElementNS("http://www.w3.org/2000/svg", name);
  for (const [key, value] of Object.entries(attributes)) element.setAttribute(key, String(value));
  element.textContent = text;
  return parent.appendChild(element);
}

/**
 * @param {string} text
 * @param {number} width
 */
function shorten(text, width) {
  const characters = [...text];
  const fit = Math.max(2, Math.floor(width / characterWidth));
  return characters.length > fit ? `${characters.slice(0, fit - 1).join("")}…` : text;
}

/** @param {{label: string}[]} labelled */
function widest(labelled) {
  return characterWidth * Math.max(0, ...labelled.map(({ label }) => label.length));
}

/**
 * @param {[number, number]} values
 * @param {[number, number]} pixels
 * @returns {Scale}
 */
function linear([low, high], [from, to]) {
  const half = high / 2 - low / 2; // the whole distance can overflow
  return (value) => from + (to - from) * (half > 0 ? (value / 2 - low / 2) / half : 0.5);
}

/**
 * Returns where each slot is, the width of one if they are categories, and the labels.
 * @param {Chart} chart
 * @param {[number, number]} range
 * @param {number} left
 * @param {number} right
 * @returns {{x: Scale, band: number, ticks: Tick[], slanted?: boolean}}
 */
function xAxis({ scale, slots }, [low, high], left, right) {
  if (scale === "category") {
    const band = (right - left) / slots.length;
    const x = (/** @type {number} */ at) => left + (at + 0.5) * band;
    // Labels that do not fit are slanted, and left out only if there is no room for that either.
    const slanted = widest(slots) > band - 6 && band < 120;
    const every = slanted && band < 16 ? Math.ceil(32 / band) : 1;
    const ticks = slots
      .filter((_, i) => i % every === 0)
      .map(({ at, label }) => {
        const room = slanted ? Math.min(slantedWidthMax, 1.4 * x(at)) : band - 6;
        return { at, label: shorten(label, room) };
      });
    return { x, band, ticks, slanted };
  }
  const x = linear([low, high], [left + 12, right - 12]);
  const wanted = Math.max(2, (right - left) / 110);
  const gaps = slots.slice(1).map((slot, i) => slot.at - slots[i].at || Number.POSITIVE_INFINITY);
  const whole = slots.every(({ at }) => Number.isInteger(at));
  let ticks = [];
  if (low === high) ticks = [slots[0]];
  else if (scale === "time") ticks = timeTicks(low, high, wanted, Math.min(...gaps));
  else ticks = numberTicks(low, high, wanted, whole).filter(({ at }) => low <= at && at <= high);
  return { x, band: 0, ticks: ticks.length > 0 ? ticks : [slots[0]] };
}

/**
 * @param {Element} group
 * @param {Chart} chart
 * @param {number} series
 * @param {{x: Scale, y: Scale, band: number}} axes
 */
function drawBars(group, chart, series, { x, y, band }) {
  const count = chart.series.length;
  const width = Math.min((0.75 * band) / count, 72);
  for (const { at, values } of chart.slots) {
    const value = height(values[series]);
    if (Number.isNaN(value)) continue;
    add(group, "rect", {
      class: "bar",
      x: x(at) + (series - count / 2) * width,
      y: Math.min(y(0), y(value)),
      width: count > 1 && width > 4 ? width - 1 : width,
      height: Math.max(1, Math.abs(y(value) - y(0))), // zero shows, and so differs from NULL
      rx: Math.min(2, width / 4),
    });
  }
}

/**
 * @param {Element} group
 * @param {Chart} chart
 * @param {number} series
 * @param {{x: Scale, y: Scale}} axes
 */
function drawLine(group, { slots, joined }, series, { x, y }) {
  const rows = [...slots.keys()].filter((slot) => slots[slot].values[series]);
  const heights = rows.map((slot) => height(slots[slot].values[series]));
  const curve = add(group, "path", { class: "curve" });
  let path = "";
  for (const [i, value] of heights.entries()) {
    if (Number.isNaN(value)) continue;
    const [cx, cy] = [x(slots[rows[i]].at), y(value)];
    const [hasBefore, hasAfter] = [i - 1, i + 1].map((n) => joined && Number.isFinite(heights[n]));
    path += `${hasBefore ? "L" : "M"}${cx},${cy}`;
    const isImplied = (hasBefore || hasAfter) && slots.length > dotsMax;
    add(group, "circle", {
      class: isImplied ? "marker joined-up" : "marker",
      cx,
      cy,
      r: 3,
      "data-slot": rows[i],
    });
  }
  curve.setAttribute("d", path);
}

/**
 * Labels the x axis. A label that would touch the one before it is left out.
 * @param {Element} svg
 * @param {Tick[]} ticks
 * @param {{x: Scale, y: number, width: number, slanted?: boolean}} axis
 */
function drawLabels(svg, ticks, { x, y, width, slanted }) {
  let free = 0;
  for (const tick of ticks) {
    const [at, half] = [x(tick.at), widest([tick]) / 2];
    const middle = Math.max(half, Math.min(at, width - half));
    if (!slanted && middle - half < free) continue;
    free = middle + half + 4;
    add(svg, "line", { class: "rule zero", x1: at, x2: at, y1: y, y2: y + 4 });
    const place = slanted
      ? { transform: `translate(${at + 4} ${y + 14}) rotate(-45)` }
      : { transform: `translate(${middle} ${y + 19})` };
    add(svg, "text", { ...place, "text-anchor": slanted ? "end" : "middle" }, tick.label);
  }
}

/**
 * Replaces the content of an element with a chart.
 * @param {HTMLElement} canvas
 * @param {Chart} chart with at least one slot
 * @param {Extent} extent
 * @param {string[]} colours of the series
 * @returns {Drawing}
 */
export function draw(canvas, chart, extent, colours) {
  const { clientWidth: width, clientHeight: fullHeight } = canvas;
  canvas.replaceChildren();
  const svg = add(canvas, "svg", { width, height: fullHeight, "aria-hidden": "true" });

  const whole = chart.slots.every(({ values }) => !values.some((text) => height(text) % 1));
  const [low, high] = extent.y;
  const yTicks = numberTicks(low, low === high ? 1 : high, 6, whole);
  const [left, right] = [widest(yTicks) + 12, width - margin.right];
  const { x, band, ticks, slanted } = xAxis(chart, extent.x, left, right);
  const bottom = fullHeight - margin.bottom - (slanted ? 0.6 * widest(ticks) : 0);
  const y = linear([yTicks[0].at, yTicks[yTicks.length - 1].at], [bottom, margin.top]);
  for (const { at, label } of yTicks) {
    const rule = at === 0 ? "rule zero" : "rule";
    add(svg, "line", { class: rule, x1: left, x2: right, y1: y(at), y2: y(at) });
    add(svg, "text", { x: left - 8, y: y(at) + 4, "text-anchor": "end" }, label);
  }

  drawLabels(svg, ticks, { x, y: bottom, width, slanted });

  add(svg, "text", { class: "title", x: 0, y: 12 }, shorten(chart.choice.y, width));
  const below = {
    class: "title",
    x: (left + right) / 2,
    y: fullHeight - 5,
    "text-anchor": "middle",
  };
  add(svg, "text", below, shorten(chart.choice.x, right - left));

  const cursor = add(svg, "rect", {
    class: band ? "cursor" : "cursor thin",
    y: margin.top,
    height: bottom - margin.top,
  });
  for (const series of chart.series.keys()) {
    const group = add(svg, "g", {});
    group.style.setProperty("--series", colours[series]);
    (chart.choice.kind === "bars" ? drawBars : drawLine)(group, chart, series, { x, y, band });
  }

  const places = chart.slots.map((slot) => x(slot.at));
  return {
    places,
    band,
    nearest(left, top) {
      const isScatter = !chart.joined && !band; // several slots have the same x
      const distances = chart.slots.map(({ values }, i) => {
        const drawn = values.map(height).filter(Number.isFinite);
        const vertical = Math.min(fullHeight, ...drawn.map((value) => Math.abs(y(value) - top)));
        return Math.hypot(places[i] - left, isScatter ? vertical : 0);
      });
      return distances.indexOf(Math.min(...distances));
    },
    point(slot) {
      const cursorWidth = slot === undefined ? 0 : band || 1;
      cursor.setAttribute("width", String(cursorWidth));
      cursor.setAttribute("x", String(places[slot ?? 0] - cursorWidth / 2));
      for (const dot of svg.querySelectorAll(".current")) dot.classList.remove("current");
      for (const dot of svg.querySelectorAll(`[data-slot="${slot}"]`)) dot.classList.add("current");
    },
  };
}
