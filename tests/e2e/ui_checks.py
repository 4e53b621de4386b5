"""Accessibility of a page: named controls, one outline of headings, enough
contrast, a focus that follows the reading order, nothing cut off."""

import axe
from browser import TAB
from node import check

# The browser computes roles and names, as a screen reader gets them.
NAMED_ROLES = {"button", "link", "textbox", "searchbox", "combobox",
               "checkbox", "dialog", "img", "image", "navigation", "region",
               "table", "progressbar", "heading", "tab", "group", "article",
               "columnheader", "rowheader"}
TABS_MAX = 25  # how far Tab is followed

# Colours as the browser computes them, and their contrast by WCAG 2.1, 1.4.3.
COLOURS = """
const parse = text => {
  const n = text.match(/[\\d.]+/g).map(Number);
  const scale = text.startsWith('color(') ? 255 : 1;
  return [n[0] * scale, n[1] * scale, n[2] * scale, n[3] ?? 1];
};
const light = c => {
  const [r, g, b] = c.map(v => v / 255).map(v =>
    v <= 0.04045 ? v / 12.92 : ((v + 0.055) / 1.055) ** 2.4);
  return 0.2126 * r + 0.7152 * g + 0.0722 * b;
};
const contrast = (one, other) => {
  const a = light(one), b = light(other);
  return (Math.max(a, b) + 0.05) / (Math.min(a, b) + 0.05);
};
"""

# The contrast of every visible text. Backgrounds here are plain colours, some
# on top of others.
CONTRAST = COLOURS + """
const over = (top, under) => [0, 1, 2].map(i =>
  top[i] * top[3] + under[i] * (1 - top[3])).concat(1);
const back = el => {
  const layers = [];
  for (let at = el; at; at = at.parentElement)
    layers.push(parse(getComputedStyle(at).backgroundColor));
  return layers.reverse().reduce((under, top) => over(top, under),
                                 [255, 255, 255, 1]);
};
const bad = [];
const walk = document.createTreeWalker(document.body, NodeFilter.SHOW_TEXT);
for (let node; (node = walk.nextNode());) {
  const el = node.parentElement, style = getComputedStyle(el);
  const box = el.getBoundingClientRect();
  if (!node.data.trim() || !el.checkVisibility({ visibilityProperty: true })
      || box.width < 2 || el.closest('option, noscript, :disabled')) continue;
  const ratio = contrast(over(parse(style.color), back(el)), back(el));
  const large = parseFloat(style.fontSize) >= 24
    || parseFloat(style.fontSize) >= 18.66 && style.fontWeight >= 700;
  if (ratio < (large ? 3 : 4.5))
    bad.push(`${node.data.trim().slice(0, 30)} (${ratio.toFixed(2)})`);
}
return bad;
"""

OUTLINE = """
const bad = [];
const count = (selector, wanted) => {
  const found = document.querySelectorAll(selector).length;
  if (found !== wanted) bad.push(`${found} of ${selector}`);
};
count('h1', 1); count('main', 1); count('html[lang]', 1); count('header', 1);
if (!document.title) bad.push('no title');
let before = 0;
for (const one of document.querySelectorAll('h1, h2, h3, h4')) {
  if (one.closest('dialog')) continue;
  const level = Number(one.tagName[1]);
  if (level > before + 1) bad.push(`h${level} after h${before}`);
  before = level;
}
const ids = [...document.querySelectorAll('[id]')].map(e => e.id);
if (new Set(ids).size !== ids.length) bad.push('an id twice');
for (const one of document.querySelectorAll('[tabindex]'))
  if (one.tabIndex > 0) bad.push('a tabindex above 0');
for (const one of document.querySelectorAll('table'))
  if (!one.caption || !one.querySelector('th[scope=col]'))
    bad.push('a table without caption or headers');
for (const one of document.querySelectorAll('ul, ol'))
  for (const child of one.children)
    if (child.tagName !== 'LI') bad.push(`${child.tagName} in a list`);
for (const one of document.querySelectorAll('[style]'))
  if (one.getAttribute('style').includes('url(')) bad.push('a url in a style');
return bad;
"""

# Elements wider than the window, which would need scrolling to and fro.
CUT_OFF = """
const page = document.documentElement;
return page.scrollWidth > page.clientWidth + 1
  ? [`${page.scrollWidth} pixels in ${page.clientWidth}`] : [];
"""

FOCUSED = """
const el = document.activeElement;
if (!el || el === document.body) return null;
const all = [...document.querySelectorAll('*')];
const style = getComputedStyle(el);
return { at: all.indexOf(el), seen: style.outlineStyle !== 'none'
  || el.tagName === 'SELECT', tag: el.outerHTML.slice(0, 80) };
"""


def unnamed(browser):
    browser.devtools("Accessibility.enable")
    tree = browser.devtools("Accessibility.getFullAXTree")["nodes"]
    found = []
    for one in tree:
        role = one.get("role", {}).get("value")
        name = one.get("name", {}).get("value", "").strip()
        if not one.get("ignored") and role in NAMED_ROLES and not name:
            found.append(role)
    return found


def check_focus_order(browser, what):
    """Checks that Tab moves forward through the page and shows the focus."""
    browser.js("document.activeElement?.blur(); scrollTo(0, 0);"
               "getSelection().removeAllRanges();")
    last = None
    for _ in range(TABS_MAX):
        browser.press(TAB)
        here = browser.js(FOCUSED)
        if here is None:
            break
        check(here["seen"], f"{what}: focus is not shown: {here['tag']}")
        if last and here["at"] < last["at"]:
            break  # back at the first element
        last = here
    check(last, f"{what}: Tab reaches nothing")


def check_accessible(browser, what):
    for name, found in (("without a name", unnamed(browser)),
                        ("outline", browser.js(OUTLINE)),
                        ("contrast", browser.js(CONTRAST)),
                        ("too wide", browser.js(CUT_OFF))):
        check(not found, f"{what}: {name}: {found}")


def check_by_axe(browser, what):
    found = axe.violations(browser)
    check(not found, f"{what}: axe-core: {found}")
