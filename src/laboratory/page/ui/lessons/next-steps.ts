// What follows the course: the grader and the real cluster, each with its command.
import { el } from "../drawing/dom";

const steps = [
  ["Write your own Raft, and have it graded:",
    "./raftlab grade --new python", "./raftlab grade -- python3 my_raft.py"],
  ["Run a real cluster, and kill its leader:", "./raftlab cluster"],
];

export const nextSteps = (): HTMLElement =>
  el("div", { className: "onward", role: "group", "aria-label": "After the course" },
    el("p", {}, el("b", {}, "Next, in a terminal"), " (release: bin/raftlab)"),
    ...steps.map(([words, ...commands]) => el("p", {}, words!,
      ...commands.map((command) => el("code", { className: "mono" }, command)))));
