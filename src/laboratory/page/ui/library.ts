// The scenarios of a lab: those of the page, with its lessons, and those from links and files. The
// session plays them. This class adds their lessons, links and buttons to the page.
import { plainHeader } from "./controls/header";
import { isText } from "./controls/keys";
import type { File as Scenario, Titled } from "./data/core";
import { Unreadable } from "./data/packed";
import type { Run } from "./data/run";
import { el } from "./drawing/dom";
import { lessonLink, linkTo, packedLink } from "./editing/lab-link";
import { openedFrom, partingOf, type Recorded } from "./editing/open-file";
import type { Session } from "./editing/session";
import { Visits } from "./editing/visits";
import { Course, listOf } from "./lessons/course";
import { freePlay, isFreePlay, sizes } from "./lessons/free-play";
import { LessonPanel } from "./lessons/lesson";
import { isLesson } from "./lessons/task";
import { welcome } from "./lessons/welcome";
import type { Surroundings } from "./page";

export interface Host {
  showOnly(elements: HTMLElement[]): void;
  say(words: string): void;
}

type Around = Pick<Surroundings,
  "names" | "groups" | "choose" | "link" | "buttons" | "lesson" | "shows" | "home">;

export class Library {
  private readonly visits: Visits;
  private readonly course: Course;
  private readonly lesson = new LessonPanel({
    choose: (chosen) => this.chooseLesson(chosen),
    showAll: () => this.showLessons(),
    beginAgain: () => void this.session.tryAgain(),
    solved: (number) => this.course.noteSolved(number),
  });
  private readonly buttons = this.makeButtons();
  private readonly shelf: Titled[];
  /** The present scenario, packed for a link. */
  private packed = "";
  private packing: Scenario | null = null;

  constructor(private readonly bundled: Titled[], private readonly session: Session,
    private readonly host: Host) {
    const own = bundled.filter((each) => groupOf(each) === ownFiles);
    const lessons = bundled.filter((each) => groupOf(each) === "Lessons");
    this.shelf = [...new Set([...own, ...sizes.map(freePlay), ...lessons, ...bundled])];
    this.course = new Course(this.shelf);
    this.visits = new Visits(bundled, session,
      { start: () => this.showStart(), first: () => own[0] ?? null });
    for (const file of this.visits.inTab.files) this.placeOf(file, file.path);
    addEventListener("popstate", () => void this.follow());
    addEventListener("paste", (event) => {
      const [link] = /#(?:lab|lesson)=\S+/.exec(event.clipboardData?.getData("text") ?? "") ?? [];
      if (!link || isText(event.target)) return;
      if (location.hash !== link) location.hash = link;
      else {  // there is no new entry and no popstate event
        history.replaceState(null, "");
        void this.follow();
      }
    });
    addEventListener("dragover", (event) => event.preventDefault());
    addEventListener("drop", (event) => {
      event.preventDefault();
      const [file] = event.dataTransfer?.files ?? [];
      if (file) void this.openFile(file);
    });
  }

  /** Opens the scenario in the address, or the one that the page was made for, or the start. */
  async begin(): Promise<void> {
    // Opening a scenario would erase the message about a wrong address.
    if (!await this.follow()) this.showStart();
  }

  /** Call this after each change of the session. */
  changed(): void {
    const { file } = this.session.version;
    // Packs the link in advance, because the browser lets a page copy only at the click itself.
    if (file !== this.packing) {
      this.packing = file;
      void packedLink(file).then((packed) => { if (this.packing === file) this.packed = packed; });
    }
    this.visits.save();
  }

  private showStart(): void {
    const menu = this.menu();
    this.host.showOnly([
      plainHeader({ ...menu, chosen: -1, kind: "Lab" }, { ...menu, more: this.buttons }),
      welcome(this.course.lessons, {
        play: (servers) => void this.visits.open(freePlay(servers)),
        choose: (lesson) => this.chooseLesson(lesson),
        showAll: () => this.showLessons(),
      })]);
  }

  private menu(): Pick<Around, "names" | "groups" | "choose"> {
    return {
      names: this.shelf.map(({ title }) => title),
      groups: this.shelf.map(groupOf),
      choose: (chosen) => void this.visits.resume(this.shelf[chosen]!),
    };
  }

  /** The place of the session's run in the menu, and its surroundings. */
  around(run: Run): { place: number; around: Around } {
    const { file } = this.session.versions[0]!;
    const place = this.placeOf(file, run.title);
    const around: Around = {
      ...this.menu(),
      link: (spot) =>
        linkTo(lessonLink(this.session.version.file, this.bundled) ?? this.packed, spot),
      buttons: this.buttons,
      home: () => this.visits.goHome(),
      ...(isFreePlay(file.path) && { shows: ["logs"] }),
    };
    if (!run.task) return { place, around };
    this.lesson.begin({ title: run.title, about: run.about, task: () => run.task!,
      number: this.course.find(run.title), course: () => this.course.lessons });
    return { place, around: { ...around, lesson: this.lesson, shows: run.task.shows } };
  }

  // Adds a new scenario to the menu. A person's own file replaces an older one of its name.
  private placeOf(scenario: Scenario, title: string): number {
    const own = { ...scenario, title };
    const known = this.shelf.findIndex(({ path }) => path === own.path);
    if (known < 0) return this.shelf.push(own) - 1;
    if (groupOf(own) === ownFiles) this.shelf[known] = own;
    return known;
  }

  private chooseLesson(number: number): void {
    void this.visits.resume(this.shelf[this.course.places[number]!]!);
  }

  private showLessons(): void {
    const list = listOf(this.course, (number) => this.chooseLesson(number));
    document.body.append(list);
    list.showModal();
  }

  private makeButtons(): HTMLElement[] {
    const input = el("input", { type: "file", hidden: true, "aria-label": "Open a file",
      on: { change: () => {
        const [file] = input.files ?? [];
        if (file) void this.openFile(file).then(() => { input.value = ""; });
      } } });
    return [
      el("button", { type: "button", className: "btn quiet lessons",
        on: { click: () => this.showLessons() } }, "Lessons"),
      el("button", { type: "button", className: "btn quiet open",
        title: "Open a scenario or a replay", on: { click: () => input.click() } }, "Open"),
      input,
    ];
  }

  private follow(): Promise<boolean> {
    return this.tell(() => this.visits.follow());
  }

  private openFile(file: File): Promise<boolean> {
    return this.tell(async () => {
      const { scenario, replay } = await openedFrom(file);
      await this.visits.open(scenario);
      if (replay) void this.verify(replay);
    });
  }

  private async verify(replay: Recorded): Promise<void> {
    const run = await this.session.finish();
    if (!run || this.session.checked.mistakes.length > 0) return;
    const parting = partingOf(replay, run);
    this.host.say(parting === null ? "Verified: this is the run of the replay."
      : `This is not the run of the replay: ${parting}.`);
  }

  private async tell(act: () => Promise<void>): Promise<boolean> {
    try {
      await act();
      return true;
    } catch (error) {
      if (!(error instanceof Unreadable)) throw error;
      this.host.say(error.message);
      return false;
    }
  }
}

const ownFiles = "Your files";

// Shipped scenarios have a name such as "disks/lost-disk", others the path of a file.
function groupOf({ path, text }: Scenario): string {
  const [, folder] = /^([\w-]+)\/[\w-]+$/.exec(path) ?? [];
  if (folder === undefined) return ownFiles;
  if (isFreePlay(path)) return "Free play";
  return isLesson(text) ? "Lessons" : folder;
}
