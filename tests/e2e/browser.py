"""A headless Chromium for the end-to-end tests, driven through ChromeDriver
by plain WebDriver: JSON over HTTP, so no library is needed."""

import atexit
import base64
import contextlib
import ctypes
import http.client
import json
import os
import pathlib
import re
import shutil
import signal
import subprocess
import tempfile

from node import DEADLINE, Skipped, check, until

PR_SET_PDEATHSIG = 1
ELEMENT = "element-6066-11e4-a52e-4f735466cecf"  # the name that the standard
                                                 # gives it

# Keys without a letter, in WebDriver's private use area.
ENTER, ESCAPE, TAB, CONTROL, SHIFT = (
    "\ue007", "\ue00c", "\ue004", "\ue009", "\ue008")
MODIFIERS = {CONTROL, SHIFT}


def find_programs():
    found = [shutil.which(name) for name in ("chromium", "chromedriver")]
    if not all(found):
        raise Skipped("chromium and chromium-driver are not installed")
    return found


class Browser:
    """One tab of one browser, with its own profile."""

    LISTENING = r"started successfully on port (\d+)"

    def __init__(self, width=1280, height=900):
        chromium, driver = find_programs()
        self.start_driver(driver)
        arguments = ["--headless=new", "--no-sandbox", "--disable-gpu",
                     "--disable-dev-shm-usage", "--no-first-run",
                     "--disable-background-networking", "--lang=en",
                     "--disable-component-update", "--disable-sync",
                     "--disable-extensions", "--force-device-scale-factor=1",
                     f"--user-data-dir={self.home}/profile",
                     f"--window-size={width},{height}"]
        wanted = {"browserName": "chrome",
                  "unhandledPromptBehavior": "ignore",
                  "goog:loggingPrefs": {"browser": "ALL"},
                  "goog:chromeOptions": {
                      "binary": chromium, "args": arguments}}
        self.start_session(wanted)
        self.devtools("Browser.setDownloadBehavior", behavior="allow",
                      downloadPath=str(self.downloads))

    def start_driver(self, driver):
        self.home = tempfile.mkdtemp(prefix="praetor-browser-")
        self.downloads = pathlib.Path(self.home, "downloads")
        libc = ctypes.CDLL(None)
        self.process = subprocess.Popen(
            [driver, "--port=0"], stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True,
            start_new_session=True, preexec_fn=lambda: libc.prctl(
                PR_SET_PDEATHSIG, signal.SIGKILL))
        atexit.register(self.close)
        self.session = None
        self.port = self.read_port()

    def start_session(self, wanted):
        self.session = self.call("POST", "/session", {
            "capabilities": {"alwaysMatch": wanted}})["sessionId"]

    def read_port(self):
        for line in self.process.stdout:
            found = re.search(self.LISTENING, line)
            if found:
                return int(found.group(1))
        raise AssertionError("the browser's driver did not start")

    def close(self):
        """Ends the processes that this object started, and no others."""
        if self.process is None:
            return
        if self.session:
            with contextlib.suppress(OSError, AssertionError):
                self.call("DELETE", "")
        process, self.process = self.process, None
        with contextlib.suppress(ProcessLookupError):
            os.killpg(process.pid, signal.SIGKILL)
        process.wait()
        process.stdout.close()
        shutil.rmtree(self.home, ignore_errors=True)

    def call(self, method, path, body=None):
        if self.session:
            path = f"/session/{self.session}{path}"
        client = http.client.HTTPConnection("127.0.0.1", self.port,
                                            timeout=3 * DEADLINE)
        with contextlib.closing(client):
            text = json.dumps(body or {}) if method == "POST" else None
            client.request(method, path, text)
            value = json.loads(client.getresponse().read())["value"]
        if isinstance(value, dict) and "error" in value:
            raise AssertionError(f"{method} {path}: {value['message']}")
        return value

    def devtools(self, command, **parameters):
        return self.call("POST", "/goog/cdp/execute",
                         {"cmd": command, "params": parameters})

    # -- the page

    def open(self, address):
        self.call("POST", "/url", {"url": address})

    def js(self, body, *arguments):
        """Runs a function body with `arguments`, and returns its result."""
        return self.call("POST", "/execute/sync",
                         {"script": body, "args": list(arguments)})

    def js_async(self, body, *arguments):
        """The same for code that passes its result to its last argument."""
        return self.call("POST", "/execute/async",
                         {"script": body, "args": list(arguments)})

    def text(self, selector="main"):
        return self.js("return document.querySelector(arguments[0])"
                       "?.innerText ?? null", selector)

    def has(self, selector):
        return self.js("return !!document.querySelector(arguments[0])",
                       selector)

    def count(self, selector):
        return self.js("return document.querySelectorAll(arguments[0]).length",
                       selector)

    def path(self):
        return self.js("return location.pathname + location.search")

    def until_text(self, part, selector="main", seconds=DEADLINE):
        def found():
            text = self.text(selector)
            return text is not None and part in text

        try:
            until(f"{part!r} in {selector}", found, seconds)
        except AssertionError as late:
            raise AssertionError(f"{late}; there is: "
                                 f"{self.text(selector)!r}") from None

    def until_has(self, selector):
        until(f"{selector} is there", lambda: self.has(selector))

    def until_gone(self, selector):
        until(f"{selector} is gone", lambda: not self.has(selector))

    # -- what a user does

    def element(self, selector):
        self.until_has(selector)
        found = self.call("POST", "/element",
                          {"using": "css selector", "value": selector})
        return found[ELEMENT]

    def click(self, selector):
        self.call("POST", f"/element/{self.element(selector)}/click")

    def click_text(self, text, selector="button, a"):
        """Clicks on the element with exactly this text."""
        mark = ("const found = [...document.querySelectorAll(arguments[0])]"
                ".filter(e => e.innerText.trim() === arguments[1]);"
                "document.querySelectorAll('[data-here]').forEach("
                "e => e.removeAttribute('data-here'));"
                "found[found.length - 1]?.setAttribute('data-here', '');"
                "return found.length > 0")
        until(f"a {selector} {text!r}",
              lambda: self.js(mark, selector, text))
        self.click("[data-here]")

    def point_at(self, selector):
        move = {"type": "pointerMove", "x": 0, "y": 0,
                "origin": {ELEMENT: self.element(selector)}}
        self.call("POST", "/actions", {"actions": [
            {"type": "pointer", "id": "mouse", "actions": [move]}]})

    def fill(self, selector, text):
        """Replaces the content of a field."""
        element = self.element(selector)
        self.call("POST", f"/element/{element}/clear")
        self.call("POST", f"/element/{element}/value", {"text": text})

    def press(self, *keys):
        """Presses the keys one after the other; modifiers stay down to the
        end."""
        actions = []
        for key in keys:
            actions.append({"type": "keyDown", "value": key})
            if key not in MODIFIERS:
                actions.append({"type": "keyUp", "value": key})
        actions += [{"type": "keyUp", "value": key}
                    for key in keys if key in MODIFIERS]
        self.call("POST", "/actions", {"actions": [
            {"type": "key", "id": "keyboard", "actions": actions}]})

    def question(self):
        """The text of the browser's own dialog, or None."""
        try:
            return self.call("GET", "/alert/text")
        except AssertionError:
            return None

    def attach(self, selector, path):
        """Chooses a file in a file field."""
        self.call("POST", f"/element/{self.element(selector)}/value",
                  {"text": str(path)})

    def back(self):
        self.call("POST", "/back")

    def resize(self, width, height):
        self.devtools("Emulation.setDeviceMetricsOverride", width=width,
                      height=height, deviceScaleFactor=1, mobile=False)

    def prefer_dark(self, dark=True):
        self.devtools("Emulation.setEmulatedMedia", features=[
            {"name": "prefers-color-scheme",
             "value": "dark" if dark else "light"}])

    # -- results

    def complaints(self):
        """Returns the console's new errors and warnings, without those of the
        network, which tests provoke."""
        said = self.call("POST", "/se/log", {"type": "browser"})
        return [one["message"] for one in said
                if one["level"] in ("SEVERE", "WARNING")
                and one.get("source") != "network"]

    def screenshot(self):
        return base64.b64decode(self.call("GET", "/screenshot"))

    def keep_picture(self, name):
        """Saves a screenshot if PRAETOR_PICTURES names a folder."""
        if folder := os.environ.get("PRAETOR_PICTURES"):
            pathlib.Path(folder, f"{name}.png").write_bytes(self.screenshot())


def check_console(browser):
    said = browser.complaints()
    check(not said, f"the console says {said}")
