// The slider. A step is one event of a stream, or data-step-millis of the whole store's time.

import { all, onUpdate, setText } from "./dom.js";
import { goAtRest } from "./navigate.js";
import { formatTime } from "./time.js";

/** @param {HTMLInputElement} slider */
function fill(slider) {
  const steps = Number(slider.max) - Number(slider.min);
  const filled = steps && (slider.valueAsNumber - Number(slider.min)) / steps;
  slider.style.setProperty("--filled", String(filled));
}

/** Scrolls the timeline, but not the page, to the current event. */
function revealCurrent() {
  const [list, current] = all("#timeline, #timeline [aria-current]");
  if (!current) return;
  const top = current.offsetTop - list.scrollTop;
  const inWindow = Math.max(innerHeight - list.getBoundingClientRect().top, current.offsetHeight);
  const height = Math.min(list.clientHeight, inWindow);
  if (top < 0 || top + current.offsetHeight > height) {
    list.scrollTop = current.offsetTop - (height - current.offsetHeight) / 2;
  }
}

const [moment, slider] = all("#moment, #slider");

/** @param {string} revision */
function slideToRevision(revision) {
  slider.ariaValueText = `Revision ${revision}`;
  setText("#as-of", `As of revision ${revision}`);
  const { link = "", last } = moment.dataset;
  goAtRest(revision === last ? link : `${link}&at=${revision}`); // there may be later events by now
}

/** @param {string} step */
function slideToTime(step) {
  const url = new URL(moment.dataset.link ?? "", location.href);
  const isNow = step === moment.dataset.last;
  const time = new Date(Number(step) * Number(moment.dataset.stepMillis));
  if (!isNow) url.searchParams.set("at", time.toISOString());
  slider.ariaValueText = isNow ? "Now" : `As of ${formatTime(time)}`;
  setText("#as-of", slider.ariaValueText);
  goAtRest(url.href);
}

if (slider instanceof HTMLInputElement) {
  slider.addEventListener("input", () => {
    fill(slider);
    if (moment.dataset.stepMillis) slideToTime(slider.value);
    else slideToRevision(slider.value);
  });

  onUpdate(() => {
    const { first = "", last = "", value = "", announce = "" } = moment.dataset;
    slider.min = first;
    slider.max = last;
    slider.value = value;
    slider.ariaValueText = announce;
    fill(slider);
    revealCurrent();
  });
}
