// The print button of a document or a connection sheet.
document.getElementById("print")?.addEventListener("click", () => print());
