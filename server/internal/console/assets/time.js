// Shows times in UTC, in the browser's zone or relative to now, as the viewer has chosen.

import { onUpdate } from "./dom.js";

/** @type {[Intl.RelativeTimeFormatUnit, number][]} */
const unitSeconds = [
  ["year", 365 * 86400],
  ["month", 30 * 86400],
  ["day", 86400],
  ["hour", 3600],
  ["minute", 60],
];

const relative = new Intl.RelativeTimeFormat("en");

/**
 * @param {Date} date
 * @param {string} style utc, local or relative
 * @returns {string}
 */
function format(date, style) {
  if (style === "relative") {
    const ahead = Number(document.getElementById("test-clock")?.dataset.aheadMillis ?? 0);
    const seconds = (date.getTime() - Date.now() - ahead) / 1000;
    const [unit, size] = unitSeconds.find(([, size]) => Math.abs(seconds) >= size) ?? ["second", 1];
    return relative.format(Math.trunc(seconds / size), unit);
  }
  const offset = style === "local" ? -date.getTimezoneOffset() * 60_000 : 0;
  const clock = new Date(date.getTime() + offset).toISOString().slice(0, 19).replace("T", " ");
  const zone = (offset < 0 ? "-" : "+") + new Date(Math.abs(offset)).toISOString().slice(11, 16);
  return `${clock} UTC${offset ? zone : ""}`;
}

/** @param {string} style */
function showTimes(style) {
  for (const time of document.querySelectorAll("time")) {
    const text = format(new Date(time.dateTime), style);
    if (time.textContent !== text) time.textContent = text;
  }
}

const choice = document.getElementById("times");

/**
 * @param {Date} date
 * @returns {string}
 */
export function formatTime(date) {
  return format(date, choice instanceof HTMLSelectElement ? choice.value : "utc");
}

if (choice instanceof HTMLSelectElement) {
  choice.value = localStorage.getItem("firn-times") ?? "utc";
  choice.addEventListener("change", () => {
    localStorage.setItem("firn-times", choice.value);
    showTimes(choice.value);
  });
  onUpdate(() => showTimes(choice.value));
  setInterval(() => choice.value === "relative" && showTimes(choice.value), 1000);
}
