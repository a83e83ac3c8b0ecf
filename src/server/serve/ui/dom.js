// Makes and updates elements. A string always becomes text, never markup.

/** @typedef {Record<string, string | number>} Attributes */
/** @typedef {Node | string} Child */

/** @param {string} id */
export const byId = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

/** @type {(node: Element, attributes: Attributes, children: Child[]) => Element} */
function filled(node, attributes, children) {
  for (const [name, value] of Object.entries(attributes)) node.setAttribute(name, String(value));
  node.append(...children);
  return node;
}

/** @type {(tag: string, attributes: Attributes, ...children: Child[]) => Element} */
export const el = (tag, attributes, ...children) =>
  filled(document.createElement(tag), attributes, children);

/** @type {typeof el} */
export const svg = (tag, attributes, ...children) =>
  filled(document.createElementNS("http://www.w3.org/2000/svg", tag), attributes, children);

/** A second line in small letters. @param {...Child} children */
export const small = (...children) => el("span", { class: "small" }, ...children);

/** Makes `node` equal to `model`, and returns it. @type {(node: Node, model: Node) => Node} */
function patched(node, model) {
  if (!(node instanceof Element && model instanceof Element)) return model;
  for (const name of node.getAttributeNames()) {
    if (!model.hasAttribute(name)) node.removeAttribute(name);
  }
  for (const { name, value } of model.attributes) {
    if (node.getAttribute(name) !== value) node.setAttribute(name, value);
  }
  update(node, [...model.childNodes]);
  return node;
}

/**
 * Changes only what differs, so that a reader can select an address, and a link keeps the focus.
 * @type {(parent: Element, children: Child[]) => void}
 */
export function update(parent, children) {
  const old = [...parent.childNodes];
  /** @param {(node: Node) => boolean} fits */
  const take = (fits) => {
    const found = old.findIndex(fits);
    return found < 0 ? undefined : old.splice(found, 1)[0];
  };
  const models = children.map((each) => (typeof each === "string" ? new Text(each) : each));
  const equal = models.map((model) => take((each) => each.isEqualNode(model)));
  const wanted = models.map((model, i) => {
    const similar = !equal[i] && model instanceof Element &&
      take((each) => each.nodeName === model.nodeName);
    return equal[i] ?? (similar ? patched(similar, model) : model);
  });
  for (const each of old) each.remove();
  wanted.forEach((child, i) => {
    const present = parent.childNodes[i] ?? null;
    if (present !== child) parent.insertBefore(child, present);
  });
}
