// The start of a lab: what Raft is for, and a choice between free play and the course.
import { el, svg } from "../drawing/dom";
import { sizes } from "./free-play";
import type { Lesson } from "./lesson";
import { nextSteps } from "./next-steps";

export interface WelcomeActs {
  play(servers: number): void;
  choose(lesson: number): void;
  showAll(): void;
}

export function welcome(course: Lesson[], acts: WelcomeActs): HTMLElement {
  const button = (look: string, name: string, click: () => void): HTMLElement =>
    el("button", { type: "button", className: `btn big ${look}`, on: { click } }, name);
  const next = Math.max(0, course.findIndex(({ isSolved }) => !isSolved));
  return el("main", { className: "welcome" },
    cluster(),
    el("div", { className: "intro" },
      el("h1", {}, "See how servers agree"),
      el("p", {}, "With Raft, several servers keep the same log of commands. So a service " +
        "continues, and forgets nothing, when some of them crash.")),
    choice("Free play", "Watch a running cluster. Crash its servers and cut its links.",
      ...sizes.map((size) => button("", `${size} servers`, () => acts.play(size)))),
    choice("The course", `${course.length} short lessons, each with one idea and one task.`,
      button("go", next === 0 ? "Start the course" : `Continue with lesson ${next + 1}`,
        () => acts.choose(next)),
      button("quiet", "All lessons", () => acts.showAll())),
    course.length > 0 && course.every(({ isSolved }) => isSolved) && nextSteps());
}

const choice = (name: string, words: string, ...buttons: HTMLElement[]): HTMLElement =>
  el("section", { className: "panel choice", "aria-label": name },
    el("h2", {}, name), el("p", {}, words), el("div", { className: "row" }, ...buttons));

// A leader and four followers, each with the same three entries.
function cluster(): SVGSVGElement {
  const spots = [..."ABCDE"].map((name, i) =>
    ({ name, x: 96 * Math.sin(i * 0.4 * Math.PI), y: -84 * Math.cos(i * 0.4 * Math.PI) }));
  const [leader, ...followers] = spots;
  return svg("svg", { class: "cluster t1", viewBox: "-150 -112 300 216", role: "img",
    "aria-label": "Five servers with the same log. One of them leads." },
  ...followers.map(({ x, y }) =>
    svg("path", { class: "link", d: `M${leader!.x} ${leader!.y}L${x} ${y}` })),
  ...spots.map((spot) => svg("g",
    { class: spot === leader ? "leads" : "", transform: `translate(${spot.x} ${spot.y})` },
    svg("circle", { r: 25 }), svg("text", { y: -1 }, spot.name),
    ...[-14, -4, 6].map((x) => svg("rect", { x, y: 5, width: 8, height: 8, rx: 2 })))));
}
