// The lab's entries in the browser's history. Back, Forward, a reload and the menu restore the
// person's work on a scenario. Work on a lesson also outlasts the tab.
import type { File } from "../data/core";
import type { Spot } from "../data/link";
import { bookmarkIn, lessonLink } from "./lab-link";
import type { Session } from "./session";
import type { Version } from "./version";
import { type Stored, textOf, type Work, workIn, workOf, Works } from "./work";

type Visit = Stored & {
  /** The page's own text of this scenario at that time, if it had one. */
  bundledText: string | undefined;
};

export class Visits {
  readonly inTab = new Works(() => sessionStorage);
  private readonly inBrowser = new Works(() => localStorage);
  /** The session's version at the last save. */
  private saved: Version | null = null;
  /** The version in the present entry. */
  private entered: Version | null = null;
  private last: Promise<unknown> = Promise.resolve();
  private pendingNavigations = 0;

  constructor(private readonly bundled: File[], private readonly session: Session,
    private readonly show: { start(): void; first(): File | null }) {}

  /** Opens a scenario in a new entry, as it is. Earlier work on it is another future. */
  open(file: File): Promise<void> {
    return this.navigate(async () => {
      await this.begin(file);
      this.write("pushState", this.address);
    });
  }

  /** Opens a scenario in a new entry, with the latest work on it. */
  resume(file: File): Promise<void> {
    return this.navigate(async () => {
      await this.begin(file, this.latest(file));
      this.write("pushState", this.address);
    });
  }

  goHome(): void {
    history.pushState("start", "", addressWith(""));
    this.show.start();
  }

  /** Call this after each change of the session, even after each letter. */
  save(): void {
    const { version, isStale } = this.session;
    const [saved, entered] = [this.saved, this.entered];
    this.saved = version;
    const isStored = version === saved || this.store(version, saved);
    if (version === entered || this.pendingNavigations > 0 || history.state === "start") return;
    // Browsers limit how often an entry changes, so further letters wait until they are played.
    if (!isStale || !isStored || !entered?.before) this.write("replaceState", this.address);
  }

  /** Shows the present entry. Throws Unreadable, which says what is wrong with its address. */
  follow(): Promise<void> {
    return this.navigate(async () => {
      const visit = history.state as Visit | "start" | null;
      if (visit === "start") return this.show.start();
      if (visit) return this.restore(visit);
      const { href } = location;
      const { scenario, spot } = location.hash === ""
        ? { scenario: this.show.first(), spot: undefined }
        : await bookmarkIn(location.hash, this.bundled);
      if (!scenario) return this.show.start();
      // A link to a moment means the sender's run.
      await this.begin(scenario, (spot?.place ?? null) === null ? this.latest(scenario) : undefined,
        spot);
      if (history.state === null && location.href === href) this.write("replaceState", href);
    });
  }

  private navigate(act: () => Promise<void>): Promise<void> {
    ++this.pendingNavigations;
    const shown = this.last.then(act).finally(() => --this.pendingNavigations);
    this.last = shown.catch(() => undefined);
    return shown;
  }

  private async restore(visit: Visit): Promise<void> {
    const work = workIn(visit);
    const { opened, changes } = work;
    // The tab's storage has the last letters, and what was done since in other entries.
    const stored = this.inTab.on(opened.path).filter((each) => each.opened.text === opened.text);
    const now = changes.length === 0 ? work
      : stored.find((each) => textOf(each) === textOf(work)) ?? stored.at(-1) ?? work;
    if (now.changes.length > 0) this.inTab.put(now, textOf(now));
    // An author who writes the page again and reloads it must see the new text.
    const newest = this.bundledAs(opened);
    if (newest && newest.text !== visit.bundledText) return this.begin(newest, this.latest(newest));
    const link = await bookmarkIn(location.hash, this.bundled).catch(() => null);
    await this.begin(opened, now, link?.spot);
  }

  private async begin(file: File, work?: Work, spot?: Spot): Promise<void> {
    const others = new Map(this.worksOn(file).map((each) => [textOf(each), each.changes]));
    others.delete(work ? textOf(work) : file.text);
    await this.session.open(file,
      { changes: work?.changes ?? [], others: [...others.values()], ...(spot && { spot }) });
    this.entered = this.session.version;
  }

  /** From the oldest; those of this tab come last. */
  private worksOn({ path }: File): Work[] {
    return [...this.inBrowser.on(path), ...this.inTab.on(path)];
  }

  private latest(file: File): Work | undefined {
    return this.worksOn(file).findLast(({ opened }) => opened.text === file.text);
  }

  // Returns false if the browser refuses.
  private store(version: Version, before: Version | null): boolean {
    const work = workOf(version);
    // Opening a scenario continues nothing of the one before.
    if (!before || workOf(before).opened !== work.opened) {
      return work.changes.length === 0 || this.inTab.put(work, textOf(work));
    }
    if (lessonLink(work.opened, this.bundled)) this.inBrowser.put(work, before.file.text);
    return this.inTab.put(work, before.file.text);
  }

  private get address(): string {
    return addressWith(lessonLink(this.session.versions[0]!.file, this.bundled) ?? "");
  }

  private write(how: "pushState" | "replaceState", address: string): void {
    this.entered = this.session.version;
    const work = workOf(this.entered);
    const visit: Visit = { ...work, bundledText: this.bundledAs(work.opened)?.text };
    history[how](visit, "", address);
  }

  private bundledAs({ path }: File): File | undefined {
    return this.bundled.find((each) => each.path === path);
  }
}

const addressWith = (fragment: string): string => location.href.split("#")[0] + fragment;
