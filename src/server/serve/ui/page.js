// The page of a member. It asks for page.json twice a second, and shows all that it gets as text.
import { showCurves } from "./curves.js";
import { fetchData } from "./data.js";
import { byId, update } from "./dom.js";
import { showFigures } from "./figures.js";
import { showLogs } from "./logs.js";
import { showMembers } from "./members.js";
import { showRing } from "./ring.js";
import { showStory } from "./story.js";
import { showNoAnswer, showSummary } from "./summary.js";
/** @import {Data} from "./data.js" */

const pollMilliseconds = 500;

/** @type {?{data: Data, time: Date}} */
let lastAnswer = null;

/** These depend on the width of the window. @param {Data} data */
function showDrawings(data) {
  showLogs(data);
  showCurves(data.history);
}

/** @param {Data} data */
function show(data) {
  const { id, members } = data.status;
  update(byId("viewpoint"), [id ? `as member ${id} sees it` : "a member that is not added yet"]);
  showSummary(data);
  showFigures(data);
  showRing(members);
  showMembers(data);
  showStory(data.log);
  showDrawings(data);
}

async function poll() {
  const answer = await fetchData();
  setTimeout(poll, pollMilliseconds);
  document.body.classList.toggle("stale", typeof answer === "string" || answer.stuck !== "");
  if (typeof answer === "string") return showNoAnswer(answer, lastAnswer);
  lastAnswer = { data: answer, time: new Date() };
  show(answer);
}

const dark = matchMedia("(prefers-color-scheme: dark)");
const followTheme = () =>
  document.documentElement.setAttribute("data-theme", dark.matches ? "dark" : "light");
dark.addEventListener("change", followTheme);
addEventListener("resize", () => lastAnswer && showDrawings(lastAnswer.data));
followTheme();
void poll();
