// The latest lines of the member's log.
import { byId, el, update } from "./dom.js";
import { timeOf } from "./words.js";
/** @import {Line} from "./data.js" */

const maxLogLines = 30;

/** @param {Line} line */
function logRow({ time, kind, event, message, headline, reason }) {
  const isGoodNews = event === "versionRaised" || event === "statesAgree";
  const isTrouble = (kind === "disk" || kind === "state") && !isGoodNews;
  return el("li", {},
    el("time", { class: "small mono", datetime: time }, timeOf(new Date(time))),
    el("p", {}, el("strong", isTrouble ? { class: "trouble" } : {},
      reason ? `${headline}:` : message),
    el("span", {}, reason ? ` ${reason}.` : "")));
}

/** @param {Line[]} log */
export function showStory(log) {
  update(byId("log"), log.slice(-maxLogLines).reverse().map(logRow));
}
