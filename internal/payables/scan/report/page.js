"use strict";

/** @param {string} id */
const byID = (id) => /** @type {HTMLElement} */ (document.getElementById(id));

const groups = /** @type {HTMLDetailsElement[]} */ ([...document.querySelectorAll(".group")]);
const alwaysLaidOut = document.querySelectorAll(".group:not(.distant)").length;
const searchField = /** @type {HTMLInputElement} */ (byID("search"));
const statusField = /** @type {HTMLSelectElement} */ (byID("status"));
/** @type {string[]} */
let texts; // of each group, collected at the first search

// Commas are ignored, so that 4165 finds 4,165.00.
/** @param {string} text */
const normalise = (text) => text.toLowerCase().replaceAll(",", "");

/** @param {Element} group */
function textOf(group) {
  return normalise(Array.from(group.querySelectorAll("summary, caption, td"), (e) => e.textContent).join(" "));
}

function filter() {
  texts ??= groups.map(textOf);
  const words = normalise(searchField.value).split(/\s+/);
  let shown = 0;
  groups.forEach((group, i) => {
    const hasStatus = !statusField.value || group.classList.contains(statusField.value);
    group.hidden = !hasStatus || !words.every((word) => texts[i].includes(word));
    if (!group.hidden) shown++;
    group.classList.toggle("distant", shown > alwaysLaidOut);
  });
  byID("shown").textContent =
    shown < groups.length ? `Showing ${shown.toLocaleString("en")} of ${groups.length.toLocaleString("en")} groups.` : "";
}

/** @param {boolean} open */
function setOpen(open) {
  for (const group of groups) {
    if (!group.hidden) group.open = open;
  }
}

searchField.addEventListener("input", filter);
statusField.addEventListener("change", filter);
byID("expand").addEventListener("click", () => setOpen(true));
byID("collapse").addEventListener("click", () => setOpen(false));
byID("filters").hidden = false;
