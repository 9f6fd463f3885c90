// Shows the values of all charts at the time that the pointer or the arrow keys choose. The node
// draws the charts.

import { all, onUpdate } from "./dom.js";

/**
 * The chosen time in milliseconds; null: the charts show their latest values.
 * @type {number | null}
 */
let chosen = null;

/**
 * @param {HTMLElement} chart
 * @returns {{start: number, end: number, lastSlot: number, step: number}}
 */
function periodOf(chart) {
  const [start, end] = [Date.parse(chart.dataset.start ?? ""), Date.parse(chart.dataset.end ?? "")];
  const lastSlot = Number(chart.dataset.lastSlot);
  return { start, end, lastSlot, step: (end - start) / lastSlot };
}

/** @returns {boolean} */
function usesLocalTime() {
  return localStorage.getItem("firn-times") === "local";
}

/**
 * @param {number} millis
 * @returns {string} such as 14:05:30
 */
function clock(millis) {
  const timeZone = usesLocalTime() ? undefined : "UTC";
  return new Date(millis).toLocaleTimeString("en-GB", { timeZone });
}

/** @param {HTMLElement} chart */
function showTicks(chart) {
  for (const label of chart.querySelectorAll("[data-time]")) {
    const time = Date.parse(label.getAttribute("data-time") ?? "");
    label.textContent = clock(time).slice(0, label.textContent?.length);
  }
  for (const zone of all(".trend-zone", chart)) {
    zone.textContent = usesLocalTime() ? "local" : "UTC";
  }
}

/** @param {HTMLElement} chart */
function showValues(chart) {
  const { start, end, lastSlot, step } = periodOf(chart);
  const slot = Math.min(Math.max(Math.round(((chosen ?? end) - start) / step), 0), lastSlot);
  for (const value of all("[data-values]", chart)) {
    value.textContent = value.dataset.values?.split("|")[slot] || "–";
  }
  chart.classList.toggle("pointed", chosen !== null);
  const percent = (100 * slot) / lastSlot;
  for (const end of ["x1", "x2"]) {
    chart.querySelector("line.cursor")?.setAttribute(end, `${percent}%`);
  }
  const label = chart.querySelector("text.cursor");
  label?.setAttribute("x", `${Math.min(Math.max(percent, 8), 92)}%`); // stays within the axis
  label?.replaceChildren(clock(start + slot * step));
}

function show() {
  for (const chart of all(".trend")) {
    showTicks(chart);
    showValues(chart);
  }
}

/** @param {number | null} time */
function choose(time) {
  if (time === chosen) return;
  chosen = time;
  show();
}

/**
 * Returns the plot that an event is about, with the period of its chart.
 * @param {Event} event
 */
function plotOf({ target }) {
  const plot = target instanceof Element ? target.closest(".trend-plot") : null;
  const chart = plot?.closest(".trend");
  return plot && chart instanceof HTMLElement ? { plot, ...periodOf(chart) } : null;
}

/** @param {PointerEvent} event */
function point(event) {
  const at = plotOf(event);
  if (!at) return choose(null);
  const { left, width } = at.plot.getBoundingClientRect();
  choose(at.start + at.step * Math.round((at.lastSlot * (event.clientX - left)) / width));
}

/** @param {KeyboardEvent} event */
function move(event) {
  const at = plotOf(event);
  if (!at) return choose(null);
  const from = chosen ?? at.end;
  /** @type {Record<string, number | null>} */
  const targets = {
    ArrowLeft: Math.max(from - at.step, at.start),
    ArrowRight: Math.min(from + at.step, at.end),
    Home: at.start,
    End: at.end,
    Escape: null,
  };
  if (event.key in targets) event.preventDefault();
  choose(targets[event.key] ?? null);
}

document.addEventListener("pointermove", point);
document.addEventListener("pointerdown", point);
document.addEventListener("keydown", move);
document.documentElement.addEventListener("mouseleave", () => choose(null));
document.addEventListener("change", show); // of the choice between UTC and local time
onUpdate(show);
