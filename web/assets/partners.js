// A file that is dropped anywhere in a .partners-drop becomes that of its file field.
for (const zone of document.querySelectorAll(".partners-drop")) {
  for (const type of ["dragover", "dragleave", "drop"]) {
    zone.addEventListener(type, (event) => {
      if (!event.dataTransfer.types.includes("Files")) return;
      event.preventDefault();
      zone.toggleAttribute("data-over", type === "dragover");
      if (type !== "drop" || !event.dataTransfer.files.length) return;
      const one = new DataTransfer();
      one.items.add(event.dataTransfer.files[0]);
      zone.querySelector("[type=file]").files = one.files;
    });
  }
}

// An ID field follows its name field until the user edits it. Without scripts, the server derives the same ID.
for (const prefix of ["", "our."]) {
  const name = /** @type {HTMLInputElement} */ (document.querySelector(`.partners-new [name="${prefix}name"]`));
  const id = /** @type {HTMLInputElement} */ (document.querySelector(`.partners-new [name="${prefix}id"]`));
  if (!name || !id) continue;
  /** @type {Record<string, string>} */
  const spelledOut = { ß: "ss", æ: "ae", œ: "oe", ø: "o", ł: "l" };
  let suggested = "";
  name.addEventListener("input", () => {
    if (id.value && id.value !== suggested) return;
    const plain = name.value.toLowerCase().replace(/[ßæœøł]/g, (c) => spelledOut[c]).normalize("NFD").replace(/\p{M}/gu, "");
    id.value = suggested = (plain.match(/[a-z0-9]+/g) ?? []).join("-").slice(0, 40).replace(/-$/, "");
  });
}
