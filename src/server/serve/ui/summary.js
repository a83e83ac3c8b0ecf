// The sentences at the top: who leads, or who was lost and what happens next.
import { byId, el, update } from "./dom.js";
import { quorumOf } from "./figures.js";
import { memberName } from "./members.js";
import { numbersOf, timeOf } from "./words.js";
/** @import {Data, Member, Status} from "./data.js" */

/**
 * @typedef {{state: "well" | "warning" | "alarm", headline: string, reason: string, next?: string,
 *   offersOthers?: boolean}} Summary
 */

/** @type {(summary: Summary, status?: Status) => void} */
function show({ state, headline, reason, next = "", offersOthers = false }, status) {
  const others = !offersOthers || !status ? []
    : status.members.filter((each) => each.id !== status.id && each.httpAddress !== null)
      .map((each) => memberName(each, status.id));
  update(byId("headline"), [headline]);
  update(byId("reason"), [reason]);
  update(byId("next"), next ? [next] : []);
  update(byId("others"), others.length > 0 ? [el("span", {}, "Try another page:"), ...others] : []);
  byId("summary").className = state;
  document.title = `${headline} Raftlab`;
}

/** @param {Member[]} silent */
function whoIsSilent(silent) {
  if (silent.length === 0) return "All members answer.";
  return silent.length === 1 ? `Member ${numbersOf(silent)} does not answer.`
    : `Members ${numbersOf(silent)} do not answer.`;
}

/** @param {Data} data */
function whoWasLost({ status, history }) {
  const silent = status.members.filter((each) => !each.answers);
  const last = history.leaders.filter((each) => each.leader !== null).at(-1);
  if (!last) return whoIsSilent(silent);
  const who = last.leader === status.id ? "This member" : `Member ${last.leader}`;
  return silent.length === 1 && silent[0]?.id === last.leader
    ? `${who} led term ${last.term}, and does not answer.`
    : `${who} led term ${last.term}. ${whoIsSilent(silent)}`;
}

/** @param {Member[]} members */
function howToRegainMajority(members) {
  const lost = members.filter((each) => each.voter && !each.answers);
  const needed = -quorumOf(members).spare;
  const who = needed === 1 ? `member ${numbersOf(lost, "disjunction")} is`
    : `${needed} of the members ${numbersOf(lost)} are`;
  return `This member serves no data. When ${who} back with the data directory, the cluster ` +
    "elects a leader, and has every acknowledged write. If this member is only cut off, " +
    "the others go on.";
}

/** @type {(data: Data) => Summary} */
function withoutLeader(data) {
  const { status, noQuorum, awaitsElection } = data;
  const headline = "There is no leader.";
  if (noQuorum) {
    return { state: "alarm", headline, reason: `${whoWasLost(data)} ${noQuorum}`,
      next: howToRegainMajority(status.members), offersOthers: true };
  }
  if (!awaitsElection) return { state: "alarm", headline, reason: status.problem ?? "" };
  return { state: "alarm", headline, reason: whoWasLost(data),
    next: "A majority answers, so it elects a leader after an election timeout. " +
      "Commands wait until then." };
}

/** @type {(data: Data) => Summary} */
function summaryOf(data) {
  const { id, leader, term, problem, members } = data.status;
  const isWrong = members.some((each) => each.id === id && each.diverged);
  if (data.stuck || isWrong) {
    return { state: "alarm", headline: `This member is ${data.stuck ? "stuck" : "wrong"}.`,
      reason: data.stuck || (problem ?? ""), offersOthers: true };
  }
  if (leader === null) return withoutLeader(data);
  const silent = members.filter((each) => !each.answers);
  return { state: silent.length > 0 || members.some((each) => each.problem) ? "warning" : "well",
    headline: `Member ${leader} leads term ${term}.`, reason: problem ?? whoIsSilent(silent) };
}

/** @param {Data} data */
export const showSummary = (data) => show(summaryOf(data), data.status);

/** @type {(why: "loading" | "silent", last: ?{data: Data, time: Date}) => void} */
export function showNoAnswer(why, last) {
  show({
    state: "alarm",
    headline: `This member ${why === "loading" ? "is loading its data" : "does not answer"}.`,
    reason: last ? `The page shows what it said at ${timeOf(last.time)}, and keeps asking.`
      : "The page keeps asking.",
    offersOthers: true,
  }, last?.data.status);
}
