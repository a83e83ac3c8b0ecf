// The servers at the left of a space-time diagram, each beside its lane, as they are at present.
import type { Control, Moment } from "../data/moment";
import type { Run } from "../data/run";
import { attribute, el, text } from "../drawing/dom";
import { roleWord, serverIcon } from "../drawing/shapes";
import { yOf, type Sight } from "./sight";

interface Row {
  button: HTMLButtonElement;
  icon: ReturnType<typeof serverIcon>;
  /** Hidden if the icon shows it. */
  name: HTMLElement;
  role: HTMLElement;
}

export class LaneNames {
  readonly element = el("div", { className: "lanes" });
  private run: Run | null = null;
  private size = 0;
  private rows: Row[] = [];
  private selected: number | null = null;

  constructor(private readonly control: Control) {}

  show(sight: Sight, moment: Moment): void {
    const size = sight.lane >= 34 ? 30 : 22;
    if (this.run !== sight.run || this.size !== size) this.build(sight.run, size);
    this.selected = moment.selected;
    this.rows.forEach(({ button, icon, name, role }, server) => {
      const state = moment.servers[server]!;
      icon.show(state);
      text(role, roleWord(state));
      const isInIcon = icon.svg.textContent === sight.run.servers[server];
      attribute(name, "class", isInIcon ? "vh" : null);
      attribute(role, "class", isInIcon || size > 22 ? null : "vh");
      button.style.top = `${Math.round(yOf(sight, server))}px`;
      attribute(button, "aria-pressed", String(moment.selected === server));
    });
  }

  private build(run: Run, size: number): void {
    this.run = run;
    this.size = size;
    this.rows = run.servers.map((full, server) => {
      const icon = serverIcon(full, size);
      const name = el("b", {}, full.slice(0, 80));
      const role = el("small");
      const click = (): void => this.control.select(this.selected === server ? null : server);
      const button = el("button", { type: "button", className: "lane", title: full.slice(0, 200),
        on: { click } }, icon.svg, el("span", {}, name, " ", role));
      return { button, icon, name, role };
    });
    this.element.replaceChildren(...this.rows.map((row) => row.button));
  }
}
