// Draws docs/member-light.png and docs/member-dark.png, a member's page after a real failover:
// `./dev picture`. It takes a minute, so that the curves are full.
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { clientOf, kill, says, startCluster, visit } from "../tests/page/member-support.mjs";

async function writeFor(clients, seconds) {
  const end = performance.now() + 1000 * seconds;
  await Promise.all(clients.map(async (client, number) => {
    for (let i = 0; performance.now() < end; i++) {
      await client(`SET key-${number}-${i} value`);
      await sleep(20);
    }
  }));
}

/** Members report at different moments. This waits until the leader is just ahead, or level. */
async function dataWithLeaderAhead({ url }) {
  for (;;) {
    const data = await (await fetch(`${url}page.json`)).json();
    const { members, leader } = data.status;
    const { lastIndex } = members.find((each) => each.id === leader);
    const gaps = members.filter((each) => each.answers).map((each) => lastIndex - each.lastIndex);
    if (gaps.every((gap) => gap >= 0 && gap <= 2)) return data;
    await sleep(20);
  }
}

test("a member's page, light and dark", async (context) => {
  const members = await startCluster(context, 3);
  const first = await visit(members[0], []);
  const [, leaderId] = await says(first, /Member (\d) leads term \d+\. All members answer/);
  await first.close();
  const own = members.find((each) => each.id !== Number(leaderId));
  const clients = Array.from({ length: 8 }, () => clientOf(own));
  await writeFor(clients, 35);
  await kill(members[leaderId - 1]);
  await writeFor(clients, 15);
  // With few writes, the reports of the two members are about the same entries.
  const few = writeFor(clients.slice(0, 1), 4);
  await sleep(2000);
  const json = await dataWithLeaderAhead(own);
  await few;
  const page = await visit(own, []);
  await page.setViewportSize({ width: 1280, height: 720 });
  await page.route("**/page.json", (route) => route.fulfill({ json }));
  await page.reload();
  await says(page, /does not answer/);
  const { y, height } = await page.locator("#curves").boundingBox();
  const clip = { x: 0, y: 0, width: 1280, height: y + height + 10 };
  for (const colorScheme of ["light", "dark"]) {
    await page.emulateMedia({ colorScheme });
    await page.locator(`html[data-theme=${colorScheme}]`).waitFor();
    await page.screenshot({ path: `docs/member-${colorScheme}.png`, fullPage: true, clip });
  }
});
