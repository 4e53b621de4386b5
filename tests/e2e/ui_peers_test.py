#!/usr/bin/env python3
"""The pages of the web UI for cluster peering."""

from node import equal, main, test
from peered import Side
from ui_pages import look_at, see, type_in

TOKEN_FIELD = "document.querySelector('dialog [name=token]')"


def open_dialog(side, button, peer_name):
    tab = see(side.nodes[0], "peers", "No peers")
    tab.click_text(button)
    type_in(tab, "dialog [name=peer]", peer_name)
    return tab


def submit_token(tab, token):
    tab.js(f"{TOKEN_FIELD}.value = arguments[0]", token)
    tab.click("dialog [type=submit]")


@test("a peering is created, inspected and deleted in the web UI")
def lifecycle(binary, home):
    east, west = (Side(binary, home, name, config={"ui": True})
                  for name in ("east", "west"))
    east.register("billing", ID="billing-1", Tags=["v1"])
    east.export(west, "billing")
    tab = open_dialog(east, "Generate token …", "west")
    tab.click("dialog [type=submit]")
    tab.until_text("It works once", "dialog")
    tab.keep_picture("peer-token")
    token = tab.js(f"return {TOKEN_FIELD}.value")
    tab = open_dialog(west, "Establish peering …", "east")
    submit_token(tab, "garbage")
    tab.until_text("The change failed", "dialog")
    tab.keep_picture("peer-establish")
    tab.complaints()  # the browser logs the rejected request
    submit_token(tab, token)
    tab.until_text("active")
    look_at(tab, "peers")
    east.nodes[0].kill()
    tab.click_text("east")
    tab.until_text("The connection to the peer is down")
    look_at(tab, "peer")
    tab.click_text("billing")
    tab.until_text("billing-1")
    tab.until_text("may be out of date")
    look_at(tab, "peer-service")
    see(west.nodes[0], "lookup?ask=billing.service.east.peer.consul",
        "1 of 1 instance")
    tab = see(west.nodes[0], "west/peers/east/imported-services", "billing")
    tab.click_text("Delete …")
    tab.click_text("Delete")
    tab.until_text("No peers")
    equal(west.get("/v1/peerings"), [])


if __name__ == "__main__":
    main()
