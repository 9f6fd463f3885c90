// The SQL page. Its query is no region, so that no update loses what is being typed.

import { all, around, onUpdate } from "./dom.js";
import { showChart } from "./sql-chart.js";
import { offerRecent } from "./sql-recent.js";

const [editor, kept] = all("#editor, #kept");

/** @param {HTMLTextAreaElement} editor */
function followAddress(editor) {
  let asked = kept.dataset.query;

  editor.form?.addEventListener("submit", () => {
    asked = editor.value;
  });

  // A link or the browser's history has brought another query.
  onUpdate(() => {
    if (kept.dataset.query === asked) return;
    asked = kept.dataset.query;
    editor.value = asked ?? "";
    editor.dispatchEvent(new Event("change"));
  });

  // The link of a table also replaces edits to its own query.
  document.addEventListener("click", (event) => {
    if (around(event, "[data-query-link]")) asked = undefined;
  });
}

/** The lists of columns stay as the viewer has left them. */
function keepListsOpen() {
  /** @type {Map<string, boolean>} */
  const open = new Map();
  document.addEventListener("click", (event) => {
    const list = around(event, "#tables summary")?.parentElement;
    if (list) open.set(list.id, !list.hasAttribute("open"));
  });
  onUpdate(() => {
    for (const [id, isOpen] of open) document.getElementById(id)?.toggleAttribute("open", isOpen);
  });
}

/** The table stays where it was scrolled to while its query is the same. Sorting shows its top. */
function keepScroll() {
  const sort = () => new URLSearchParams(location.search).get("sort");
  let last = { query: kept.dataset.query, sort: sort(), left: 0, top: 0 };
  const remember = (/** @type {Event} */ event) => {
    const grid = around(event, "#grid");
    if (!grid) return;
    last = { query: kept.dataset.query, sort: sort(), left: grid.scrollLeft, top: grid.scrollTop };
  };
  document.addEventListener("scroll", remember, { capture: true });
  onUpdate(() => {
    if (last.query !== kept.dataset.query) return;
    all("#grid")[0]?.scrollTo(last.left, last.sort === sort() ? last.top : 0);
  });
}

keepListsOpen();
if (editor instanceof HTMLTextAreaElement) {
  followAddress(editor);
  keepScroll();
  offerRecent(editor, kept);
  showChart(kept);
}
