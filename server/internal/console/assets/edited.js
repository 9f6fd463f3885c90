// Marks the page while what it shows is about another text than the editor's. The style sheets then
// show elements of the class after-edit, and hide those of the class until-edit.

import { all, onUpdate } from "./dom.js";
import { main } from "./regions.js";

function isEdited() {
  const [kept] = all("#kept");
  return all("#editor, .editor #source, .editor #name").some((field) => {
    if (!(field instanceof HTMLTextAreaElement || field instanceof HTMLInputElement)) return false;
    if (!kept) return field.value !== field.defaultValue;
    const answered = kept.dataset.query?.trim();
    return answered && answered !== field.value.trim();
  });
}

const mark = () => main.classList.toggle("edited", isEdited());

onUpdate(mark);
for (const type of ["input", "change", "pageshow"]) addEventListener(type, mark, { capture: true });
