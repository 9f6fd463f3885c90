// The chart of a result: its menus, and the values under the pointer or the arrow keys. The node
// decides what it shows, so it follows the slider like any other region.

import { all, onUpdate } from "./dom.js";
import { go } from "./navigate.js";
import { draw, extentOf } from "./sql-chart-draw.js";

/** @typedef {import("./sql-chart-draw.js").Chart} Chart */

const [axes, figure, legend, canvas, readout] = all("#axes, #graph, #graph > *");

/** @type {Chart | undefined} */
let chart;
/** @type {import("./sql-chart-draw.js").Extent | undefined} */
let extent;
/** @type {import("./sql-chart-draw.js").Drawing | undefined} */
let drawing;
/** @type {number | undefined} the slot whose values are shown */
let current;
/** @type {string[]} the series, in the order of their colours */
let coloured = [];

const coloursMax = 8;

/** @param {string} series */
function colourOf(series) {
  return `var(--series-${coloured.indexOf(series)})`;
}

/**
 * @param {string} name
 * @param {string} text
 */
function element(name, text) {
  return Object.assign(document.createElement(name), { textContent: text });
}

/** @param {string} name of a series */
function legendItem(name) {
  const item = document.createElement("li");
  item.style.setProperty("--series", colourOf(name));
  item.append(element("bdi", name.length > 60 ? `${name.slice(0, 60)}…` : name));
  return item;
}

/** @param {number} [slot] */
function showValues(slot) {
  current = slot;
  drawing?.point(slot);
  if (!chart || !drawing || slot === undefined) return readout.replaceChildren();
  const { label, values } = chart.slots[slot];
  const list = document.createElement("ul");
  for (const [series, name] of chart.series.entries()) {
    if (!values[series]) continue;
    list.appendChild(legendItem(name)).append(" ", element("b", values[series]));
  }
  readout.replaceChildren(element("b", label), list);
  const [x, width] = [drawing.places[slot], readout.offsetWidth];
  const gap = Math.min(drawing.band / 2, 120) + 12;
  const fitsRight = x + gap + width <= canvas.clientWidth;
  readout.style.left = `${Math.max(0, fitsRight ? x + gap : x - gap - width)}px`;
}

/** @param {PointerEvent} event */
function followPointer(event) {
  const { left, top } = canvas.getBoundingClientRect();
  const nearest = drawing?.nearest(event.clientX - left, event.clientY - top) ?? -1;
  if (nearest >= 0 && nearest !== current) showValues(nearest);
}

/** @param {KeyboardEvent} event */
function followKeys(event) {
  const last = (chart?.slots.length ?? 0) - 1;
  /** @type {Record<string, number | undefined>} */
  const targets = {
    ArrowLeft: Math.max((current ?? last + 1) - 1, 0),
    ArrowRight: Math.min((current ?? -1) + 1, last),
    Home: 0,
    End: last,
    Escape: undefined,
  };
  if (!(event.key in targets)) return;
  event.preventDefault();
  showValues(targets[event.key]);
}

function redraw() {
  drawing = chart && extent && draw(canvas, chart, extent, chart.series.map(colourOf));
  showValues(chart?.slots[current ?? -1] ? current : undefined);
}

/** @param {Chart} chart */
function fillMenus({ choice, columns, numbers }) {
  /** @type {Record<string, string[]>} */
  const offers = { kind: ["line", "bars"], x: columns ?? [], y: numbers ?? [] };
  offers.by = ["-", ...offers.x];
  for (const menu of axes.querySelectorAll("select")) {
    const offered = offers[menu.name];
    // Replacing the options would close a menu that is open.
    if (JSON.stringify([...menu.options].map(({ value }) => value)) !== JSON.stringify(offered)) {
      menu.replaceChildren(
        ...offered.map((name) => new Option(name === "-" ? "none" : name, name)),
      );
    }
    const chosen = choice[/** @type {keyof typeof choice} */ (menu.name)];
    if (menu.value !== chosen) menu.value = chosen;
  }
}

/** @param {HTMLElement} kept has the query that was last answered */
export function showChart(kept) {
  let subject = "";
  onUpdate(() => {
    const { plot, past } = all("#plot")[0]?.dataset ?? {};
    /** @type {Chart | undefined} */
    const sent = plot && JSON.parse(plot);
    axes.hidden = !sent?.columns;
    if (sent?.columns) fillMenus(sent);
    chart = sent?.slots ? sent : undefined;
    figure.hidden = !chart;
    if (chart) {
      const { kind, x, y, by } = chart.choice;
      // While the slider moves, axes only grow and series keep their colours. With axes that were
      // fitted to each moment, a half would look like the whole.
      const next = JSON.stringify([kept.dataset.query, x, y, chart.scale]);
      const continues = past && next === subject;
      subject = next;
      extent = extentOf(chart, continues ? extent : undefined);
      coloured = [...new Set([...coloured, ...chart.series])];
      if (!continues || by === "-" || coloured.length > coloursMax) coloured = chart.series;
      legend.replaceChildren(...(by === "-" ? [] : chart.series.map(legendItem)));
      canvas.ariaLabel = `${y} by ${x}, as ${kind}. The arrow keys read the values.`;
    }
    redraw();
  });

  axes.addEventListener("change", ({ target }) => {
    if (!(target instanceof HTMLSelectElement)) return;
    const url = new URL(location.href);
    url.searchParams.set(target.name, target.value);
    go(url.href, "pushState");
  });
  new ResizeObserver(redraw).observe(canvas);
  canvas.addEventListener("pointermove", followPointer);
  canvas.addEventListener("pointerdown", followPointer);
  canvas.addEventListener("keydown", followKeys);
  canvas.addEventListener("blur", () => showValues());
  canvas.addEventListener("pointerleave", ({ pointerType }) => {
    if (pointerType === "mouse") showValues(); // a finger leaves with every tap
  });
}
