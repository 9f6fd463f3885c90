"""Converts a page from GitHub's Markdown to that of Python-Markdown, which the site's generator uses."""

import re

from markdown_it import MarkdownIt

VARIANT = re.compile(r"<details><summary>(\w+)</summary>\n(.*?)</details>\n", re.DOTALL)
MARKER = re.compile(r"(?:[-*]|\d+\.) +")
IS_HELP = re.compile(r"\A<!--.*\n# firn ")
PROSE = re.compile(r"(?!- )\S")
CODE = re.compile(r"`[^`]*`")


def convert(page: str) -> str:
    lines = page.splitlines(keepends=True)
    ends_of_long_items = set()
    for token in MarkdownIt("commonmark").enable("table").parse(page):
        first, end = token.map or (0, 0)
        if token.type == "tr_open":  # a backslash in code would be shown
            lines[first] = CODE.sub(lambda code: code[0].replace(r"\|", "|"), lines[first])
        if token.type == "fence" and not token.info and IS_HELP.search(page):  # let its prose wrap
            lines[first] = "``` {.text .help}\n"
            for i in range(first + 1, end - 2):
                if PROSE.match(lines[i]) and PROSE.match(lines[i + 1]):
                    lines[i] = lines[i].rstrip() + " "
        if token.type == "list_item_open" and (marker := MARKER.search(lines[first])):
            # What belongs to an item is indented by four spaces, whatever the width of its marker.
            lines[first + 1 : end] = [" " * (4 - len(marker[0])) + line for line in lines[first + 1 : end]]
            if any(line.isspace() for line in lines[first:end]):
                ends_of_long_items.add(end - 1)
    for last in ends_of_long_items:  # without a blank line, the next item would continue this one
        lines[last] += "\n"
    return VARIANT.sub(r"/// tab | \1\n\2///\n\n", "".join(lines))
