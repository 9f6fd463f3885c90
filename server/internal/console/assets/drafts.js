// Keeps what is typed into a page for as long as the tab lives, and puts it back after Back, a reload
// or a sign-in. A link to the same address gives a fresh form.

import { all, around } from "./dom.js";

const prefix = "firn-draft ";
const [main] = all("main");
const keyOfPage = () => `${prefix}${main.dataset.actor} ${location.pathname}${location.search}`;

/**
 * A form marked data-draft also keeps its hidden fields, such as the version that a text is based
 * on. Nothing that confirms a change is kept.
 */
function fields() {
  const visible =
    "main form:not([data-typing]) :is(textarea, select, input:not([type], [data-no-draft]))";
  const hidden = "[data-draft] [type=hidden]:not([name=plan], [name=replace], [name=shown-to])";
  return /** @type {HTMLInputElement[]} */ (all(`${visible}, ${hidden}`));
}

const typed = () =>
  JSON.stringify(Object.fromEntries(fields().map((one) => [one.id || one.name, one.value])));

function save() {
  try {
    sessionStorage.setItem(key, typed());
  } catch {
    addEventListener("beforeunload", (event) => event.preventDefault()); // storage is full
  }
}

function restore() {
  /** @type {Record<string, string>} */
  const draft = JSON.parse(sessionStorage.getItem(key) ?? "{}");
  for (const field of fields()) {
    const value = draft[field.id || field.name] ?? field.value;
    const isInAddress = value === new URLSearchParams(location.search).get(field.name);
    if (value === field.value || isInAddress) continue;
    field.value = value;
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
    sessionStorage.removeItem(key);
    location.reload();
  });
  notice.append("This page has what you had typed. ", button);
  all("#stale")[0]?.after(notice);
}

function hasReturned() {
  const [load] = performance.getEntriesByType("navigation");
  const isLink = load instanceof PerformanceNavigationTiming && load.type === "navigate";
  return !isLink || /\/(sign-in|callback)(\?|$)/.test(document.referrer);
}

const address = all("#address")[0]?.getAttribute("href");
if (address) history.replaceState(null, "", address);
let key = keyOfPage();
if (address && all("[data-draft]").length > 0) save();
else if (hasReturned()) restore();

// The editor's events do not bubble.
addEventListener(
  "input",
  (event) => {
    if (key === keyOfPage() && fields().some((field) => field === event.target)) save();
  },
  { capture: true },
);

// The draft follows a page that changes its own address, unless the new address brings another text.
let hasPopped = false;
addEventListener("popstate", () => {
  hasPopped = true;
});
document.addEventListener("updated", () => {
  const left = key;
  key = keyOfPage();
  if (key === left) return;
  if (hasPopped) {
    restore();
  } else if (sessionStorage.getItem(left) === typed()) {
    sessionStorage.removeItem(left);
    save();
  }
  hasPopped = false;
});

document.addEventListener("submit", (event) => {
  if (!around(event, "form.viewer")) return;
  for (const one of Object.keys(sessionStorage)) {
    if (one.startsWith(prefix)) sessionStorage.removeItem(one);
  }
});
