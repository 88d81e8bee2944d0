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
