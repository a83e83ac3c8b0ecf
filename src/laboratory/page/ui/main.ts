// A replay: opens the runs that the page carries, and shows the one that the address names.
import { read, type Spot, write } from "./data/link";
import { open } from "./data/open";
import { withSeed } from "./data/seed";
import { el } from "./drawing/dom";
import { linkTo, packedLink } from "./editing/lab-link";
import { showRun } from "./page";
import { enter } from "./stage";

const beginning: Spot = { run: 0, place: null, server: null, tab: null };

enter(async (stage) => {
  const runs = await open();
  const names = runs.map(({ title }) => title);
  let chosen = -1;
  /** The run's scenario, packed for a link in advance, as in a lab. */
  let packed = "";
  const takeOver = el("button", { type: "button", className: "btn quiet over",
    title: "Continue in a lab, and change what happens", on: { click: copy } }, "Take over");

  function copy(): void {
    const link = linkTo(packed, stage.shown!.spot());
    navigator.clipboard.writeText(link).then(
      () => stage.say("Copied. Open a lab (raftlab lab) and press Ctrl V: it continues from here."),
      () => stage.say("This browser does not let the page copy."));
  }

  function show(spot: Spot): void {
    if (chosen === spot.run) return stage.shown!.goTo(spot);
    chosen = spot.run;
    const run = runs[chosen]!;
    void packedLink({ path: run.path, text: withSeed(run.scenario, run.seed) })
      .then((link) => { if (runs[chosen] === run) packed = link; });
    const around = { names, kind: "Replay", choose, say: (words: string) => stage.say(words),
      buttons: run.foreign ? [] : [takeOver] };
    stage.show(run.title, () => showRun(run, spot, around));
  }

  function choose(run: number): void {
    const spot = { ...beginning, run };
    history.replaceState(null, "", write(spot));
    show(spot);
  }

  function follow(): void {
    const spot = read(location.hash, runs);
    if (!spot) stage.say("This link does not fit this file. The page shows its beginning.");
    show(spot ?? beginning);
  }

  addEventListener("hashchange", follow);
  follow();
});
