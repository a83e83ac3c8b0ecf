// The lab: a page that runs scenarios itself, with the same core as the terminal.
import type { Ask } from "./ask";
import { Core } from "./core";
import { findingsOf } from "./findings";
import { Library, type Titled } from "./library";
import { damaged } from "./open";
import { dataIn, Unreadable } from "./packed";
import { showRun } from "./page";
import type { Run } from "./run";
import { type Landing, Session } from "./session";
import { enter } from "./stage";
import { Tools } from "./tools";

/** The contents of the file beside the core. The lab opens the first scenario. */
interface Shelf {
  scenarios: Titled[];
}

async function open(): Promise<Shelf & { core: Core }> {
  try {
    const [shelf, core] = await Promise.all([
      dataIn("scenarios").json() as Promise<Shelf>,
      Core.start(),
    ]);
    return { ...shelf, core };
  } catch (error) {
    if (error instanceof Unreadable) throw error;
    console.error(error);
    throw new Unreadable(damaged);
  }
}

// Each run builds a new page. The focus goes to the element with the same name.
function focusLike(old: Element | null): void {
  const isLost = document.activeElement === document.body;
  if (!isLost || !(old instanceof HTMLElement) || old === document.body) return;
  const nameOf = (each: HTMLElement): string =>
    each.title || (each.ariaLabel ?? "") || (each.textContent ?? "");
  const again = old.isConnected ? old : [...document.querySelectorAll<HTMLElement>(old.tagName)]
    .find((each) => each.className === old.className && nameOf(each) === nameOf(old));
  again?.focus({ preventScroll: true });
}

enter(async (stage) => {
  const { scenarios, core } = await open();
  const say = (words: string): void => stage.say(words);
  const session = new Session(core, { show, grow, say, changed: () => tools.changed() });
  const tools = new Tools(session, say);
  const library = new Library(scenarios, session,
    { say, goToTime: (time) => stage.shown!.player.goToTime(time) });
  const ask: Ask = (place, condition) => session.why(place, condition);
  /** The number of findings that the page knows. */
  let findings = 0;

  function show(run: Run, { spot, time, place }: Landing): void {
    findings = findingsOf(run).length;
    const { seen, place: chosen, around } = library.around(run);
    const before = spot ? null : stage.shown;
    const { playing, speed, isAtEnd } = before?.player ?? {};
    const at = { ...(spot ?? before!.spot()), run: chosen };
    const isHere = time !== undefined && run.facts[place ?? -1]?.time === time;
    if (time !== undefined) at.place = isHere ? place! : 0;
    const focused = document.activeElement;
    stage.show(run.title,
      () => showRun(seen, at, { ...around, kind: "Lab", say, ask, tools, speed, branching: {
        futures: (...which) => session.futures(run, ...which),
        open: (from, future) => void session.branch(from, future),
      }, measuring: {
        measure: (runs) => session.measure(run, runs),
        open: (measure, value) => void session.openMeasured(run, measure, value),
      }, finish: () => session.finish() }));
    const { player } = stage.shown!;
    if (time !== undefined && !isHere) player.goToTime(time);
    else if (time === undefined && isAtEnd) player.goToEnd();
    if (playing) player.toggle();
    // The ring draws its servers in the next frame.
    requestAnimationFrame(() => requestAnimationFrame(() => focusLike(focused)));
  }

  // The page follows its run. For new findings, a new page begins, because many parts show them.
  function grow(run: Run, rests: boolean): void {
    const { player } = stage.shown!;
    const { end, goesOn } = run;
    if (player.run !== run) Object.assign(player.run, { end, goesOn });  // a lesson's copy
    player.grow();
    const isNew = findings < findingsOf(run).length;
    // At the first one, the alarm does not wait until the core rests.
    if (rests ? isNew || player.run !== run : isNew && findings === 0) show(run, {});
  }

  await library.begin();
});
