// Keeps what is typed into a page for as long as the tab lives, and puts it back after Back, a reload
// or a sign-in. Each entry of the browser's history has its own draft, so a link gives a fresh form.

import { all, around } from "./dom.js";

const prefix = "firn-draft ";
const [main] = all("main");

/** @param {string} name of a history entry, or an address */
const keyOf = (name) => `${prefix}${main.dataset.actor} ${name}`;

/** @type {Set<EventTarget | null>} */
const edited = new Set();

/** The name of the history entry whose text the fields have. */
let entry = "";

/** Nothing that confirms a change is kept. */
function fields() {
  const visible = "main form:not([data-typing]) :is(textarea, select, input:not([type]))";
  const hidden = "[data-draft] [type=hidden]";
  const confirming = "[data-no-draft], [name=plan], [name=replace], [name=shown-to]";
  return /** @type {HTMLInputElement[]} */ (all(`:is(${visible}, ${hidden}):not(${confirming})`));
}

/** A form marked data-draft is kept as a whole, with the version that its text is based on. */
function typed() {
  const kept = fields().filter((field) => edited.has(field) || field.closest("[data-draft]"));
  return JSON.stringify(Object.fromEntries(kept.map((one) => [one.id || one.name, one.value])));
}

function save() {
  try {
    sessionStorage.setItem(keyOf(entry), typed());
    sessionStorage.setItem(keyOf(location.href), entry); // a sign-in loses the entry's name
  } catch {
    addEventListener("beforeunload", (event) => event.preventDefault()); // storage is full
  }
}

function restore() {
  /** @type {Record<string, string>} */
  const draft = JSON.parse(sessionStorage.getItem(keyOf(entry)) ?? "{}");
  for (const field of fields()) {
    const value = draft[field.id || field.name] ?? field.value;
    const isInAddress = value === new URLSearchParams(location.search).get(field.name);
    if (value === field.value || isInAddress) continue;
    field.value = value;
    edited.add(field);
    field.dispatchEvent(new Event("change"));
    if (field.type !== "hidden") offerDiscard();
  }
}

function offerDiscard() {
  if (all("#discard").length > 0) return;
  const notice = Object.assign(document.createElement("p"), { className: "notice" });
  const button = Object.assign(document.createElement("button"), { id: "discard" });
  button.className = "small";
  button.textContent = "Discard it";
  button.addEventListener("click", () => {
    sessionStorage.removeItem(keyOf(entry));
    location.reload();
  });
  notice.append("This page has what you had typed. ", button);
  all("#stale")[0]?.after(notice);
}

/** Takes the draft along to a new entry, unless its address has brought another text. */
function followHistory() {
  if (history.state?.draft === entry) return;
  const left = keyOf(entry);
  entry = history.state?.draft ?? String(Math.random());
  if (history.state) return restore();
  history.replaceState({ draft: entry }, "");
  if (sessionStorage.getItem(left) !== typed()) return;
  sessionStorage.removeItem(left);
  save();
}

const address = all("#address")[0]?.getAttribute("href");
const hasSignedIn = /\/(sign-in|callback)(\?|$)/.test(document.referrer);
const interrupted = hasSignedIn ? sessionStorage.getItem(keyOf(location.href)) : null;
entry = history.state?.draft ?? interrupted ?? String(Math.random());
// To replace the entry of a form that was sent would keep a reload from sending it again.
if (address || fields().length > 0) history.replaceState({ draft: entry }, "", address);
if (address && all("[data-draft]").length > 0) save();
else restore();

document.addEventListener("updated", followHistory);

// The editor's events do not bubble.
addEventListener(
  "input",
  (event) => {
    if (!fields().some((field) => field === event.target)) return;
    edited.add(event.target);
    if (!history.state) followHistory();
    if (history.state.draft === entry) save();
  },
  { capture: true },
);

document.addEventListener("submit", (event) => {
  if (!around(event, "form.viewer")) return;
  for (const one of Object.keys(sessionStorage)) {
    if (one.startsWith(prefix)) sessionStorage.removeItem(one);
  }
});
