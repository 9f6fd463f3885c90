// What a page does when an identity provider's token has ended, or somebody else has signed in.

import { all, setText } from "./dom.js";

const pauseMillisMax = 300_000;

/** For so long after a key, the next one may follow. It would be lost while a page loads. */
const typingMillis = 60_000;

let hasLeft = false;
let refusals = 0;
let refusedAt = 0;
let typedAt = 0;

/**
 * Polls become rare while they are refused. With --audit, each refusal is an event in the audit
 * stream, unless the token has merely expired.
 */
export function isBackingOff() {
  return Date.now() < refusedAt + Math.min(250 * 2 ** refusals, pauseMillisMax);
}

document.addEventListener("updated", () => {
  refusals = 0;
});

document.addEventListener("input", (event) => {
  if (event instanceof InputEvent) typedAt = Date.now(); // not a slider or a checkbox
});
for (const type of ["submit", "click"]) {
  document.addEventListener(type, () => {
    typedAt = 0;
  });
}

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
 * Says that the page is out of date, and why.
 * @param {Element} notice
 */
function showOutdated(notice) {
  refusals++;
  refusedAt = Date.now();
  const [failure] = all("#failure");
  // Replacing the link at each poll would take the focus from it.
  if (failure.innerHTML !== notice.innerHTML) failure.replaceChildren(...notice.childNodes);
  failure.hidden = false;
}

/**
 * Loads an address, unless that could lose what the viewer has typed or is about to type.
 * @param {string} url
 */
function leaveIfHarmless(url) {
  const isTyping = Date.now() < typedAt + typingMillis;
  if (hasLeft || isTyping || wouldLoseInput(url)) return;
  hasLeft = true; // the next poll must not interrupt a slow provider
  // To reload could send a form again. With a fragment, the browser would only scroll.
  if (url === location.href) location.replace(location.pathname + location.search);
  else location.assign(url);
}

/**
 * @param {HTMLElement} notice from the node
 * @param {string} url to load, which leads through the provider
 */
export function signInAgain(notice, url) {
  showOutdated(notice);
  if ("mayRenew" in notice.dataset) leaveIfHarmless(url);
}

/**
 * @param {string} shownTo the actor of this page
 * @param {string} actor who has signed in since
 * @param {string} url to load as that actor
 */
export function changeActor(shownTo, actor, url) {
  const notice = document.createElement("p");
  notice.textContent =
    `This page is out of date: it was opened as ${shownTo || "nobody"}, but this browser is now ` +
    `signed in as ${actor || "nobody"}. Copy what you have typed, and reload the page.`;
  showOutdated(notice);
  leaveIfHarmless(url);
}

// A tab that has signed in tells the others.
export const signIns = new BroadcastChannel("firn-sign-in");
signIns.addEventListener("message", () => {
  refusals = 0;
  document.body.classList.add("signed-in");
  setText("#failure:has(a)", "You are signed in again. Repeat your last step to update this page.");
});
if (all("#signed-in, #signed-in-for-tab").length > 0) signIns.postMessage(null);
if (all("#signed-in-for-tab").length > 0) close();
