// Links and forms marked data-swap change the address and the regions, without loading a new page.

import { all, around, setText } from "./dom.js";
import { fetchPage, main, showRegions } from "./regions.js";
import { signIns } from "./sign-in.js";

const restMillis = 150;

let request = new AbortController();
let timer = 0;
let shownQuery = location.search;

/** The address of a filter that was typed, until the page is updated. */
let typedAddress = "";

/**
 * Cancels the request that runs or waits, so that there is never more than one.
 * @returns {AbortSignal} the signal for the next one
 */
export function nextRequest() {
  clearTimeout(timer);
  request.abort();
  request = new AbortController();
  return request.signal;
}

/**
 * Shows an address as soon as the viewer stops typing or dragging.
 * @param {string} url
 */
export function goAtRest(url) {
  nextRequest();
  main.ariaBusy = "true";
  timer = setTimeout(() => go(url, "replaceState"), restMillis);
}

/**
 * Shows an address now.
 * @param {string} url
 * @param {"pushState" | "replaceState"} record
 */
export async function go(url, record) {
  const signal = nextRequest();
  main.ariaBusy = "true";
  const page = await fetchPage(url, signal);
  if (signal.aborted) return;
  main.ariaBusy = null;
  if (!page) return;
  history[record](
    record === "replaceState" ? history.state : null,
    "",
    page.querySelector("#address")?.getAttribute("href") ?? url,
  );
  shownQuery = location.search;
  showRegions(page);
  setText("#status", all("[data-announce]")[0]?.dataset.announce ?? "");
}

/**
 * @param {HTMLFormElement} form
 * @param {HTMLElement | null} [button] that was pressed
 * @returns {string}
 */
function addressOf(form, button) {
  const url = new URL(form.action);
  for (const [name, value] of new FormData(form, button)) {
    if (value) url.searchParams.append(name, String(value));
  }
  return url.href;
}

document.addEventListener("click", (event) => {
  const link = around(event, "a[data-swap]");
  if (!(link instanceof HTMLAnchorElement)) return;
  if (event.ctrlKey || event.metaKey || event.shiftKey || event.altKey) return;
  event.preventDefault();
  if (!link.ariaDisabled) go(link.href, "pushState");
});

document.addEventListener("submit", (event) => {
  const form = around(event, "form[data-swap]");
  if (!(form instanceof HTMLFormElement)) return;
  event.preventDefault();
  go(addressOf(form, event.submitter), "typing" in form.dataset ? "replaceState" : "pushState");
});

document.addEventListener("input", (event) => {
  const form = around(event, "form[data-typing]");
  if (!(form instanceof HTMLFormElement)) return;
  typedAddress = addressOf(form);
  goAtRest(typedAddress);
});

document.addEventListener("updated", () => {
  typedAddress = "";
});

signIns.addEventListener("message", () => {
  if (typedAddress) goAtRest(typedAddress);
});

document.addEventListener("keydown", (event) => {
  if (event.key !== "k" || !(event.ctrlKey || event.metaKey)) return;
  event.preventDefault();
  document.getElementById("search")?.focus();
});

addEventListener("popstate", () => {
  if (location.search !== shownQuery) go(location.href, "replaceState");
});
