// Puts an editor in the place of each textarea that has data-language. The textarea stays the
// field of its form. A script that sets its value tells the editor by a change event.

import { jq } from "./code-jq.js";
import { sql } from "./code-sql.js";
import { theme } from "./code-theme.js";
import * as cm from "./codemirror.js";
import { all, onUpdate } from "./dom.js";

/** @param {HTMLTextAreaElement} field */
function language({ dataset }) {
  if (dataset.language === "sql") return sql(dataset.functions?.split(" ") ?? []);
  return dataset.language === "json" ? cm.json() : [cm.yaml(), jq];
}

/**
 * Tab is bound only while there is a completion to accept, so it always leads out of the editor.
 * @param {HTMLTextAreaElement} field
 */
function keys(field) {
  // The first button of a form is the one that Enter presses: "Try it", and not "Save".
  const submit = (/** @type {cm.EditorView} */ view) => {
    cm.closeCompletion(view);
    field.form?.querySelector("button")?.click();
    return true;
  };
  const complete = (/** @type {cm.EditorView} */ view) => {
    if (!cm.selectedCompletion(view.state)) cm.moveCompletionSelection(true)(view);
    return cm.acceptCompletion(view);
  };
  return cm.keymap.of([
    { key: "Ctrl-Enter", run: submit },
    { key: "Meta-Enter", run: submit },
    { key: "Tab", run: complete },
    ...cm.closeBracketsKeymap,
    ...cm.defaultKeymap,
    ...cm.historyKeymap,
  ]);
}

/**
 * Replaces a selection with what was typed. If Chromium did that, it would keep the colour of the
 * old text in a style attribute, which violates the Content-Security-Policy.
 * @param {InputEvent} event
 * @param {cm.EditorView} view
 */
function typeOverSelection({ inputType, data }, view) {
  const { state } = view;
  const { from, to } = state.selection.main;
  if (inputType !== "insertText" || !data || from === to || view.composing) return false;
  const typed = () =>
    state.update(state.replaceSelection(data), { userEvent: "input.type", scrollIntoView: true });
  const handlers = state.facet(cm.EditorView.inputHandler); // a bracket encloses the selection
  if (!handlers.some((handle) => handle(view, from, to, data, typed))) view.dispatch(typed());
  return true;
}

/**
 * Underlines the places of the node's error, if the editor still has the text that it is about.
 * @param {cm.EditorView} view
 */
function showMarks(view) {
  /** @type {{text?: string, marks?: {from: number, to: number, message: string}[]}} */
  const { text, marks = [] } = JSON.parse(all("#marks")[0]?.dataset.marks ?? "{}");
  const current = text === view.state.doc.toString() ? marks : [];
  view.dispatch(
    cm.setDiagnostics(
      view.state,
      current.map((mark) => ({ ...mark, severity: "error" })),
    ),
  );
}

/** @param {HTMLTextAreaElement} field */
function mount(field) {
  const host = document.createElement("div");
  host.className = "code";
  host.style.setProperty("--code-rows", String(field.rows));
  field.after(host);
  // In a shadow root CodeMirror constructs its style sheet. Anywhere else it would write a style
  // element, which the Content-Security-Policy forbids.
  const root = host.attachShadow({ mode: "open", delegatesFocus: true });
  const [label] = field.labels;
  const view = new cm.EditorView({
    root,
    parent: root,
    doc: field.value,
    selection: { anchor: field.selectionStart, head: field.selectionEnd },
    extensions: [
      keys(field),
      language(field),
      theme,
      cm.lineNumbers(),
      cm.highlightActiveLineGutter(),
      cm.highlightSpecialChars(),
      cm.drawSelection(),
      cm.history(),
      cm.bracketMatching(),
      cm.closeBrackets(),
      field.placeholder ? cm.placeholder(field.placeholder) : [],
      cm.EditorView.lineWrapping,
      cm.EditorView.domEventHandlers({ beforeinput: typeOverSelection }),
      cm.EditorView.contentAttributes.of({
        "aria-label": field.ariaLabel ?? label.textContent,
        "aria-keyshortcuts": "Control+Enter Meta+Enter",
        tabindex: "0",
      }),
      cm.EditorView.updateListener.of((update) => {
        if (!update.docChanged) return;
        field.value = update.state.doc.toString();
        field.dispatchEvent(new Event("input"));
        showMarks(update.view);
      }),
    ],
  });

  if (document.activeElement === field) view.focus();
  field.hidden = true;
  field.required = false; // a browser cannot point at a hidden field, and would just not submit
  label?.addEventListener("click", () => view.focus());
  field.addEventListener("change", () => {
    if (field.value === view.state.doc.toString()) return;
    view.dispatch({ changes: { from: 0, to: view.state.doc.length, insert: field.value } });
  });
  onUpdate(() => showMarks(view));
}

for (const field of all("textarea[data-language]")) {
  if (field instanceof HTMLTextAreaElement) mount(field);
}
