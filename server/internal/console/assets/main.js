import "./drafts.js"; // first, because it corrects the address and the fields
import "./chart.js";
import "./copy.js";
import "./edited.js";
import "./navigate.js";
import "./poll.js";
import "./pulse.js";
import "./recent.js";
import "./slider.js";
import "./time.js";

// The editor is larger than all the rest, so only pages that have one load it.
if (document.querySelector("textarea[data-language]")) import("./code.js");
