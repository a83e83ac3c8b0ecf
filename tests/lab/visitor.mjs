// Reads and uses the lab from inside its page, so that one script serves Chromium and Firefox.

// This function runs in the page.
function install() {
  const all = (selector, within = document) => [...within.querySelectorAll(selector)];
  const drawn = () =>
    new Promise((done) => { requestAnimationFrame(() => requestAnimationFrame(done)); });
  const nameOf = (each) => each.ariaLabel ?? each.firstChild?.textContent.trim();
  const button = (name) => all("button").find((each) => !each.hidden && nameOf(each) === name);
  const pause = () => document.querySelector("[aria-label=Pause]")?.click();
  const slider = () => document.querySelector("[role=slider]");
  const items = () => all(".popup:not([hidden]) [role=menuitem]");
  const press = (key, shiftKey) => (document.activeElement ?? document.body)
    .dispatchEvent(new KeyboardEvent("keydown", { key, shiftKey, bubbles: true }));

  // The list has only the lines in view. `visit` may end the walk by returning true.
  async function walkQueue(visit) {
    const box = document.querySelector(".queues .q");
    const seen = new Set();
    let to = "";
    for (let top = 0; top < box.scrollHeight; top += box.clientHeight) {
      if (box.scrollTop !== top) {
        box.scrollTop = top;
        await drawn();
      }
      for (const row of all("li", box).filter(({ style }) => !seen.has(style.top))) {
        seen.add(row.style.top);
        if (row.matches(".server")) to = row.querySelector("b").textContent;
        const [, from] = / from (\S+)$/.exec(row.querySelector(".w")?.textContent) ?? [];
        if (from && visit(`${from}>${to} ${row.querySelector(".d").textContent}`, row)) return;
      }
    }
  }

  async function messages() {
    if (document.querySelector(".queues").hidden) return null;  // an alarm has its place
    const found = [];
    await walkQueue((words) => void found.push(words));
    return found;
  }

  async function look() {
    pause();
    if (button("Details")?.ariaExpanded === "false") {
      button("Details").click();
      await drawn();
    }
    await drawn();
    const [, time, fact] = /([\d.]+) ms, fact (\d+)/.exec(slider().ariaValueText);
    return {
      time: Math.round(time * 1000), place: fact - 1,
      servers: all(".rg .hit").map(nameOf),
      deadLinks: all(".rg line.link").map((each) => each.matches(".down")),
      oneWay: all('.rg path[d^="M6 0l-9"]').length,
      messages: await messages(),
      verdict: document.querySelector(".les [role=status]")?.textContent ?? null,
    };
  }

  async function exported(name) {
    let file = null;
    const { createObjectURL } = URL;
    URL.createObjectURL = (blob) => createObjectURL(file = blob);
    globalThis.HTMLAnchorElement.prototype.click = () => undefined;
    button("Export").click();
    button(name).click();
    while (!file) await drawn();
    URL.createObjectURL = createObjectURL;
    document.activeElement.blur();
    return file.text();
  }

  /** Opens a menu, and returns its items. */
  async function menu(kind, number) {
    let count = 0;
    if (kind === "message") {
      await walkQueue((_, row) => count++ === number && !row.querySelector("button")?.click());
    } else {
      all(kind === "server" ? ".rg .hit" : ".link-stop")[number]?.click();
    }
    await drawn();
    return items().map(nameOf);
  }

  // An action follows the whole event, and any menu goes there.
  async function endEvent() {
    if ((await menu("server", 0)).length > 0) press("Escape");
  }

  let [before, said] = [null, null];
  function expectChange() {
    before = slider();
    said = document.querySelector(".toast");
    said.textContent = "";
  }

  /** Waits for another run. Returns the page's words if it refuses instead. */
  async function changed() {
    while (slider() === before && said.textContent === "") await drawn();
    await drawn();
    pause();
    return said.textContent;
  }

  function click(name) {
    expectChange();
    (items().find((each) => nameOf(each) === name) ?? button(name)).click();
    return changed();
  }

  globalThis.visitor = {
    look, exported, menu, endEvent, click, expectChange, changed,
    press: (key, shift = false, count = 1) => { while (count-- > 0) press(key, shift); },
    offers: (name) => button(name) !== undefined && button(name).ariaDisabled !== "true" &&
      button(name).closest("[hidden]") === null,
    link() {
      all("header .link")[0].click();
      return location.href;
    },
    strip() {
      slider().scrollIntoView({ block: "center" });
      return slider().getBoundingClientRect().toJSON();
    },
    async focusText() {
      if (!document.querySelector("[data-text=open]")) press("e");
      await drawn();
      document.querySelector(".sheet").shadowRoot.querySelector(".cm-content").focus();
    },
    async leaveText() {
      button("Close the scenario").click();
      await drawn();
    },
  };
}

/** Call this after each load of the page. Returns the functions above, each with a time limit. */
export async function visit(page) {
  await page.waitForSelector(".rg .hit");
  await page.evaluate(install);
  const call = (name) => (...given) => page.evaluate(([its, args]) => Promise.race([
    globalThis.visitor[its](...args),
    new Promise((_, fail) => { setTimeout(() => fail(new Error(`${its} does not end`)), 60_000); }),
  ]), [name, given]);
  const names = await page.evaluate(() => Object.keys(globalThis.visitor));
  return Object.fromEntries(names.map((name) => [name, call(name)]));
}
