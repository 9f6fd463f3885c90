// Keeps a page up to date from the address in data-poll, while somebody can see it.

import { all } from "./dom.js";
import { nextRequest } from "./navigate.js";
import { fetchPage, main, showRegions } from "./regions.js";
import { isBackingOff } from "./sign-in.js";

const pauseMillis = 1000;

/**
 * Reports whether replacing a region would lose a click, selected text, ticked boxes or an open row.
 * @param {HTMLElement} region
 * @returns {boolean}
 */
function inUse(region) {
  if ("form" in region.dataset) return isFormInUse(region);
  const selection = getSelection();
  if (selection && !selection.isCollapsed && selection.containsNode(region, true)) return true;
  return region.matches(":active, :has(:checked), :has(.events [open]), :has([open] > .work)");
}

/**
 * A form that is in use keeps what was typed, and the plan that it was typed for.
 * @param {HTMLElement} region
 * @returns {boolean}
 */
function isFormInUse(region) {
  return (
    region.matches("[data-form=typed], :active, :focus-within, :has(:checked:not([selected]))") ||
    [...region.querySelectorAll("input")].some((input) => input.value !== input.defaultValue)
  );
}

/** @param {string} url */
async function refresh(url) {
  const page = await fetchPage(url, nextRequest(), location.href);
  if (!page) return;
  const known = new Set(all("[data-position]").map((row) => row.dataset.position));
  const outdated = all("[data-region]").some(inUse);
  showRegions(page, inUse);
  if (outdated) main.dataset.poll = url; // the next address asks only for what is newer
  for (const row of all("[data-position]")) {
    if (!known.has(row.dataset.position)) row.classList.add("arrived");
  }
}

async function poll() {
  const paused = document.hidden || main.ariaBusy || all("#refresh:not(:checked)").length > 0;
  if (main.dataset.poll && !paused && !isBackingOff()) await refresh(main.dataset.poll);
  setTimeout(poll, pauseMillis);
}

setTimeout(poll, pauseMillis);
