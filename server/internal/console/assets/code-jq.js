// Colours the jq expressions of a definition, which for YAML are only text.

import * as cm from "./codemirror.js";

const { tags } = cm;

/** The keys whose values are jq, at any depth below them. */
const keysOfJq = new Set(["on", "constraints", "key", "each", "replace"]);

const keywords = "and as catch def elif else end foreach if label or reduce then try";

/** The first pattern that matches wins. The last one takes back the colour of a quoted value. */
const tokens = [
  { pattern: /#.*/, tag: tags.comment },
  { pattern: /"(?:[^"\\\n]|\\.)*"/, tag: tags.string },
  { pattern: /\$\w+/, tag: tags.standard(tags.name) },
  { pattern: /\.[a-z_]\w*/, tag: tags.special(tags.string) },
  { pattern: /(?:true|false|null|\d+(?:\.\d+)?)\b/, tag: tags.number },
  { pattern: RegExp(`(?:${keywords.replaceAll(" ", "|")})\\b`), tag: tags.keyword },
  { pattern: /[-+*/%<>=!|]+/, tag: tags.keyword },
  { pattern: /\w+|\S/, tag: tags.special(tags.string) },
];

const anyToken = RegExp(tokens.map(({ pattern }) => `(${pattern.source})`).join("|"), "gi");

/** @typedef {ReturnType<typeof cm.syntaxTree>["topNode"]} SyntaxNode */

/**
 * Returns the keys that lead to a value, the outermost first; none if the node is itself a key.
 * @param {SyntaxNode} node
 * @param {cm.EditorView["state"]} state
 */
function keysAbove(node, state) {
  const keys = [];
  for (let above = node.parent; above; above = above.parent) {
    if (above.name === "Key") return [];
    const key = above.name === "Pair" && above.getChild("Key");
    if (key) keys.unshift(state.sliceDoc(key.from, key.to).replaceAll(/["']/g, ""));
  }
  return keys;
}

/** @param {cm.EditorView} view */
function colour({ state, viewport }) {
  /** @type {ReturnType<cm.Decoration["range"]>[]} */
  const marks = [];
  cm.syntaxTree(state).iterate({
    ...viewport,
    enter({ name, node }) {
      if (!["Literal", "QuotedLiteral", "BlockLiteralContent"].includes(name)) return;
      const keys = keysAbove(node, state);
      if (!keysOfJq.has(keys[0]) && keys.at(-1) !== "jq") return;
      const quotes = name === "QuotedLiteral" ? 1 : 0;
      const start = node.from + quotes;
      for (const match of state.sliceDoc(start, node.to - quotes).matchAll(anyToken)) {
        const { tag } = tokens[match.slice(1).findIndex(Boolean)];
        const mark = cm.Decoration.mark({ class: cm.highlightingFor(state, [tag]) ?? "" });
        marks.push(mark.range(start + match.index, start + match.index + match[0].length));
      }
    },
  });
  return cm.Decoration.set(marks, true);
}

// The highest precedence makes these marks the innermost, so that their colours win over YAML's.
export const jq = cm.Prec.highest(cm.EditorView.decorations.of(colour));
