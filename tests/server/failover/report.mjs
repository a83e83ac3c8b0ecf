// As report.py.
import { setTimeout as sleep } from "node:timers/promises";

export async function report(store) {
  for (;;) {
    try {
      const round = await store.get("round");
      const member = (await store.info("raft")).match(/raft_id:(\d+)/)[1];
      await store.set(`seen:${process.argv[2]}`, `${round} ${member}`);
    } catch (error) {
      console.error(String(error));
    }
    await sleep(50);
  }
}
