#!/usr/bin/env python3
"""The page that `praetor sim --picture run.html` writes, in a browser.
PRAETOR_PICTURES names a folder for pictures of it."""

import contextlib
import os
import pathlib

from browser import Browser, check_console
from node import check, contains, equal, main, run, test

STORY = pathlib.Path(__file__).parent.parent / "sim/scripts/killed_leader.sim"

# The lowest contrast of a text to the ground, as WCAG 2 computes it.
LEAST_CONTRAST = """
  const light = (shape) => getComputedStyle(shape).fill.match(/\\d+/g)
    .map((part) => part / 255)
    .map((c) => c <= 0.04045 ? c / 12.92 : ((c + 0.055) / 1.055) ** 2.4)
    .reduce((sum, c, i) => sum + c * [0.2126, 0.7152, 0.0722][i], 0.05);
  const ground = light(document.querySelector(".ground"));
  return Math.min(...[...document.querySelectorAll("text")].map(
    (text) => Math.max(light(text) / ground, ground / light(text))));
"""


@contextlib.contextmanager
def page_of(binary, home, *what):
    page = home / "run.html"
    run(binary, "sim", *what, "--picture", str(page), seconds=120).ok()
    with contextlib.closing(Browser(height=1300)) as tab:
        tab.open(page.as_uri())
        yield tab
        check_console(tab)


def style_of(tab, selector, name):
    return tab.js("return getComputedStyle(document.querySelector("
                  "arguments[0]))[arguments[1]]", selector, name)


@test("a page explains what the pointer is on, and hides what is not wanted")
def explains(binary, home):
    with page_of(binary, home, "--script", str(STORY)) as tab:
        equal(style_of(tab, "#hint", "display"), "none", "the hint at first")
        tab.point_at("text.c")
        contains(tab.text("#hint"), "put greeting hello ok, 0.0")

        tab.click_text("votes", "label")
        equal(style_of(tab, ".vote", "display"), "none", "votes")
        check(style_of(tab, ".append", "display") != "none", "no appends")

        tab.fill("input[type=search]", "PUT greeting")
        equal(tab.js("return [...document.querySelectorAll("
                     "'text.c:not(.other)')].map((one) => one.textContent)"),
              ["put greeting hello ok", "put greeting again ok"], "requests")


@test("the texts of a storm can be read by day and by night")
def contrasts(binary, home):
    with page_of(binary, home, "--seed", "7") as tab:
        grounds = set()
        for name in "light", "dark":
            tab.prefer_dark(name == "dark")
            if folder := os.environ.get("PRAETOR_PICTURES"):
                pathlib.Path(folder, f"storm-{name}.png").write_bytes(
                    tab.screenshot())
            grounds.add(style_of(tab, ".ground", "fill"))
            least = tab.js(LEAST_CONTRAST)
            check(least >= 4.5, f"a contrast of {least} on {name} ground")
        equal(len(grounds), 2, "different grounds")


if __name__ == "__main__":
    main()
