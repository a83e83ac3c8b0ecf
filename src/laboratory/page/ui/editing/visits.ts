// The lab's entries in the browser's history. Each keeps its scenario and the person's changes, so
// that Back, Forward and a reload restore them. A lesson's last change also outlasts the tab.
import type { File } from "../data/core";
import { bookmarkIn, lessonLink } from "./lab-link";
import type { Session } from "./session";
import type { Change } from "./version";

interface Visit {
  opened: File;
  change: Change | null;
  /** The page's own text of this scenario at that time, if it had one. */
  bundledText: string | undefined;
}

export class Visits {
  private last: Promise<unknown> = Promise.resolve();
  private pendingNavigations = 0;

  constructor(private readonly bundled: File[], private readonly session: Session,
    private readonly show: { start(): void; first(): Promise<void> }) {}

  /** Opens a scenario in a new entry. Returns false if it has mistakes. */
  async open(file: File): Promise<boolean> {
    if (!await this.session.open(file)) return false;
    this.write("pushState");
    await this.resume(this.kept(file));
    return true;
  }

  goHome(): void {
    history.pushState("start", "", addressWith(""));
    this.show.start();
  }

  /** Saves the session's present version in the present entry. */
  save(): void {
    if (this.pendingNavigations > 0) return;
    const visit = this.write("replaceState");
    if (!lessonLink(visit.opened, this.bundled)) return;
    try {
      localStorage.setItem(keyOf(visit.opened), JSON.stringify(visit));
    } catch {
      // The browser may forbid storage. Then only the history keeps the change.
    }
  }

  /** Shows the present entry. Throws Unreadable, which says what is wrong with its address. */
  follow(): Promise<boolean> {
    ++this.pendingNavigations;
    const shown = this.last.then(() => this.showEntry()).finally(() => --this.pendingNavigations);
    this.last = shown.catch(() => undefined);
    return shown;
  }

  private async showEntry(): Promise<boolean> {
    const visit = history.state as Visit | "start" | null;
    if (visit === "start") this.show.start();
    else if (visit) return this.restore(visit);
    else if (location.hash === "") await this.show.first();
    else {
      const { scenario, spot } = await bookmarkIn(location.hash, this.bundled);
      if (!await this.session.open(scenario, spot)) return false;
      // A link to a moment means the sender's run.
      if (spot.place === null) await this.resume(this.kept(scenario));
    }
    return true;
  }

  private async restore(visit: Visit): Promise<boolean> {
    const { opened, bundledText } = visit;
    // An author who writes the page again and reloads it must see the new text.
    const newest = this.bundledAs(opened);
    if (newest && newest.text !== bundledText) return this.session.open(newest);
    const link = await bookmarkIn(location.hash, this.bundled).catch(() => null);
    if (!await this.session.open(opened, link?.spot)) return false;
    await this.resume(this.kept(opened) ?? visit);
    return true;
  }

  private async resume(visit: Visit | null): Promise<void> {
    if (visit?.change) await this.session.resume(visit.change);
  }

  /** The last saved visit to a lesson in any tab, unless the lesson's text has changed since. */
  private kept(lesson: File): Visit | null {
    try {
      const visit = JSON.parse(localStorage.getItem(keyOf(lesson)) ?? "null") as Visit | null;
      return lesson.seed === undefined && visit?.opened.text === lesson.text ? visit : null;
    } catch {
      return null;
    }
  }

  private write(how: "pushState" | "replaceState"): Visit {
    const { file: opened } = this.session.versions[0]!;
    const { before, file, says, time, mine, task } = this.session.version;
    const change = before && { file, says, time, mine, task };
    const visit: Visit = { opened, change, bundledText: this.bundledAs(opened)?.text };
    history[how](visit, "", addressWith(lessonLink(opened, this.bundled) ?? ""));
    return visit;
  }

  private bundledAs({ path }: File): File | undefined {
    return this.bundled.find((each) => each.path === path);
  }
}

const keyOf = ({ path }: File): string => `raftlab-work:${path}`;
const addressWith = (fragment: string): string => location.href.split("#")[0] + fragment;
