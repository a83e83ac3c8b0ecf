// As append.py.
import { appendFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";

export async function append(store) {
  const name = process.argv[2];
  for (let number = 0; ; number++) {
    try {
      await (store.sadd ?? store.sAdd).call(store, name, [String(number)]);
      appendFileSync(`${name}.acknowledged`, `${number}\n`);
    } catch (error) {
      console.error(String(error));
    }
    await sleep(20);
  }
}
