// Asks the node once a second whether it still answers, and whether the store has changed.
// A page itself has no time limit, because a long poll or a slow query is no failure.

import { all, around } from "./dom.js";
import { catchUp } from "./poll.js";

const pauseMillis = 1000;
const patienceMillis = 3000;

const [silent, readAt] = all("#silent, #read-at");

/** The head for which the node gave no other, as when the token has ended. Refusals may be audited. */
let unanswered = "";

async function check() {
  const { head } = readAt.dataset;
  const asks = head !== unanswered && !readAt.matches(".follows, .changed");
  const signal = AbortSignal.timeout(patienceMillis);
  const response = await fetch(asks ? "pulse?head" : "pulse", { signal });
  if (!response.ok) throw new Error(response.statusText);
  const latest = await response.text();
  if (!asks || head !== readAt.dataset.head) return;
  if (latest) readAt.classList.toggle("changed", latest !== head);
  else unanswered = head ?? "";
}

async function beat() {
  try {
    if (!document.hidden) {
      // Long polls of several windows can take all of the browser's connections to the node.
      await check().catch(() => {
        catchUp();
        return check();
      });
      if (!silent.hidden) catchUp();
      silent.hidden = true;
    }
  } catch {
    if (!document.hidden) silent.hidden = false;
  }
  setTimeout(beat, pauseMillis);
}

// The link alone would give a fresh page, without what was typed.
readAt?.addEventListener("click", (event) => {
  if (!around(event, "a")) return;
  event.preventDefault();
  location.reload();
});

if (readAt) setTimeout(beat, pauseMillis);
