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
  const address = new URL(url, location.href);
  if (all("main.behind, #failure:not([hidden])").length > 0) address.searchParams.set("wait", "0");
  const page = await fetchPage(address.href, nextRequest(), location.href);
  if (!page) return;
  const known = new Set(all("[data-position]").map((row) => row.dataset.position));
  const outdated = all("[data-region]").some(inUse);
  showRegions(page, inUse);
  if (outdated) main.dataset.poll = url; // the next address asks only for what is newer
  for (const row of all("[data-position]")) {
    if (!known.has(row.dataset.position)) row.classList.add("arrived");
  }
}

/** Gives up a poll that may wait on a dead connection. The page is behind until the next one returns. */
export function catchUp() {
  if (!main.dataset.poll || main.ariaBusy) return;
  main.classList.add("behind");
  nextRequest();
}

addEventListener("pageshow", (event) => event.persisted && catchUp());
document.addEventListener("resume", catchUp); // of a tab that the browser had frozen

async function poll() {
  if (document.hidden || all("#refresh:not(:checked)").length > 0) catchUp();
  else if (main.dataset.poll && !main.ariaBusy && !isBackingOff()) await refresh(main.dataset.poll);
  setTimeout(poll, pauseMillis);
}

setTimeout(poll, pauseMillis);
