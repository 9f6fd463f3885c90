// The theme switches all examples to one language only after a click. A link to a tab, or a search
// result that only a hidden tab has, counts as that click.
{
  const words = (new URLSearchParams(location.search).get("h") ?? "").toLowerCase().split(/\s+/);
  const hasWords = (text) => words.every((word) => text.toLowerCase().includes(word));

  const wantedTab = () => {
    const target = document.getElementById(location.hash.slice(1));
    if (target?.matches(".tabbed-set > input")) return target;
    if (hasWords(document.querySelector("article").innerText)) return undefined;
    const block = [...document.querySelectorAll(".tabbed-block")].find((b) => hasWords(b.textContent));
    const index = block && [...block.parentElement.children].indexOf(block);
    return block?.closest(".tabbed-set").querySelectorAll(":scope > input")[index];
  };

  addEventListener("load", () => {
    const language = wantedTab()?.labels[0].textContent;
    for (const label of document.querySelectorAll(".tabbed-labels > label")) {
      if (label.textContent === language) label.control.click();
    }
  });
}
