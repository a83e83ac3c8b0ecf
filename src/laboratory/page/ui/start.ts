// The first script of the lab: unpacks the page's style and its own script, and puts them to work.
// The content security policy names them by their hashes, so no other text can take their place.
import { damaged } from "./data/open";
import { dataIn, Unreadable } from "./data/packed";
import { el } from "./drawing/dom";

async function start(): Promise<void> {
  const [style, page] = await Promise.all([dataIn("style").text(), dataIn("page").text()]);
  document.head.append(el("style", {}, style), el("script", {}, page));
}

start().catch((error: unknown) => {
  const words = error instanceof Unreadable ? error.message : damaged;
  document.body.replaceChildren(el("main", {}, el("p", { role: "alert" }, words)));
});
