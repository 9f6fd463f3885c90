"""Builds the manual that a firn binary contains as a static site. Any broken link fails the build.

pip install -r deploy/site/requirements.txt
python deploy/site/build.py [--url ADDRESS] FIRN DIRECTORY
"""

import argparse
import json
import shutil
import subprocess
import sys
import tempfile
from itertools import groupby
from pathlib import Path

from dialect import convert

HERE = Path(__file__).parent
ICON = HERE / "../../server/internal/console/assets/logo.svg"
# The site's search cannot weigh pages, and the internals would crowd out the manual.
NOT_SEARCHED = "---\nsearch: {exclude: true}\n---\n"

Navigation = list["str | dict[str, str | Navigation]"]


def output_of(*command: str | Path) -> str:
    return subprocess.run(command, check=True, stdout=subprocess.PIPE, encoding="utf-8").stdout


def navigation(firn: str) -> Navigation:
    """Returns a tab for each part of the manual, with a section for each group of pages."""
    pages = [json.loads(line) for line in output_of(firn, "docs", "-o", "json").splitlines()]
    tabs: Navigation = []
    for part, (index, *others) in ((p, list(g)) for p, g in groupby(pages, lambda page: page["part"])):
        entries: Navigation = [index["file"]]
        for group, members in groupby(others, lambda page: page["group"]):
            links: Navigation = [{page["title"]: page["file"]} for page in members]
            entries += [{group: links}] if group else links
        tabs.append({part: entries})
    return tabs


def build(firn: str, url: str, work: Path, site: Path) -> None:
    exported, pages = work / "exported", work / "pages"
    output_of(firn, "docs", "--export", exported, "-o", "json")
    shutil.copytree(exported, pages)
    for page in pages.rglob("*.md"):
        header = NOT_SEARCHED if page.is_relative_to(pages / "internals") else ""
        page.write_text(header + convert(page.read_text("utf-8")), "utf-8")
    for file in (HERE / "site.css", HERE / "site.js", ICON):
        shutil.copy(file, pages)

    version = json.loads(output_of(firn, "version", "-o", "json"))["version"]
    settings = work / "mkdocs.yml"
    settings.write_text(
        (HERE / "site.yml").read_text("utf-8")
        + f"site_name: Firn {version.split('-dev')[0]}\n"
        + (f"site_url: {json.dumps(url.rstrip('/') + '/')}\n" if url else "")
        + f"copyright: The manual of Firn {version}. Apache-2.0.\n"
        + f"nav: {json.dumps(navigation(firn))}\n",
        "utf-8",
    )
    subprocess.run([sys.executable, "-m", "zensical", "build", "--strict", "-f", settings], check=True)
    shutil.copytree(work / "site", site, dirs_exist_ok=True)
    shutil.copytree(exported, site, dirs_exist_ok=True)  # llms.txt links to the pages as Markdown


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawTextHelpFormatter)
    parser.add_argument("--url", default="", help="where it will be served, for its 404 page and sitemap")
    parser.add_argument("firn", help="the binary")
    parser.add_argument("directory", type=Path, help="for the site; must be empty or missing")
    arguments = parser.parse_args()
    site: Path = arguments.directory
    if site.exists() and (not site.is_dir() or any(site.iterdir())):
        parser.error(f"{site} is not an empty directory; remove it, or name another")
    if not shutil.which(arguments.firn):
        parser.error(f"{arguments.firn} is not a program; build it with go build ./cmd/firn, and name ./firn")
    with tempfile.TemporaryDirectory() as work:
        build(arguments.firn, arguments.url, Path(work), site)


if __name__ == "__main__":
    main()
