// The lab: a page that runs scenarios itself, with the same core as the terminal.
import { Core, type Titled } from "./data/core";
import type { Landing } from "./data/landing";
import { damaged } from "./data/open";
import { dataIn, Unreadable } from "./data/packed";
import type { Run } from "./data/run";
import { Session } from "./editing/session";
import { Tools } from "./editing/tools";
import { freeSpeed, isFreePlay } from "./lessons/free-play";
import type { Ask } from "./panels/ask";
import { findingsOf } from "./panels/findings";
import { Library } from "./library";
import { showRun } from "./page";
import { enter } from "./stage";

/** The contents of the file beside the core. */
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
  const course = scenarios.filter(({ path }) => path.startsWith("course/"));
  const session = new Session(core, course, { show, grow, say, changed() {
    tools.changed();
    library.changed();
  } });
  const tools = new Tools(session, say);
  const library = new Library(scenarios, session,
    { say, showOnly: (elements) => stage.showOnly(elements) });
  const ask: Ask = (place, condition) => session.why(place, condition);
  /** The number of findings that the page knows. */
  let findings = 0;

  function show(run: Run, { spot, time, place = Infinity, isChange, isClick }: Landing): void {
    findings = findingsOf(run).length;
    const { place: chosen, around } = library.around(run);
    if (!spot && !stage.shown) return;  // the person has gone to the start
    if (spot) say("");  // a message is about the scenario before
    const before = spot ? null : stage.shown;
    const { playing, speed, isAtEnd } = before?.player ?? {};
    const at = { ...(spot ?? before!.spot()), run: chosen };
    if (time !== undefined) Object.assign(at, { place, time });
    const focused = document.activeElement;
    stage.show(run.title,
      () => showRun(run, at, { ...around, kind: "Lab", say, ask, tools, speed, branching: {
        futures: (...which) => session.futures(run, ...which),
        open: (from, future) => void session.branch(from, future),
      }, measuring: {
        measure: (runs) => session.measure(run, runs),
        open: (measure, value) => void session.openMeasured(run, measure, value),
      }, finish: () => session.finish() }));
    if (spot) scrollTo(0, 0);  // a phone has a lesson's task at the top
    if (spot && session.checked.mistakes.length > 0) tools.editor.open(true);
    const { player } = stage.shown!;
    if (isChange) player.showEffect();
    if (time === undefined && isAtEnd) player.goToEnd();
    player.isSteady = isFreePlay(run.path);
    const isStart = player.isSteady && spot?.place === null;
    if (isStart) {
      player.speed = freeSpeed;
      if (time === undefined) player.goToTime(0);
      say("Click a server, a link or a message to disturb it.");
    }
    // A click that solves a task plays to the result.
    const isSolution = isClick === true && (run.task?.solved ?? -1) > time!;
    if (playing || isStart || isSolution) player.toggle();
    if (player.playing && isClick) player.linger();
    // The ring draws its servers in the next frame.
    requestAnimationFrame(() => requestAnimationFrame(() => focusLike(focused)));
  }

  // The page follows its run. For new findings, a new page begins, because many parts show them.
  function grow(run: Run, rests: boolean): void {
    stage.shown?.player.grow();
    const isNew = findings < findingsOf(run).length;
    // At the first one, the alarm does not wait until the core rests.
    if (isNew && (rests || findings === 0)) show(run, {});
  }

  history.scrollRestoration = "manual";
  await library.begin();
});
