// Creates elements. Text enters the page as text nodes and attributes only, so that nothing in a
// stranger's file can run.

export type Child = Node | string | number | false | null | undefined;

/** Properties of the element, and attributes by their names: `"aria-label"`, `role`, `data-tab`. */
export type Props<E extends Element> = { [K in keyof E]?: E[K] | undefined } & {
  [attribute: `${"aria" | "data"}-${string}`]: string | number | boolean | undefined;
  role?: string | undefined;
  /** Listeners by event: `{ click: () => … }`. */
  on?: { [K in keyof HTMLElementEventMap]?: (event: HTMLElementEventMap[K]) => void };
};

export function el<K extends keyof HTMLElementTagNameMap>(
  tag: K,
  props: Props<HTMLElementTagNameMap[K]> | null = null,
  ...children: Child[]
): HTMLElementTagNameMap[K] {
  const element = document.createElement(tag);
  for (const [name, value] of Object.entries(props ?? {})) {
    if (value === undefined) continue;
    if (name === "on") {
      for (const [type, listener] of Object.entries(value as Record<string, EventListener>)) {
        element.addEventListener(type, listener);
      }
    } else if (name === "role" || name.includes("-")) {
      element.setAttribute(name, String(value));
    } else {
      (element as unknown as Record<string, unknown>)[name] = value;
    }
  }
  add(element, children);
  return element;
}

/** Attributes have SVG's names, such as `class`. Those with the value undefined are left out. */
export function svg<K extends keyof SVGElementTagNameMap>(
  tag: K,
  attributes: Record<string, string | number | undefined> | null = null,
  ...children: Child[]
): SVGElementTagNameMap[K] {
  const element = document.createElementNS("http://www.w3.org/2000/svg", tag);
  for (const [name, value] of Object.entries(attributes ?? {})) {
    if (value !== undefined) element.setAttribute(name, String(value));
  }
  add(element, children);
  return element;
}

function add(element: Element, children: Child[]): void {
  for (const child of children) {
    if (child === null || child === undefined || child === false) continue;
    element.append(typeof child === "number" ? String(child) : child);
  }
}

/** Gives `parent` these children, in this order. Those already in place keep the focus. */
export function arrange(parent: Element, children: Element[]): void {
  const wanted = new Set(children);
  for (const child of [...parent.children]) if (!wanted.has(child)) child.remove();
  children.forEach((child, i) => {
    if (parent.children[i] !== child) parent.insertBefore(child, parent.children[i] ?? null);
  });
}

/** Sets the text of an element that contains nothing else. The same text costs nothing. */
export function text(element: Element, content: string | number): void {
  const wanted = String(content);
  const only = element.firstChild;
  if (only instanceof Text && only.nextSibling === null) {
    if (only.data !== wanted) only.data = wanted;
  } else if (only !== null || wanted !== "") {
    element.textContent = wanted;
  }
}

/** Sets an attribute; null removes it. The same value costs nothing. */
export function attribute(element: Element, name: string, value: string | number | null): void {
  if (value === null) {
    if (element.hasAttribute(name)) element.removeAttribute(name);
  } else if (element.getAttribute(name) !== String(value)) {
    element.setAttribute(name, String(value));
  }
}

/** Call this for a handled event, so that it acts nowhere else. */
export function taken(event: Event): void {
  event.preventDefault();
  event.stopPropagation();
}
