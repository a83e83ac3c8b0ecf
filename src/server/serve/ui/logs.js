// Each member's newest entries, aligned by index. An entry has the look that the lab gives it.
import { byId, el, small, update } from "./dom.js";
import { columnsFor, labelledColumns } from "./log-columns.js";
import { memberName, roleLabel } from "./members.js";
import { countOf, termClass } from "./words.js";
/** @import {Data, Member} from "./data.js" */
/** @import {Column} from "./log-columns.js" */

const digitPixels = 8;
const minCellPixels = 28;
const maxColumns = 32; // a member tells the terms of no more entries

/** @type {(member: Member, index: number) => number | undefined} */
function toldTerm({ lastIndex, newestTerms }, index) {
  if (lastIndex === null || newestTerms === null) return undefined;
  return newestTerms[newestTerms.length - 1 - (lastIndex - index)];
}

/** @type {(member: Member, index: number) => boolean} */
const hasCommitted = ({ commitIndex }, index) => index <= (commitIndex ?? 0);

/**
 * A committed entry is the same everywhere, so another member may tell the term of an old one.
 * @type {(member: Member, index: number, members: Member[]) => number | undefined}
 */
function termAt(member, index, members) {
  const witnesses = hasCommitted(member, index)
    ? members.filter((each) => hasCommitted(each, index)) : [member];
  return witnesses.map((each) => toldTerm(each, index)).find((term) => term !== undefined);
}

/** @type {(member: Member, column: Column, members: Member[]) => Element} */
function cell(member, column, members) {
  if (column === "gap") return el("div", { class: "gap" }, "⋯");
  if (column > (member.lastIndex ?? 0)) return el("div", { class: "slot" });
  const term = termAt(member, column, members) ?? null;
  const isCommitted = hasCommitted(member, column);
  const isApplied = isCommitted && column <= (member.applied ?? 0);
  const state = isApplied ? "applied" : isCommitted ? "committed" : "not committed";
  return el("div", {
    class: `e ${termClass(term)}${isCommitted ? " c" : ""}${isApplied ? " a" : ""}`,
    title: `Entry ${countOf(column)}${term === null ? "" : ` of term ${term}`}, ${state}`,
  }, el("span", { class: "id" }, String(term ?? "")));
}

/** @param {Member} member */
function indexesOf({ answers, lastIndex, commitIndex, applied, lag }) {
  if (lastIndex === null || commitIndex === null) return "It has not reported its entries.";
  const told = `last ${countOf(lastIndex)} · commit ${countOf(commitIndex)}`;
  if (!answers || applied === null) return `${told}, when it was last heard`;
  // A member's own applied index is newer than the rest.
  const behind = lag ? ` · ${countOf(lag)} behind` : "";
  return `${told} · applied ${countOf(Math.min(applied, commitIndex))}${behind}`;
}

/** @param {Member} member */
const indexesAtStart = ({ lastIndex }) =>
  `last ${countOf(lastIndex ?? 0)} · which of them are committed is not known yet`;

/** @type {(member: Member, columns: Column[], data: Data) => Element} */
function logOf(member, columns, { status: { id, members, leader }, figures }) {
  const isStarting = member.id === id && !figures.store && leader === null;
  const cells = member.lastIndex === null ? [] : columns.map((each) => cell(member, each, members));
  return el("li", { "data-member": member.id },
    el("p", {}, el("strong", {}, memberName(member, id)), roleLabel(member),
      small(isStarting ? indexesAtStart(member) : indexesOf(member))),
    el("div", { class: "cells", "aria-hidden": "true" }, ...cells));
}

/** @param {Data} data */
export function showLogs(data) {
  const { status } = data;
  const ends = status.members.flatMap((each) => each.lastIndex ?? []);
  const highestTerm = Math.max(0, ...status.members.flatMap((each) => each.newestTerms ?? []));
  const cellPixels = Math.max(minCellPixels, digitPixels * (String(highestTerm).length + 1));
  const scale = byId("indexes");
  const room = Math.max(1, Math.min(maxColumns, Math.floor(scale.clientWidth / cellPixels)));
  const columns = columnsFor(ends, room);
  const labelPixels = digitPixels * (countOf(Math.max(0, ...ends)).length + 1);
  const labelled = labelledColumns(columns, Math.ceil(labelPixels / cellPixels));
  byId("replication").style.setProperty("--columns", String(room));
  update(scale, columns.map((column, place) => el("div", {},
    ...(labelled.has(place) ? [el("span", {}, countOf(Number(column)))] : []))));
  update(byId("logs"), status.members.map((each) => logOf(each, columns, data)));
}
