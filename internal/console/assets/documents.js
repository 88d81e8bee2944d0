// The print button of a document's page.
document.getElementById("print")?.addEventListener("click", () => print());
