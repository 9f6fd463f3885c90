// The inside of the editor. Style sheets do not reach into its shadow root, but the colours of
// base.css do, so one theme serves light and dark.

import * as cm from "./codemirror.js";

const { tags } = cm;

const syntax = cm.HighlightStyle.define([
  { tag: tags.keyword, color: "var(--accent)", fontWeight: "600" },
  { tag: tags.propertyName, color: "var(--accent)" },
  { tag: tags.string, color: "var(--good)" },
  { tag: tags.special(tags.string), color: "var(--text)" }, // a name in quotes
  { tag: [tags.number, tags.bool, tags.null], color: "var(--literal)" },
  { tag: tags.standard(tags.name), color: "var(--warn)" },
  { tag: tags.comment, color: "var(--muted)", fontStyle: "italic" },
  { tag: [tags.operator, tags.punctuation], color: "var(--muted)" },
]);

const frame = cm.EditorView.theme({
  "&": {
    maxHeight: "var(--code-height-max, 70vh)",
    borderRadius: "inherit",
    color: "var(--text)",
  },
  "&.cm-focused": { outline: "none" },
  ".cm-scroller": {
    overflow: "auto",
    borderRadius: "inherit",
    fontFamily: "var(--mono)",
    fontVariantLigatures: "none",
    lineHeight: "1.6",
  },
  ".cm-content": { minHeight: "calc(var(--code-rows) * 1lh + 1rem)", padding: "0.5rem 0" },
  ".cm-line": { padding: "0 0.75rem 0 0.25rem" },
  ".cm-placeholder": { color: "var(--muted)" },
  ".cm-cursor": { borderLeft: "2px solid var(--accent)" },
  ".cm-selectionBackground, &.cm-focused > .cm-scroller > .cm-selectionLayer .cm-selectionBackground":
    { background: "var(--selection)" },
  "&.cm-focused .cm-matchingBracket": { background: "var(--selection)", borderRadius: "2px" },
  "&.cm-focused .cm-nonmatchingBracket": { background: "var(--bad-soft)" },
  ".cm-specialChar": { color: "var(--bad)" },

  ".cm-gutters": { border: "0", background: "none", color: "var(--muted)" },
  ".cm-lineNumbers .cm-gutterElement": { minWidth: "2.5rem", padding: "0 0.75rem 0 0.5rem" },
  ".cm-activeLineGutter": { background: "none" },
  "&.cm-focused .cm-activeLineGutter": { color: "var(--text)" },

  // The library's underline is a data: image, which the Content-Security-Policy forbids.
  ".cm-lintRange-error": {
    background: "var(--bad-soft)",
    textDecoration: "underline wavy var(--bad) 1px",
    textDecorationSkipInk: "none",
    textUnderlineOffset: "3px",
  },
  ".cm-lintPoint-error:after": { borderBottomColor: "var(--bad)" },
  ".cm-diagnostic": { maxWidth: "min(36rem, 85vw)", padding: "0.4rem 0.75rem" },
  ".cm-diagnostic-error": { borderLeft: "3px solid var(--bad)" },

  ".cm-tooltip": {
    overflow: "hidden",
    border: "1px solid var(--edge)",
    borderRadius: "8px",
    background: "var(--card)",
    boxShadow: "var(--shadow-raised)",
  },
  ".cm-tooltip.cm-tooltip-autocomplete > ul": {
    maxHeight: "14rem",
    fontFamily: "var(--mono)",
    "& > li": { display: "flex", gap: "1.5rem", padding: "0.25rem 0.75rem", lineHeight: "1.5" },
    "& > li[aria-selected]": { background: "var(--accent-soft)", color: "var(--text)" },
  },
  ".cm-completionMatchedText": {
    color: "var(--accent)",
    fontWeight: "700",
    textDecoration: "none",
  },
  ".cm-completionDetail": { marginLeft: "auto", color: "var(--muted)", fontStyle: "normal" },
});

export const theme = [frame, cm.syntaxHighlighting(syntax)];
