// Draws the pictures of the README, docs/page-light.png and docs/page-dark.png: `./dev picture`.
import { test } from "node:test";
import { openLesson } from "../tests/lab/learner.mjs";
import { writeLab } from "../tests/lab/page.mjs";
import { open } from "../tests/page/support.mjs";

test("a lesson, light and dark", async () => {
  const file = await writeLab();
  for (const colorScheme of ["light", "dark"]) {
    const page = await open(file, { colorScheme, viewport: { width: 1280, height: 720 } });
    await openLesson(page, 3);
    await page.screenshot({ path: `docs/page-${colorScheme}.png`, animations: "disabled" });
    await page.close();
  }
});
