// The table of the members, with their addresses and the links to their pages.
import { byId, el, small, update } from "./dom.js";
import { countOf, roleOf, sizeOf } from "./words.js";
/** @import {Data, Member} from "./data.js" */

/**
 * The member's name, as a link if it is another member and has a page.
 * @type {(member: Member, ownId: number) => Element}
 */
export function memberName({ id, httpAddress }, ownId) {
  return httpAddress === null || id === ownId ? el("span", {}, `Member ${id}`)
    : el("a", { href: `http://${httpAddress}/` }, `Member ${id}`);
}

/** @param {Member} member */
export const roleLabel = (member) =>
  el("span", member.answers && !member.diverged ? {} : { class: "trouble" }, roleOf(member));

/** @type {(member: Member, ownId: number) => Element} */
function memberRow(member, ownId) {
  const { id, address, clientAddress, term, lag, diskBytes, freeBytes } = member;
  const { knownVersion, allowedVersion } = member;
  const hold = allowedVersion === knownVersion ? "" : `, held at ${allowedVersion}`;
  return el("tr", {},
    el("th", { scope: "row" }, memberName(member, ownId), id === ownId ? " (this one)" : "",
      small(clientAddress === null ? "" : `clients: ${clientAddress}`), small(`peer: ${address}`),
      small(knownVersion === null ? "" : `supports version ${knownVersion}${hold}`)),
    el("td", {}, roleLabel(member), small(term === null ? "" : `term ${term}`)),
    el("td", {}, lag === null ? "unknown" : countOf(lag)),
    el("td", {}, diskBytes === null ? "–" : sizeOf(diskBytes),
      small(freeBytes === null ? "" : `${sizeOf(freeBytes)} free`)));
}

/** @param {Data} data */
export function showMembers({ status: { id, members, problem, version, alarms }, whyNotRaised }) {
  update(byId("members"), members.map((each) => memberRow(each, id)));
  update(byId("version"), id ? [`Version ${version} is in force. ${whyNotRaised}`] : []);
  const own = alarms.map((each) => each.message).filter((message) => message !== problem);
  const others = members.filter((each) => each.problem && each.problem !== problem)
    .map((each) => `Member ${each.id} says: ${each.problem}`);
  update(byId("problems"), [...own, ...others].map((text) => el("li", {}, text)));
}
