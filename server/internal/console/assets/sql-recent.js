// The menu of recent queries.

import { all, around, onUpdate, setText } from "./dom.js";
import { forgetQueries, recentQueries, rememberQuery } from "./recent.js";

/**
 * @param {HTMLTextAreaElement} editor
 * @param {HTMLElement} kept has the query that was last answered, and the name of the list
 */
export function offerRecent(editor, kept) {
  const [menu, summary, list, forget] = all("#recent, #recent summary, #recent ol, #forget");
  const store = () => kept.dataset.store ?? "";

  function close() {
    if (menu.contains(document.activeElement)) summary.focus();
    menu.removeAttribute("open");
  }

  /** @param {string} query */
  function entry(query) {
    const button = document.createElement("button");
    button.type = "button";
    button.textContent = button.title = query;
    button.addEventListener("click", () => {
      close();
      editor.value = query;
      editor.dispatchEvent(new Event("change"));
      editor.form?.requestSubmit();
    });
    const item = document.createElement("li");
    item.append(button);
    return item;
  }

  function fill() {
    const queries = recentQueries(store());
    list.replaceChildren(...queries.map(entry));
    const note = queries.length > 0 ? "Only this browser keeps them." : "No queries yet.";
    setText("footer small", note, menu);
  }

  // Only what the viewer has run, and only if it worked: not a link that somebody has sent.
  /** @type {string | undefined} */
  let submitted;
  editor.form?.addEventListener("submit", () => {
    submitted = editor.value;
  });
  onUpdate(() => {
    menu.hidden = !store();
    if (submitted === undefined || submitted !== kept.dataset.query) return;
    if (all("#summary h2").length === 0) return;
    if (store()) rememberQuery(store(), submitted.trim());
    submitted = undefined;
    fill();
  });

  summary.addEventListener("click", fill); // another tab may have changed the list
  forget.addEventListener("click", () => {
    forgetQueries(store());
    fill();
  });
  menu.addEventListener("keydown", (event) => {
    if (event.key === "Escape") close();
  });
  for (const type of ["pointerdown", "focusin"]) {
    document.addEventListener(type, (event) => {
      if (!around(event, "#recent")) menu.removeAttribute("open");
    });
  }
}
