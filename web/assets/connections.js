// The test button submits in the background, because a page load would clear the secrets in the form.
document.querySelector("#connection #test")?.addEventListener("click", async (event) => {
  const button = event.currentTarget, form = button.form, result = document.getElementById("test-result");
  event.preventDefault();
  if (button.ariaDisabled === "true" || !form.reportValidity()) return;
  const show = (tone, text) => result.replaceChildren(Object.assign(document.createElement("p"), {className: "note " + tone, textContent: text}));
  button.ariaDisabled = "true";
  show("info", result.dataset.running);
  try {
    const response = await fetch(form.getAttribute("action"), {method: "POST", body: new URLSearchParams(new FormData(form, button))});
    if (response.redirected) return location.assign(response.url); // the session has ended
    const page = new DOMParser().parseFromString(await response.text(), "text/html");
    const outcome = page.querySelector("#refusal, #test-result > *");
    if (!outcome) return show("bad", response.status + " " + response.statusText);
    document.getElementById("refusal")?.remove();
    result.replaceChildren(outcome);
    for (const field of form.querySelectorAll("input, select, textarea")) {
      const invalid = page.getElementsByName(field.name)[0]?.hasAttribute("aria-invalid");
      field.ariaInvalid = invalid ? "true" : null;
      if (!invalid) field.removeAttribute("aria-describedby");
      else {
        field.setAttribute("aria-describedby", "refusal");
        field.closest("details")?.setAttribute("open", "");
      }
    }
  } catch (error) {
    show("bad", error.message);
  } finally {
    button.ariaDisabled = null;
  }
});
