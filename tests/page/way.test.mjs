// The picture of a place does not depend on the way there.
import assert from "node:assert/strict";
import { test } from "node:test";
import { drawn, open, position, write } from "./support.mjs";

const file = await write("challenge/3-leader-failure", "snapshots/leader-lost-midway");

// The main parts of the page, without hidden elements.
const picture = async (page) => {
  await drawn(page);
  return page.evaluate(() => {
    const parts = [".ring", ".logs", ".queues", "[aria-label='Sentence'] p", ".holds"];
    return parts.map((part) => {
      const copy = document.querySelector(part).cloneNode(true);
      for (const each of copy.querySelectorAll("[display=none], [hidden]")) each.remove();
      // Labels lie beside each other: their order does not matter.
      for (const group of copy.querySelectorAll("g:has(> text.rl)")) {
        group.append(...[...group.children].sort((a, b) => (a.outerHTML < b.outerHTML ? -1 : 1)));
      }
      return copy.outerHTML;
    }).join("\n");
  });
};

// Reports only the first difference, because the whole is long.
function assertSame(now, before, how) {
  const [a, b] = [now, before].map((html) => html.split("<"));
  const at = a.findIndex((part, i) => part !== b[i]);
  const around = (parts) => parts.slice(at - 3, at + 2).join("<");
  if (now !== before) assert.fail(`${how} there is\n${around(a)}\nand forwards\n${around(b)}`);
}

test("the picture is the same forwards, backwards and by a link", async () => {
  for (const run of [1, 2]) {
    const page = await open(file, { hash: `#run=${run}&fact=1` });
    const { facts } = await position(page);
    const go = (fact) => page.evaluate((to) => { location.hash = to; }, `#run=${run}&fact=${fact}`);
    for (let fact = 20; fact < facts - 3; fact += Math.floor(facts / 12)) {
      await go(fact - 2);
      await drawn(page);
      for (const _ of "12") await page.keyboard.press("Shift+ArrowRight");
      const forwards = await picture(page);
      await go(fact + 2);
      await drawn(page);
      for (const _ of "12") await page.keyboard.press("Shift+ArrowLeft");
      assertSame(await picture(page), forwards, `backwards to fact ${fact} of run ${run}`);
      await go(facts);
      await drawn(page);
      await go(fact);
      assertSame(await picture(page), forwards, `by a link to fact ${fact} of run ${run}`);
    }
    await page.close();
  }
});
