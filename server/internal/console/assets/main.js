import "./chart.js";
import "./copy.js";
import "./navigate.js";
import "./poll.js";
import "./slider.js";
import "./sql.js";
import "./time.js";
