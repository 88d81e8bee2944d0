// What all pages share: local times, keys, copying, live parts. Every page works without it.
"use strict";
(() => {
  const all = (selector, root = document) => [...root.querySelectorAll(selector)];
  const seen = (selector) => all(selector).filter((e) => e.checkVisibility());

  // A local time says how far it is from UTC, in which filters are. With data-clock it shows hour and minute alone.
  function localise(e) {
    const instant = new Date(e.dateTime);
    const ahead = -instant.getTimezoneOffset(), minutes = Math.abs(ahead);
    const local = new Date(+instant + ahead * 60000).toISOString().replace("T", " ");
    const zone = document.createElement("span");
    zone.textContent = "UTC" + (ahead ? (ahead < 0 ? "−" : "+") + Math.floor(minutes / 60) : "") + (minutes % 60 ? ":" + (minutes % 60) : "");
    e.replaceChildren(("clock" in e.dataset ? local.slice(11, 16) : local.slice(0, 19)) + " ", zone);
  }
  // A browser breaks a line after any hyphen. That must not split a document number, date, message type or flag.
  const hyphenated = /((?<![\w-])(?=[\w-]{3,24}(?![\w-]))(?:--|(?=[\w-]*\d)\w+-|[A-Z]+-(?=[A-Z]{2}))[\w-]+)/;
  function keepWhole(root) {
    const walker = document.createTreeWalker(root, NodeFilter.SHOW_TEXT), texts = [];
    for (let node; (node = walker.nextNode());) {
      if (node instanceof Text && hyphenated.test(node.data) && !node.parentElement?.closest("pre, code, textarea, select, svg, time, .raw, .whole")) texts.push(node);
    }
    for (const text of texts) {
      const pieces = document.createElement("bdi"); // one element, so that a flex container gets no further items
      text.data.split(hyphenated).forEach((piece, i) => {
        pieces.append(i % 2 ? Object.assign(document.createElement("bdi"), { className: "whole", textContent: piece }) : piece);
      });
      text.replaceWith(pieces);
    }
  }
  function enhance(root) {
    keepWhole(root.querySelector("main") ?? root);
    all("time[datetime$=Z]", root).forEach(localise);
    for (const e of all("[data-scripted]", root)) e.hidden = false;
  }
  enhance(document);

  document.addEventListener("click", (event) => {
    const button = event.target.closest("[data-copy]");
    if (!button) return;
    const source = button.previousElementSibling;
    getSelection().selectAllChildren(source); // without TLS there is no clipboard: it is selected at least
    navigator.clipboard?.writeText(source.textContent).then(() => (button.textContent = button.dataset.copy), () => {});
  });

  // A click on a row of the queue or of a list of records follows the row's link, unless it ends a text selection.
  document.addEventListener("click", (event) => {
    const modified = event.ctrlKey || event.metaKey || event.shiftKey;
    if (modified || event.target.closest("a, button, details, input, .pick") || !getSelection().isCollapsed) return;
    event.target.closest(":is(#queue, .record-list) tr[data-row]")?.querySelector("th > a")?.click();
  });

  document.addEventListener("change", ({ target }) => {
    if (target.id !== "select-all") return;
    for (const box of all("tbody .pick input", target.closest("table"))) box.checked = target.checked;
  });

  // Keys: data-key="d" or "g d" on what a key presses or enters; j and k go through
  // data-row, n and p through data-change. They can be turned off (WCAG 2.1.4).
  const off = document.getElementById("keys-off");
  if (off) {
    off.checked = localStorage.getItem("keys") === "off";
    off.addEventListener("change", () => localStorage.setItem("keys", off.checked ? "off" : "on"));
  }
  const fields = "textarea, select, input:not([type=radio], [type=checkbox])";
  function step(selector, by) {
    const list = seen(selector);
    const now = list.findIndex((e) => e.contains(document.activeElement));
    const next = list[now < 0 ? 0 : now + by];
    if (!next) return;
    const target = next.querySelector("a[href]") ?? next;
    if (target === next) next.tabIndex = -1;
    target.focus({ preventScroll: true });
    next.scrollIntoView({ block: "center" });
  }
  const moves = new Map([
    ["j", () => step("[data-row]", 1)],
    ["k", () => step("[data-row]", -1)],
    ["n", () => step("[data-change]", 1)],
    ["p", () => step("[data-change]", -1)],
    ["x", () => document.activeElement.closest("[data-row]")?.querySelector("[type=checkbox]")?.click()],
  ]);
  let before = "";
  document.addEventListener("keydown", (event) => {
    if (event.target.matches(fields)) {
      if (event.key === "Escape") event.target.blur();
      return;
    }
    if (!off || off.checked || event.ctrlKey || event.metaKey || event.altKey) return;
    const key = before + event.key;
    before = key === "g" ? "g " : "";
    const target = [...seen("main [data-key]"), ...seen("[data-key]"), ...all("#keys [data-key]")].find((e) => e.dataset.key === key);
    if (!target && !moves.has(key)) return;
    event.preventDefault();
    if (!target) return moves.get(key)();
    if (event.repeat) return; // a key that is held must not act on the next page too
    target.focus();
    if (!target.matches(fields)) target.click();
  });

  // The live part is not replaced under somebody's hands, and a tab that nobody sees
  // holds no connection: a browser has six to a host.
  const live = document.getElementById("live");
  const toggle = document.getElementById("live-switch");
  if (!live || !toggle) return;
  let source, retry, waiting, paused = false;
  let shown = live.innerHTML;
  const pageID = document.querySelector("[name=page_id]"); // the form that signs out has one
  function tell(state) {
    toggle.dataset.state = state;
    toggle.textContent = toggle.dataset[state];
  }
  function replace() {
    if (!waiting || paused) return;
    if (waiting.innerHTML.trim() !== shown.trim()) {
      const selection = getSelection();
      if (live.matches(":focus-within, :active") || live.querySelector("[type=checkbox]:checked") || (!selection.isCollapsed && live.contains(selection.anchorNode))) return tell("stale");
      const open = all("details", live).map((e) => e.open);
      shown = waiting.innerHTML;
      live.replaceChildren(...waiting.childNodes);
      all("details", live).forEach((e, i) => (e.open ||= open[i]));
    }
    waiting = null;
    tell("live");
  }
  function connect() {
    source?.close();
    clearTimeout(retry);
    if (paused || document.hidden) return tell("paused");
    source = new EventSource(location.pathname + location.search);
    source.onmessage = (event) => {
      waiting = document.createElement("div");
      waiting.innerHTML = JSON.parse(event.data);
      enhance(waiting);
      for (const form of all("form[method=post]", waiting)) form.prepend(pageID.cloneNode()); // as in the page that was loaded
      replace();
    };
    source.onerror = () => {
      source.close();
      waiting = null;
      tell("stale");
      retry = setTimeout(connect, 5000);
    };
  }
  toggle.hidden = false;
  toggle.addEventListener("click", () => {
    if (toggle.dataset.state === "stale") return location.reload();
    paused = !paused;
    connect();
  });
  document.addEventListener("visibilitychange", connect);
  setInterval(replace, 1000);
  connect();
})();
