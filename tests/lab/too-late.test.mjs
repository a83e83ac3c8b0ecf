// A lesson says at once when no click can solve it any more. dead-ends.test.mjs checks the verdict.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, open } from "../page/support.mjs";
import { lessonOf, make, nowOf, openLesson } from "./learner.mjs";
import { writeLab } from "./page.mjs";

const file = await writeLab();

// The lesson, the moves that lead to its dead end, the time of that in ms, and the reason.
const deadEnds = [
  [3, ["wait 490", "B: Client request"], 616, /entry 2 of term 2, so no server with SetX=11 can/],
  [4, [], 102, /a majority of the votes of term 1/],
  [6, ["B: Crash", "C: Crash", "A: Connect again", "C: Restart"], 664.542, /has SetX=11 on disk/],
  [9, [], 56, /no server has entry 12 of term 7 any more/],
  [11, [], 305, /entry 2 of term 3, so no server with SetX=2 can/],
  [12, [], 402, /has SetX=1 on disk/],
  [17, [], 2114, /D is no voter/],
  [18, [], 240, /the client has its answer/],
  [19, ["S5: Restart"], 65, /has SetX=2 on disk/],
];

for (const [number, moves, time, reason] of deadEnds) {
  test(`lesson ${number} stops at its dead end, and is open again before it`, async () => {
    const page = await open(file);
    const late = lessonOf(page).getByRole("status").filter({ hasText: /^Too late/ });
    await openLesson(page, number);
    assert.equal(await late.count(), 0);
    await make(page, moves);
    await page.getByLabel("Speed").selectOption("1: a second shows 1 s");
    const play = page.getByRole("button", { name: "Play", exact: true });
    await play.click();
    await late.waitFor();
    await play.waitFor();
    assert.equal(await nowOf(page), time);
    assert.ok((await late.innerText()).startsWith(`Too late: at ${time} ms, `));
    assert.match(await late.innerText(), reason);
    await lessonOf(page).getByRole("button", { name: "Try again" }).waitFor();
    while (await nowOf(page) >= time) {
      await page.keyboard.press("Shift+ArrowLeft");
      await drawn(page);
    }
    assert.equal(await late.count(), 0);
    await page.close();
  });
}

test("a missed hint is no dead end while another way is left", async () => {
  const page = await open(file);
  await openLesson(page, 3);
  // B leads by now, but has no entry 2. So A can win the next election, and commit its own.
  await make(page, ["wait 490", "A: Connect again", "wait 100"]);
  assert.equal(await lessonOf(page).getByText(/^Too late/).count(), 0);
  await make(page, ["B: Crash", "wait 1000", "A: Client request"]);
  await page.keyboard.press("End");
  await lessonOf(page).getByText(/^Solved at/).waitFor();
  await page.close();
});
