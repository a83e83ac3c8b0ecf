// The keys of the page, and the help, which explains the signs, lists the keys and can switch
// them off.
import { el } from "../drawing/dom";
import { signs } from "./signs";

export interface Key {
  /** The values of event.key that trigger it, with "Shift+" in front if Shift is held. */
  keys: string[];
  /** The labels of the keys in the help dialog. */
  shown: string[];
  does: string;
  act(key: string): void;
}

export interface Help {
  help(): void;
  readonly element: HTMLElement;
}

/** Takes the focus from `menu` after a choice with the mouse, so that the page's keys act again. */
export function letGo(menu: HTMLSelectElement): HTMLSelectElement {
  let byMouse = false;
  menu.addEventListener("pointerdown", () => { byMouse = true; });
  menu.addEventListener("keydown", () => { byMouse = false; });
  menu.addEventListener("change", () => { if (byMouse) menu.blur(); }, { capture: true });
  return menu;
}

export const isText = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement &&
  (target.isContentEditable || target.matches("input:not([type=checkbox]), textarea, select"));

// The first Escape only leaves the editor's text.
const isInEditor = (target: EventTarget | null): boolean =>
  isText(target) && !(target as Element).matches("input, select");

// Space and Enter press the focused button. After a click with the mouse the focus is invisible,
// and Space plays. When a dialog closes, its button has the focus until the browser draws again.
const isPressed = (event: KeyboardEvent, focusIsSeen: boolean): boolean => {
  if (event.key !== "Enter" && !(event.key === " " && focusIsSeen)) return false;
  const button = event.target instanceof Element ? event.target.closest("button, a") : null;
  return button !== null && button.getClientRects().length > 0;
};

/** Makes `keys` act until `stop` is aborted. */
export function listen(keys: Key[], stop: AbortSignal, isForeign = false): Help {
  const byKey = new Map(keys.flatMap((key) => key.keys.map((each) => [each, key] as const)));
  const on = el("input", { type: "checkbox", checked: true });
  const contents = el("div",
    { className: "in", tabIndex: 0, role: "group", "aria-label": "Signs and keys" },
    el("h3", {}, "Keys"),
    el("dl", {}, ...keys.map(({ shown, does }) => el("div", {},
      el("dt", {}, ...shown.flatMap((key) => [el("kbd", {}, key), " "])), el("dd", {}, does)))),
    el("label", {}, on, " These keys act anywhere on the page, except in text fields"));
  const element = el("dialog", { className: "help guide", "aria-label": "Help" },
    el("div", { className: "ph" }, el("h2", {}, "Signs and keys"), el("span", { className: "sp" }),
      el("button", { className: "btn quiet ic", "aria-label": "Close (Esc)",
        on: { click: () => element.close() } }, "✕")),
    contents);

  // The signs are drawn only when somebody wants to see them.
  function help(): void {
    if (!contents.querySelector(".signs")) contents.prepend(...signs(isForeign));
    element.showModal();
  }

  let focusIsSeen = false;
  document.addEventListener("focusin", ({ target }) => {
    focusIsSeen = target instanceof Element && target.matches(":focus-visible");
  }, { signal: stop });
  document.addEventListener("keydown", (event) => {
    if (event.defaultPrevented || event.ctrlKey || event.metaKey || event.altKey) return;
    if (document.querySelector("dialog[open]")) return;  // the browser closes it at Escape
    if (event.key === "Escape" && !isInEditor(event.target)) return byKey.get("Escape")?.act("");
    if (!on.checked || isText(event.target)) return;
    if (isPressed(event, focusIsSeen)) return;
    const letter = event.key.length === 1 ? event.key.toLowerCase() : event.key;
    const withShift = event.shiftKey && event.key.length > 1 ? `Shift+${letter}` : letter;
    const key = byKey.get(withShift);
    if (!key) return;
    event.preventDefault();
    if (event.target instanceof HTMLButtonElement) event.target.blur();
    key.act(letter);
  }, { signal: stop });
  return { element, help };
}
