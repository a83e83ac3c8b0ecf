// The row of figures: failures that the cluster survives, keys, memory, clients and version.
import { byId, el, small, update } from "./dom.js";
import { countOf, plural, sizeOf } from "./words.js";
/** @import {Data, Member, Store} from "./data.js" */

/**
 * `spare` is how many of the voters that answer may fail. It is negative without a majority.
 * @param {Member[]} members
 */
export function quorumOf(members) {
  const voters = members.filter((each) => each.voter);
  const answering = voters.filter((each) => each.answers).length;
  const majority = Math.floor(voters.length / 2) + 1;
  return { voters: voters.length, answering, majority, spare: answering - majority };
}

/** @type {(name: string, value: string, detail: string, isTrouble?: boolean) => Element} */
const figure = (name, value, detail, isTrouble = false) =>
  el("div", { class: "panel" }, el("dt", {}, name),
    el("dd", {}, el("strong", isTrouble ? { class: "trouble" } : {}, value), small(detail)));

/** @param {Member[]} members */
function survival(members) {
  const { voters, answering, majority, spare } = quorumOf(members);
  const name = "The cluster survives";
  if (voters === 0) return figure(name, "unknown", "no voter is known");
  const detail = `${answering} of ${plural(voters, "voter")} up, ${majority} needed`;
  if (spare < 0) return figure("The cluster lacks", plural(-spare, "voter"), detail, true);
  if (spare > 0) return figure(name, plural(spare, "more failure"), detail);
  return figure(name, "no more failures", detail, answering < voters);
}

/** @param {Store} store */
const dataSize = ({ dataBytes, maxDataBytes }) =>
  sizeOf(dataBytes) + (maxDataBytes === 0 ? "" : ` of ${sizeOf(maxDataBytes)}`);

/** @param {Data} data */
export function showFigures({ status, figures }) {
  const { store, residentBytes, clients, blockedClients } = figures;
  update(byId("figures"), [
    survival(status.members),
    store ? figure("Keys", countOf(store.keys), "in all databases")
      : figure("Keys", "not known yet", "until this member has applied its log"),
    figure("Memory", residentBytes === null ? "unknown" : sizeOf(residentBytes),
      `data: ${store ? dataSize(store) : "not known yet"}`),
    figure("Clients", countOf(clients), `at this member, ${countOf(blockedClients)} blocked`),
    figure("Release", figures.release, `version ${status.version} in force`)]);
}
