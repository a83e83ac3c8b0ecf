// The questions of a page without a core fit the moment.
import assert from "node:assert/strict";
import { test } from "node:test";
import { runsIn } from "./looking.mjs";
import { drawn, factOf, open, write } from "./support.mjs";

const file = await write("challenge/3-leader-failure");

test("no question denies that A leads, from its election on and in an old term", async () => {
  const [{ facts }] = await runsIn(file);
  // A server changes with the arrival of the message, before the fact that names the change.
  const [elected, deposed] = ["becameLeader", "becameFollower"].map((kind) => {
    const { time } = facts.find((fact) => fact.server === "A" && fact.kind === kind);
    return facts.findIndex((fact) => fact.server === "A" && fact.time === time);
  });
  const page = await open(file);
  await page.keyboard.press("w");
  const why = page.getByRole("region", { name: "Why", exact: true });
  const next = await page.getByRole("button", { name: /^Next fact/ }).elementHandle();
  for (let place = await factOf(page) - 1; place < deposed; ++place) {
    await drawn(page);
    const said = await why.innerText();
    const wanted = place < elected ? "Why is there no leader?" : "Why does A lead?";
    assert.ok(said.includes(wanted), `${place}: ${said}`);
    if (place >= elected) assert.doesNotMatch(said, /A not leader|no leader\?/, `${place}`);
    await next.evaluate((button) => button.click());
  }
  await page.close();
});
