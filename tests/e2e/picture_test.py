#!/usr/bin/env python3
"""The page that `praetor sim --picture run.html` writes, in a browser.
PRAETOR_PICTURES names a folder for pictures of it."""

import pathlib

from browser import check_console
from node import check, contains, equal, main, run, test
from ui_checks import COLOURS
from ui_pages import browser

STORY = pathlib.Path(__file__).parent.parent / "sim/scripts/killed_leader.sim"

# The lowest contrast of a text to the ground.
LEAST_CONTRAST = COLOURS + """
const fill = shape => parse(getComputedStyle(shape).fill);
const ground = fill(document.querySelector('.ground'));
return Math.min(...[...document.querySelectorAll('text')].map(
  text => contrast(fill(text), ground)));
"""


def page_of(binary, home, *what):
    page = home / "run.html"
    run(binary, "sim", *what, "--picture", str(page), seconds=120).ok()
    tab = browser()
    tab.resize(1280, 1100)
    tab.open(page.as_uri())
    return tab


def style_of(tab, selector, name):
    return tab.js("return getComputedStyle(document.querySelector("
                  "arguments[0]))[arguments[1]]", selector, name)


@test("a page explains what the pointer is on, and hides what is not wanted")
def explains(binary, home):
    tab = page_of(binary, home, "--script", str(STORY))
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
    check_console(tab)


@test("the texts of a storm can be read by day and by night")
def contrasts(binary, home):
    tab = page_of(binary, home, "--seed", "7")
    grounds = set()
    for name in "light", "dark":
        tab.prefer_dark(name == "dark")
        tab.keep_picture(f"storm-{name}")
        grounds.add(style_of(tab, ".ground", "fill"))
        least = tab.js(LEAST_CONTRAST)
        check(least >= 4.5, f"a contrast of {least} on {name} ground")
    equal(len(grounds), 2, "different grounds")
    check_console(tab)


if __name__ == "__main__":
    main()
