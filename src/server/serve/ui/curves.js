// The curves of the last minutes. A line marks each election, and a band each time without a
// leader.
import { byId, svg, update } from "./dom.js";
import { countOf, durationOf, plural, termClass } from "./words.js";
/** @import {History, LeaderChange, Point} from "./data.js" */

/**
 * @typedef {{ticks: number[], share: (value: number) => number}} Scale `share` is from 0 to 1.
 * @typedef {{id: string, valueOf: (point: Point) => ?number, scaleFor: (values: number[]) => Scale,
 *   tick: (value: number) => string, text: (value: number) => string, none: string}} Curve
 * @typedef {(age: number) => number} TimeAxis
 */

const minute = 60_000;
const box = { left: 52, top: 22, bottom: 112, height: 132 };
const markPixels = 52;

/** From 0 to a round number. @type {(values: number[]) => Scale} */
function linearScale(values) {
  const highest = Math.max(2, ...values);
  const power = 10 ** Math.floor(Math.log10(highest));
  const top = power * ([1, 2, 4, 6, 8].find((each) => each * power >= highest) ?? 10);
  return { ticks: [0, top / 2, top], share: (value) => value / top };
}

/** A wait for an election is a thousand times the usual time. @type {typeof linearScale} */
function logarithmicScale(values) {
  const powers = (values.length > 0 ? values : [1000]).map((each) => Math.log10(each || 1));
  const low = Math.floor(Math.min(...powers));
  const step = Math.max(1, Math.ceil((Math.max(...powers) - low) / 3));
  const steps = Math.max(2, Math.ceil((Math.max(...powers) - low) / step));
  return {
    ticks: Array.from({ length: steps + 1 }, (_, i) => 10 ** (low + i * step)),
    share: (value) => (Math.log10(value || 1) - low) / (steps * step),
  };
}

const times = { scaleFor: logarithmicScale, tick: durationOf, text: durationOf };

/** @type {Curve[]} */
const curves = [
  { id: "commands", valueOf: (point) => (1000 * point.commands) / point.length,
    scaleFor: linearScale, tick: new Intl.NumberFormat("en", { notation: "compact" }).format,
    text: (value) => `${countOf(Math.round(value))} per second`, none: "" },
  { id: "latency", valueOf: (point) => point.latency, ...times, none: "no request" },
  { id: "sync", valueOf: (point) => point.sync, ...times, none: "no write" },
];

/** @type {(leaders: LeaderChange[], x: TimeAxis, span: number) => Element[]} */
function bandsWithoutLeader(leaders, x, span) {
  return leaders.flatMap(({ age, leader }, i) => {
    const endAge = leaders[i + 1]?.age ?? 0;
    if (leader !== null || endAge > span) return [];
    const width = Math.max(2, x(endAge) - x(age));
    return svg("rect", { class: "leaderless", x: x(endAge) - width, width, y: box.top,
      height: box.bottom - box.top });
  });
}

/**
 * If elections follow each other closely, only the last has its term as a label.
 * @type {(elections: LeaderChange[], x: TimeAxis) => Element[]}
 */
function electionMarks(elections, x) {
  return elections.map(({ age, term, leader }, i) => {
    const next = elections[i + 1];
    const hasRoom = !next || x(next.age) - x(age) > markPixels;
    return svg("g", { class: `election ${termClass(term)}` },
      svg("title", {}, `Member ${leader} was elected for term ${term}`),
      svg("line", { x1: x(age), x2: x(age), y1: 4, y2: box.bottom }),
      svg("text", { x: x(age) - 4, y: 14 }, hasRoom ? `term ${term}` : ""));
  });
}

/**
 * A point without a value breaks the line. A point between two such gaps becomes a dot.
 * @type {(points: Point[], curve: Curve, x: TimeAxis, y: (value: number) => number) => string}
 */
function pathOf(points, { valueOf }, x, y) {
  return points.map((point, i) => {
    const value = valueOf(point);
    if (value === null) return "";
    const before = points[i - 1];
    const place = `${x(point.age).toFixed(1)} ${y(value).toFixed(1)}`;
    return before && valueOf(before) !== null ? `L${place}` : `M${place}h0`;
  }).join("");
}

/** @type {(curve: Curve, history: History, span: number) => void} */
function showCurve(curve, { points, leaders }, span) {
  const picture = byId(`${curve.id}-curve`);
  const right = picture.clientWidth - 2;
  const values = points.flatMap((point) => curve.valueOf(point) ?? []);
  const { ticks, share } = curve.scaleFor(values);
  /** @type {TimeAxis} */
  const x = (age) => right - (right - box.left) * Math.min(1, age / span);
  /** @param {number} value */
  const y = (value) => box.bottom - (box.bottom - box.top) * share(value);
  const elections = leaders.filter((each) => each.elected && each.age <= span);
  update(picture, [
    ...bandsWithoutLeader(leaders, x, span),
    ...ticks.map((tick) => svg("g", { class: "tick" },
      svg("line", { x1: box.left, x2: right, y1: y(tick), y2: y(tick) }),
      svg("text", { x: box.left - 6, y: y(tick) + 4 }, curve.tick(tick)))),
    svg("text", { x: box.left, y: box.height - 4 }, `${span / minute} min ago`),
    svg("text", { class: "now", x: right, y: box.height - 4 }, "now"),
    ...electionMarks(elections, x),
    svg("path", { class: "values", d: pathOf(points, curve, x, y) })]);
  const highest = values.length > 0 ? `at most ${curve.text(Math.max(...values))}` : "no value";
  picture.setAttribute("aria-label",
    `The last ${plural(span / minute, "minute")}: ${highest}, ` +
    plural(elections.length, "election"));
  const last = points.at(-1);
  const value = last ? curve.valueOf(last) : null;
  update(byId(`${curve.id}-now`), [value === null ? curve.none : curve.text(value)]);
}

/** The time axis grows by whole minutes with the member's history. @param {History} history */
export function showCurves(history) {
  const kept = history.points.reduce((sum, point) => sum + point.length, 0);
  const span = minute * Math.max(1, Math.ceil(kept / minute));
  const points = history.points.filter((each) => each.age <= span);
  for (const curve of curves) showCurve(curve, { ...history, points }, span);
}
