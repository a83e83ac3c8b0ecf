// For each lesson, a learner's moves from the moment at which it opens: those of its hint, and a
// plausible wrong attempt with allowed actions.
//
// "A: Crash" and "A – B: Heal" choose from the menu of a server or a link. "wait 200" goes on by
// 200 ms of virtual time.
export const solutions = {
  "course/01-an-election": { right: ["A: Crash"], wrong: ["B: Crash"] },
  "course/02-a-command": { right: ["A: Client request"], wrong: ["B: Client request"] },
  "course/03-the-leader-fails": {
    right: ["A: Connect again"], wrong: ["wait 490", "A: Connect again"],
  },
  "course/04-split-votes": { right: ["B: Crash"], wrong: ["wait 100", "B: Crash"] },
  "course/05-catching-up": { right: ["C: Restart"], wrong: ["A: Client request"] },
  "course/06-a-leader-loses-an-entry": {
    right: ["B: Client request", "A: Connect again"], wrong: ["A: Connect again"],
  },
  "course/07-a-minority": { right: ["C – E: Heal"], wrong: ["A – E: Heal"] },
  "course/08-the-election-restriction": {
    right: ["wait 600", "C: Time out now"], wrong: ["C: Time out now"],
  },
  "course/09-figure-7": { right: ["L: Crash", "wait 400", "L: Restart"], wrong: ["L: Crash"] },
  "course/10-an-old-entry-waits": { right: ["A: Client request"], wrong: ["A: Crash"] },
  "course/11-figure-8": { right: ["S1: Client request"], wrong: ["S1 – S4: Heal"] },
  "course/12-the-disk": {
    right: ["A: Crash", "B: Crash", "C: Crash", "A: Restart", "B: Restart", "C: Restart"],
    wrong: ["A: Crash", "A: Restart"],
  },
  "course/13-pre-vote": { right: ["E: Connect again"], wrong: ["A: Cut off"] },
  "course/14-one-way-links": { right: ["A – B: Cut A → B"], wrong: ["A – B: Cut B → A"] },
  "course/15-duplicates": { right: ["A – C: Heal"], wrong: ["B – C: Heal"] },
  "course/16-snapshots": {
    right: ["C: Crash", "wait 500", "C: Restart"], wrong: ["C: Crash", "wait 20", "C: Restart"],
  },
  "course/17-a-new-server": {
    right: ["D: Connect again"], wrong: ["wait 2250", "D: Connect again"],
  },
  "course/18-a-command-sent-twice": { right: ["A: Crash"], wrong: ["wait 100", "A: Crash"] },
  "course/19-figure-8-without-its-rule": {
    right: ["S1: Crash", "S5: Restart"], wrong: ["S5: Restart", "wait 200", "S1: Crash"],
  },
};
