"""Compares each page of the site with its Markdown, as CommonMark and so GitHub reads it.

The site's generator has other rules, for lists above all, and breaking them gives no warning.

python rendering.py SITE
"""

import difflib
import re
import sys
from html.parser import HTMLParser
from pathlib import Path

from markdown_it import MarkdownIt

STRUCTURE = {"h1", "h2", "h3", "h4", "ul", "ol", "li", "table", "tr", "th", "td", "pre", "strong", "em"}


class Outline(HTMLParser):
    """A page's words, and the tags that give it its structure."""

    def __init__(self, html: str) -> None:
        super().__init__()
        self.text = ""
        self.feed(html)

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        if tag in STRUCTURE:
            self.text += f" <{tag}> "

    def handle_endtag(self, tag: str) -> None:
        if tag in STRUCTURE:
            self.text += f" </{tag}> "

    def handle_data(self, data: str) -> None:
        self.text += data


def differences(source: Path) -> list[str]:
    directory = source.parent if source.name == "README.md" else source.with_suffix("")
    article = (directory / "index.html").read_text("utf-8").split("<article")[1].split("</article>")[0]
    built = re.sub(r"^.*?>|<label.*?</label>|&para;|¶", " ", article)
    expected = MarkdownIt("commonmark").enable("table").render(source.read_text("utf-8"))
    expected = re.sub(r"<summary>.*?</summary>", " ", expected)
    wanted, found = (Outline(html).text.split() for html in (expected, built))
    return list(difflib.unified_diff(wanted, found, "CommonMark", "site", n=6, lineterm=""))


def main() -> None:
    pages = sorted(Path(sys.argv[1]).rglob("*.md"))
    wrong = {page: found for page in pages if (found := differences(page))}
    for page, found in wrong.items():
        print(f"{page}: {' '.join(found[:60])}")
    print(f"{len(pages) - len(wrong)} of {len(pages)} pages read the same on the site")
    sys.exit(1 if wrong or not pages else 0)


if __name__ == "__main__":
    main()
