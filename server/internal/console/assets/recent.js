// Recent queries in the browser's storage. They may hold personal data, so each user of each store
// has a list of their own, and signing out removes all lists.

import { around } from "./dom.js";

const prefix = "firn-queries ";
const queriesMax = 30;

/**
 * @param {string} store names the store and the user
 * @returns {string[]} the newest first
 */
export function recentQueries(store) {
  try {
    const stored = JSON.parse(localStorage.getItem(prefix + store) ?? "[]");
    return stored.filter((/** @type {unknown} */ query) => typeof query === "string");
  } catch {
    return []; // storage is blocked, or holds something else
  }
}

/**
 * @param {string} store
 * @param {string} query
 */
export function rememberQuery(store, query) {
  const queries = [...new Set([query, ...recentQueries(store)])].slice(0, queriesMax);
  try {
    localStorage.setItem(prefix + store, JSON.stringify(queries));
  } catch {
    // Storage is full or blocked. The query has run all the same.
  }
}

/** @param {string} store */
export function forgetQueries(store) {
  localStorage.removeItem(prefix + store);
}

document.addEventListener("submit", (event) => {
  if (!around(event, "form.viewer")) return;
  for (const key of Object.keys(localStorage)) {
    if (key.startsWith(prefix)) localStorage.removeItem(key);
  }
});
