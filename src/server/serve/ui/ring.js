// The members as a ring, each with its role and its term.
import { byId, svg, update } from "./dom.js";
import { roleOf, termClass } from "./words.js";
/** @import {Member} from "./data.js" */

/** @type {(member: Member, x: number, y: number) => Element} */
function memberShape(member, x, y) {
  const { id, term, answers } = member;
  const role = roleOf(member);
  const width = 14 + 8 * String(term).length;
  const badge = term === null ? [] : [
    svg("rect", { class: "badge", x: 11, y: -33, width, height: 22, rx: 11 }),
    svg("text", { class: "term", x: 11 + width / 2, y: -22 }, String(term))];
  return svg("g",
    { class: `${termClass(term)} ${answers ? role : "silent"}`, transform: `translate(${x} ${y})` },
    svg("circle", { class: "body", r: 28 }),
    ...(role === "leader" ? [svg("circle", { class: "inner", r: 21.5 })] : []),
    svg("text", { class: "number" }, String(id)),
    svg("text", { class: "role", y: 44 }, role), ...badge);
}

/** @param {Member[]} members */
export function showRing(members) {
  const radius = members.length < 2 ? 0 : Math.max(96, 16 * members.length);
  const reach = Math.max(radius, 96) + 64;
  const lowest = radius * (members.length % 2 === 0 ? 1 : Math.cos(Math.PI / members.length));
  const height = radius + lowest + 112;
  byId("ring").setAttribute("viewBox", `${-reach} ${-radius - 44} ${2 * reach} ${height}`);
  update(byId("ring"), [svg("circle", { class: "track", r: radius }), ...members.map((each, i) => {
    const angle = (2 * Math.PI * i) / members.length;
    return memberShape(each, radius * Math.sin(angle), -radius * Math.cos(angle));
  })]);
}
