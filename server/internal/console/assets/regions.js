// Fetches pages, and puts their regions into this one.

import { all, setText } from "./dom.js";
import { changeActor, signInAgain } from "./sign-in.js";

export const [main] = all("main");

/**
 * What the node last sent for each region.
 * @type {Map<string, string>}
 */
const received = new Map(all("[data-region]").map((region) => [region.id, region.outerHTML]));

/**
 * Returns a page, or null if the request was cancelled or its failure is shown.
 * @param {string} url
 * @param {AbortSignal} signal
 * @param {string} [shown] the address to load if the sign-in has ended or changed
 * @returns {Promise<Document | null>}
 */
export async function fetchPage(url, signal, shown = url) {
  try {
    const response = await fetch(url, { signal, headers: { "X-Requested-With": "fetch" } });
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const ended = page.querySelector("main > #ended");
    const actor = page.querySelector("main")?.dataset.actor ?? "";
    const knowsActor = response.ok || actor !== ""; // an error can precede the check of the token
    if (ended instanceof HTMLElement) {
      signInAgain(ended, shown);
    } else if (response.redirected) {
      location.reload(); // leads to the sign-in page, and back here
    } else if (knowsActor && actor !== main.dataset.actor) {
      changeActor(main.dataset.actor ?? "", actor, shown);
    } else if (response.ok) {
      return page;
    } else {
      showFailure(page.getElementById("error")?.textContent ?? `status ${response.status}`);
    }
  } catch {
    if (!signal.aborted) showFailure("the node does not answer");
  }
  return null;
}

/** @param {string} reason empty if there is no failure */
function showFailure(reason) {
  setText("#failure", reason && `This page is out of date: ${reason}.`);
  for (const failure of all("#failure")) failure.hidden = !reason;
}

/**
 * @param {Document} page
 * @param {(region: HTMLElement) => boolean} [keep] says which regions to leave as they are
 */
export function showRegions(page, keep = () => false) {
  const focused = document.activeElement;
  let isBehind = false;
  // The date is near the top. It comes last here, and stays if a region does.
  for (const next of all("[data-region]", page).reverse()) {
    const region = document.getElementById(next.id);
    if (!region || received.get(next.id) === next.outerHTML) continue;
    if (next.id === "read-at" ? isBehind : keep(region)) {
      isBehind = true;
      continue;
    }
    received.set(next.id, next.outerHTML);
    for (const { name, value } of next.attributes) region.setAttribute(name, value);
    region.replaceChildren(...next.cloneNode(true).childNodes);
  }
  main.classList.toggle("behind", isBehind);
  if (focused && !focused.isConnected) focusTwin(focused);
  main.dataset.poll = page.querySelector("main")?.dataset.poll;
  showFailure("");
  document.dispatchEvent(new Event("updated"));
}

/**
 * Gives the focus to the element that has taken the place of another.
 * @param {Element} gone
 */
function focusTwin(gone) {
  const href = gone.getAttribute("href");
  const twin =
    document.getElementById(gone.id) ?? all("main a").find((a) => a.getAttribute("href") === href);
  twin?.focus({ preventScroll: true });
}
