// Numbers, times and roles as text.
/** @import {Member} from "./data.js" */

const termColours = 8;

/** The class with a term's colours, as in the lab. @param {?number} term */
export const termClass = (term) => (term ? `t${((term - 1) % termColours) + 1}` : "t0");

/** @param {number} number */
export const countOf = (number) => number.toLocaleString("en");

/** "1 failure", "2 failures". @type {(number: number, noun: string) => string} */
export const plural = (number, noun) => `${countOf(number)} ${noun}${number === 1 ? "" : "s"}`;

/** @param {number} bytes */
export function sizeOf(bytes) {
  const units = ["B", "KiB", "MiB", "GiB", "TiB"];
  const power = Math.min(Math.floor(Math.log2(bytes || 1) / 10), units.length - 1);
  return `${(bytes / 1024 ** power).toFixed(power > 0 ? 1 : 0)} ${units[power]}`;
}

/** With at most two digits that are not 0. @param {number} microseconds */
export function durationOf(microseconds) {
  const rounded = Number(microseconds.toPrecision(2));
  if (rounded < 1e3) return `${rounded} µs`;
  return rounded < 1e6 ? `${rounded / 1e3} ms` : `${rounded / 1e6} s`;
}

/** In the reader's time zone, with the date unless it is today's. @param {Date} time */
export function timeOf(time) {
  const ofDay = `${time.toTimeString().slice(0, 8)}.${`${1000 + time.getMilliseconds()}`.slice(1)}`;
  const isToday = time.toDateString() === new Date().toDateString();
  return isToday ? ofDay : `${time.toLocaleDateString()} ${ofDay}`;
}

/** A member may answer before it has told its role. @param {Member} member */
export function roleOf({ answers, role, voter, diverged, standby }) {
  if (diverged) return "wrong";
  if (!answers) return "no answer";
  if (standby) return "standby";
  return voter || role === "leader" ? role ?? "answers" : "learner";
}

/** "2, 3 and 4". @type {(members: Member[], type?: "conjunction" | "disjunction") => string} */
export const numbersOf = (members, type = "conjunction") =>
  new Intl.ListFormat("en-GB", { type }).format(members.map((each) => String(each.id)));
