// Decisions on drift: the reasons that fit a choice, and the steps of a long action.
(() => {
  /**
   * Offers only the reasons that a choice lists.
   * @param {HTMLInputElement} choice
   */
  function offerReasons(choice) {
    const select = /** @type {HTMLSelectElement} */ (choice.form?.elements.namedItem("reason"));
    const fitting = ["", ...(choice.dataset.reasons ?? "").split(" ")];
    for (const option of select.options) option.hidden = option.disabled = !fitting.includes(option.value);
    if (!fitting.includes(select.value)) select.value = "";
  }
  for (const choice of /** @type {NodeListOf<HTMLInputElement>} */ (document.querySelectorAll("input[data-reasons]"))) {
    choice.addEventListener("change", () => offerReasons(choice));
    if (choice.checked) offerReasons(choice);
  }

  const step = document.querySelector("form[data-continue]");
  if (step instanceof HTMLFormElement) {
    step.querySelector("button")?.remove();
    addEventListener("load", () => setTimeout(() => step.submit(), 50)); // after the progress has been drawn
  }
})();
