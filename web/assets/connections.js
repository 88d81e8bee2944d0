// The test button submits in the background, because a page load would clear the secrets in the form.

/**
 * Marks the fields that the server's response marks as invalid.
 * @param {HTMLFormElement} form
 * @param {Document} page
 */
function markInvalidFields(form, page) {
  for (const field of form.querySelectorAll("input, select, textarea")) {
    const invalid = page.getElementsByName(field.getAttribute("name") ?? "")[0]?.hasAttribute("aria-invalid");
    field.ariaInvalid = invalid ? "true" : null;
    if (invalid) {
      field.setAttribute("aria-describedby", "refusal");
      field.closest("details")?.setAttribute("open", "");
    } else {
      field.removeAttribute("aria-describedby");
    }
  }
}

/**
 * Submits the form with the test button and shows the outcome in result.
 * @param {HTMLFormElement} form
 * @param {HTMLButtonElement} button
 * @param {HTMLElement} result
 */
async function testConnection(form, button, result) {
  /** @type {(tone: string, text: string) => void} */
  const show = (tone, text) =>
    result.replaceChildren(Object.assign(document.createElement("p"), {className: "note " + tone, textContent: text}));
  const body = new URLSearchParams();
  for (const [name, value] of new FormData(form, button)) {
    if (typeof value === "string") body.append(name, value);
  }
  button.ariaDisabled = "true";
  show("info", result.dataset.running ?? "");
  try {
    const response = await fetch(form.getAttribute("action") ?? "", {method: "POST", body});
    if (response.redirected) return location.assign(response.url); // the session has ended
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const outcome = page.querySelector("#refusal, #test-result > *");
    if (!outcome) return show("bad", response.status + " " + response.statusText);
    document.getElementById("refusal")?.remove();
    result.replaceChildren(outcome);
    markInvalidFields(form, page);
  } catch (error) {
    show("bad", error instanceof Error ? error.message : String(error));
  } finally {
    button.ariaDisabled = null;
  }
}

document.querySelector("#connection #test")?.addEventListener("click", (event) => {
  const button = event.currentTarget, result = document.getElementById("test-result");
  if (!(button instanceof HTMLButtonElement) || !button.form || !result) return;
  event.preventDefault();
  if (button.ariaDisabled !== "true" && button.form.reportValidity()) testConnection(button.form, button, result);
});
