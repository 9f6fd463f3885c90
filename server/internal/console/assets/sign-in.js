// What a page does when an identity provider's token has ended.

import { all, setText } from "./dom.js";

const pauseMillisMax = 300_000;

let hasLeft = false;
let refusals = 0;
let refusedAt = 0;

/** Polls become rare while they are refused, because each one is an event in the audit stream. */
export function isBackingOff() {
  return Date.now() < refusedAt + Math.min(250 * 2 ** refusals, pauseMillisMax);
}

document.addEventListener("updated", () => {
  refusals = 0;
});

/**
 * Reports whether the viewer has entered or opened something that neither address brings back.
 * @param {string} url
 * @returns {boolean}
 */
function wouldLoseInput(url) {
  const queries = [url, location.href].map((one) => new URL(one, location.href).searchParams);
  const fields = all("#search, main textarea, main input:not([type=range], [type=hidden])");
  const isLost = (/** @type {HTMLElement} */ field) => {
    if (!(field instanceof HTMLInputElement || field instanceof HTMLTextAreaElement)) return false;
    const isTicked = field instanceof HTMLInputElement && field.checked && !field.defaultChecked;
    if (!isTicked && field.value === field.defaultValue) return false;
    return !queries.some((query) => (query.get(field.name) ?? "").trim() === field.value.trim());
  };
  return fields.some(isLost) || all(".events [open]").length > 0;
}

/**
 * Says that the page is out of date. If nothing is lost by it, loads an address, which leads through
 * the provider.
 * @param {HTMLElement} notice from the node
 * @param {string} url
 */
export function signInAgain(notice, url) {
  refusals++;
  refusedAt = Date.now();
  const [main, failure] = all("main, #failure");
  // The poll after the sign-in must not wait for an event before it takes the notice away.
  if (main.dataset.poll) main.dataset.poll = location.href;
  // Replacing the link at each poll would take the focus from it.
  if (failure.innerHTML !== notice.innerHTML) failure.replaceChildren(...notice.childNodes);
  failure.hidden = false;
  if (hasLeft || !("mayReturn" in notice.dataset) || wouldLoseInput(url)) return;
  hasLeft = true; // the next poll must not interrupt a slow provider
  // To reload could send a form again. With a fragment, the browser would only scroll.
  if (url === location.href) location.replace(location.pathname + location.search);
  else location.assign(url);
}

// A tab that has signed in tells the others.
const signIns = new BroadcastChannel("firn-sign-in");
signIns.addEventListener("message", () => {
  refusals = 0;
  document.body.classList.add("signed-in");
  setText("#failure:has(a)", "You are signed in again. Repeat your last step to update this page.");
});
if (all("#signed-in, #signed-in-for-tab").length > 0) signIns.postMessage(null);
if (all("#signed-in-for-tab").length > 0) close();
