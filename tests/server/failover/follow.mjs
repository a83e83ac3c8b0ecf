// As follow.py. These libraries subscribe again by themselves.
import { setTimeout as sleep } from "node:timers/promises";

export async function follow(store) {
  const work = process.argv[2];
  const isGlide = "getPubSubMessage" in store;
  if (work === "subscribe" && isGlide) {
    await store.subscribeLazy(["rounds"]);
    for (;;) console.log(await store.getPubSubMessage());
  }
  if (work === "subscribe") {
    store.on("message", console.log);
    return store.subscribe("rounds", console.log);
  }
  const pop = (store.blPop ?? store.blpop).bind(store);
  for (;;) {
    try {
      console.log(await (work === "get" ? store.get("round") : pop([process.env.LIST], 2)));
    } catch (error) {
      console.error(String(error));
    }
    await sleep(200);
  }
}
