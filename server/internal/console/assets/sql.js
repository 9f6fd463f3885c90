// The editor of the SQL page. It is no region, so that no update loses what is being typed.

import { all, around, onUpdate } from "./dom.js";

const [editor, kept] = all("#editor, #kept");

if (editor instanceof HTMLTextAreaElement) {
  let asked = kept.dataset.query;

  editor.addEventListener("keydown", (event) => {
    if (event.key !== "Enter" || !(event.ctrlKey || event.metaKey)) return;
    event.preventDefault();
    editor.form?.requestSubmit();
  });

  editor.form?.addEventListener("submit", () => {
    asked = editor.value;
  });

  // A link or the browser's history has brought another query.
  onUpdate(() => {
    if (kept.dataset.query === asked) return;
    asked = kept.dataset.query;
    editor.value = asked ?? "";
  });

  // The link of a table also replaces edits to its own query.
  document.addEventListener("click", (event) => {
    if (around(event, "#tables [data-swap]")) asked = undefined;
  });

  /**
   * The lists of columns stay as the viewer has left them.
   * @type {Map<string, boolean>}
   */
  const open = new Map();
  document.addEventListener("click", (event) => {
    const list = around(event, "#tables summary")?.parentElement;
    if (list) open.set(list.id, !list.hasAttribute("open"));
  });
  onUpdate(() => {
    for (const [id, isOpen] of open) document.getElementById(id)?.toggleAttribute("open", isOpen);
  });
}
