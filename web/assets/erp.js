// Offers the columns of a ledger file as soon as it is chosen.
"use strict";
(() => {
  const columns = document.getElementById("books-columns");
  const form = columns?.closest("form");
  if (!columns || !form) return;
  /** @type {FormData | undefined} */
  let latest;
  form.addEventListener("change", async (event) => {
    const file = /** @type {HTMLInputElement} */ (form.elements.namedItem("books_file")).files?.[0];
    const changed = /** @type {HTMLInputElement} */ (event.target);
    if (!file || !["books_file", "sheet"].includes(changed.name)) return;
    const body = new FormData(form);
    latest = body;
    body.set("action", "columns");
    const isWorkbook = (await file.slice(0, 2).text()) === "PK";
    if (!isWorkbook) body.set("books_file", file.slice(0, 1 << 18), file.name); // the header is near the top
    const response = await fetch(form.getAttribute("action") ?? "", { method: "POST", body });
    const choices = new DOMParser().parseFromString(await response.text(), "text/html").getElementById(columns.id);
    if (!choices || body !== latest) return;
    columns.replaceChildren(...choices.childNodes);
    columns.closest("details")?.setAttribute("open", "");
  });
})();
