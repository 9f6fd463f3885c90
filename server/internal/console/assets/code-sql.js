// Firn's SQL for the editor. It completes what the page lists under Tables, which is what the
// viewer may read.

import * as cm from "./codemirror.js";
import { all } from "./dom.js";

// Only the words of a SELECT. SQLite's other keywords include usual names of columns.
const keywords = `all and as asc between by case cast collate cross current desc distinct else end
  escape except exists explain filter following from full glob group having in inner intersect is
  join left like limit materialized natural not nulls offset on or order outer over partition
  preceding range recursive right rows select then unbounded union using values when where window
  with`.split(/\s+/);

const reserved = new Set([
  ...keywords,
  ...`add alter autoincrement check commit constraint create default deferrable delete drop false
    foreign index insert into isnull nothing notnull null primary raise references returning set
    table to transaction true unique update`.split(/\s+/),
]);

/**
 * @param {string} label the name of a table or a column
 * @param {string} detail
 * @param {number} boost
 */
function identifier(label, detail, boost) {
  const isPlain = /^[a-z_]\w*$/i.test(label) && !reserved.has(label.toLowerCase());
  return { label, detail, boost, apply: isPlain ? undefined : `"${label.replaceAll('"', '""')}"` };
}

function listedTables() {
  return all("#tables .table").map((table) => ({
    self: identifier(all(".name", table)[0].textContent, "table", 1),
    children: all("li", table).map((column) => {
      const [name, type] = all("code, small", column);
      return identifier(name.textContent, type.textContent, 2);
    }),
  }));
}

/** @param {string[]} functions */
export function sql(functions) {
  // A column such as "total" or "time" must not look like the function.
  const columnNames = new Set(all("#tables li code").map((code) => code.textContent));
  const dialect = cm.SQLDialect.define({
    keywords: keywords.join(" "),
    builtin: functions.filter((name) => !columnNames.has(name)).join(" "),
    types: "",
    identifierQuotes: '`"',
    operatorChars: "*+-%<>!=&|/~",
    specialVar: "@:?$",
    caseInsensitiveIdentifiers: true,
  });
  const words = [
    ...functions.map((label) => ({ label, detail: "function", boost: -1 })),
    ...[...keywords, "null", "true", "false"].map((word) => ({ label: word.toUpperCase() })),
  ];
  const textual = ["String", "LineComment", "BlockComment"];

  // Tables, and the columns after the name or the alias of one.
  const qualified = cm.ifNotIn(textual, (context) => {
    const schema = Object.fromEntries(listedTables().map((table) => [table.self.label, table]));
    return cm.schemaCompletionSource({ dialect, schema })(context);
  });

  // The columns of the tables that the query names, or of all while it names none.
  const unqualified = cm.ifNotIn([...textual, "QuotedIdentifier", "Number"], (context) => {
    const word = context.matchBefore(/[\w.]*/);
    if (!word || word.text.includes(".") || !(word.text || context.explicit)) return null;
    const names = new Set(context.state.doc.toString().toLowerCase().split(/\W+/));
    const tables = listedTables();
    const named = tables.filter((table) => names.has(table.self.label.toLowerCase()));
    const columns = (named.length > 0 ? named : tables).flatMap((table) => table.children);
    const wantsTable = context.matchBefore(/\b(from|join)\s+\w*/i);
    const options = wantsTable ? words.filter(isTableFunction) : [...columns, ...words];
    return { from: word.from, options, validFor: /^\w*$/ };
  });

  const completion = cm.autocompletion({
    override: [qualified, unqualified],
    icons: false,
    selectOnOpen: false, // or Enter at the end of a line would turn "day" into "julianday"
    interactionDelay: 0,
  });
  return [dialect, completion];
}

/** @param {{label: string}} word */
function isTableFunction({ label }) {
  return ["json_each", "json_tree", "generate_series"].includes(label);
}
