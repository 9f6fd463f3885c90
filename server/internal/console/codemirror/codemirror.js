// What the console uses of CodeMirror. ./build.js turns this file into bundle.js, which the node
// serves as assets/codemirror.js.

export {
  acceptCompletion,
  autocompletion,
  closeBrackets,
  closeBracketsKeymap,
  closeCompletion,
  ifNotIn,
  moveCompletionSelection,
  selectedCompletion,
} from "@codemirror/autocomplete";
export { defaultKeymap, history, historyKeymap } from "@codemirror/commands";
export { json } from "@codemirror/lang-json";
export { SQLDialect, schemaCompletionSource } from "@codemirror/lang-sql";
export { yaml } from "@codemirror/lang-yaml";
export {
  bracketMatching,
  HighlightStyle,
  highlightingFor,
  syntaxHighlighting,
  syntaxTree,
} from "@codemirror/language";
export { setDiagnostics } from "@codemirror/lint";
export { Prec } from "@codemirror/state";
export {
  Decoration,
  drawSelection,
  EditorView,
  highlightActiveLineGutter,
  highlightSpecialChars,
  keymap,
  lineNumbers,
  placeholder,
} from "@codemirror/view";
export { tags } from "@lezer/highlight";
