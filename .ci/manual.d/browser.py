"""Uses the site in Chromium, on a desktop and on a phone.

python browser.py SITE
"""

import shutil
import sys
import threading
from functools import partial
from http.server import SimpleHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from playwright.sync_api import Page, Route, expect, sync_playwright

PAGES = ["", "404.html", "learn/tutorial/", "errors/", "reference/benchmarks/", "generated/cli/serve/"]


class Files(SimpleHTTPRequestHandler):
    def log_message(self, format: str, *args: object) -> None:
        pass


def visit(page: Page, base: str) -> None:
    faults: list[str] = []

    def refuse(route: Route) -> None:
        faults.append(f"the site loads {route.request.url}")
        route.abort()

    page.route(lambda url: not url.startswith(base), refuse)
    page.on("response", lambda answer: None if answer.status < 400 else faults.append(answer.url))
    page.on("pageerror", lambda error: faults.append(str(error)))
    for path in PAGES:
        page.goto(base + path)
        assert page.evaluate("document.documentElement.scrollWidth <= innerWidth"), f"/{path} is too wide"

    # A link to a tab, and a search result in a hidden one, choose the language of the whole page.
    for link, language in (("#__tabbed_1_3", "ts"), ("?h=ThreadPoolExecutor", "python")):
        page.evaluate("localStorage.clear()")
        page.goto(f"{base}learn/tutorial/{link}")
        expect(page.locator(f".language-{language}:visible").first).to_be_visible()
        expect(page.locator(".language-go:visible")).to_have_count(0)
    page.evaluate("localStorage.clear()")

    # The language that the reader chooses once holds for all examples, on other pages too.
    page.goto(base + "learn/tutorial/")
    page.locator(".tabbed-labels").get_by_text("Python").first.click()
    expect(page.locator(".language-python:visible").first).to_be_visible()
    for path in ("learn/tutorial/", "guides/sagas/"):
        page.goto(base + path)
        expect(page.locator(".language-python:visible").first).to_be_visible()
        expect(page.locator(".language-go:visible, .language-ts:visible")).to_have_count(0)

    page.goto(base)
    page.locator("header").get_by_role("button", name="Search").click()
    page.get_by_role("combobox").fill("row security")
    page.locator("a[href*='reference/views/'][href$='#row-level-security']").click()
    expect(page.locator("h2#row-level-security")).to_be_in_viewport()
    assert not faults, faults


def main() -> None:
    site = Path(sys.argv[1])
    links = [line.split("](")[1].split(")")[0] for line in (site / "llms.txt").open() if "](" in line]
    assert len(links) > 50, "llms.txt lists too few pages"
    assert not [link for link in links if not (site / link.split("#")[0]).is_file()], "llms.txt is broken"

    server = ThreadingHTTPServer(("127.0.0.1", 0), partial(Files, directory=str(site.parent)))
    threading.Thread(target=server.serve_forever, daemon=True).start()
    expect.set_options(timeout=60_000)
    with sync_playwright() as playwright:
        browser = playwright.chromium.launch(executable_path=shutil.which("chromium"))
        for width, height in ((1440, 900), (390, 844)):
            page = browser.new_page(viewport={"width": width, "height": height})
            page.set_default_timeout(60_000)
            visit(page, f"http://127.0.0.1:{server.server_port}/{site.name}/")
            print(f"the site works at {width} pixels")


if __name__ == "__main__":
    main()
