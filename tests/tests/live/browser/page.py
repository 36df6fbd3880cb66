"""Looks at HTML reports in Chromium: page.py CHROMIUM FOLDER PREFIX PICTURES

Runs every function whose name starts with `test_PREFIX`.
"""

import base64
import os
import re
import sys
from pathlib import Path

from playwright.sync_api import sync_playwright

CHROMIUM, FOLDER, PREFIX = sys.argv[1], Path(sys.argv[2]), sys.argv[3]
PICTURES = Path(sys.argv[4])
ACCEPT = "HINDSIGHT_ACCEPT" in os.environ
PAGES = sorted(FOLDER.glob("*.html"))
# What CI servers send with files that a build made: neither script nor inline style may run.
SANDBOX = "sandbox; default-src 'none'; img-src 'self'; style-src 'self'"


def url(name):
    return (FOLDER / f"{name}.html").as_uri()


def overflow(page):
    return page.evaluate("document.documentElement.scrollWidth - document.documentElement.clientWidth")


def test_layout_widths_and_requests(browser):
    for file in PAGES:
        for width in (390, 1000, 1400):
            page = browser.new_page(viewport={"width": width, "height": 900})
            requests, errors = [], []
            page.on("request", lambda request: requests.append(request.url))
            page.on("console", lambda message: errors.append(message.text))
            page.on("pageerror", lambda error: errors.append(str(error)))
            page.goto(file.as_uri())
            assert overflow(page) == 0, f"{file.name} is {overflow(page)} px too wide at {width}"
            for button in page.locator(".all").all():
                button.click()
            page.evaluate("document.querySelectorAll('details').forEach((one) => (one.open = true))")
            assert overflow(page) == 0, f"{file.name} is too wide at {width} when all is open"
            assert requests == [file.as_uri()], requests
            assert not errors, errors
            page.close()


def test_plain_without_script_a_link_opens_its_finding(browser):
    context = browser.new_context(java_script_enabled=False)
    page = context.new_page()
    page.goto(url("hung-server"))
    ids = page.locator(".body[id]").evaluate_all("all => all.map((one) => one.id)")
    assert len(ids) >= 3, ids
    for one in ids:
        page.goto("about:blank")
        page.goto(f"{url('hung-server')}#{one}")
        assert page.locator(f"[id='{one}']").is_visible(), f"{one} is closed"
    context.close()


def test_plain_under_a_policy_that_blocks_script_and_style(browser):
    page = browser.new_page()
    body = (FOLDER / "hung-server.html").read_text()
    headers = {"content-type": "text/html", "content-security-policy": SANDBOX}
    page.route("http://report.test/*", lambda route: route.fulfill(body=body, headers=headers))
    page.goto("http://report.test/")
    text = page.locator("body").inner_text()
    for wanted in ("billing", "What happened", "What to do", "Not seen", "until", "Servers", "Subscriptions"):
        assert wanted in text, f"{wanted} is missing:\n{text}"
    assert "Copy as text" not in text and not page.locator("textarea").is_visible()
    assert page.locator("svg.bar rect").count() > 20
    box = page.locator("summary svg.bar").first.bounding_box()
    assert box and box["width"] > 200, box
    page.close()


def test_plain_without_script_the_figures_are_there(browser):
    context = browser.new_context(java_script_enabled=False)
    page = context.new_page()
    page.goto(url("owners-limits"))
    for part in (".story .command", ".curve", ".table", ".spark", ".gauge"):
        assert page.locator(part).first.is_visible(), f"{part} needs the script"
    for part in (".copy", ".filter", "textarea"):
        assert not page.locator(part).is_visible(), f"{part} does nothing without the script"
    context.close()


def test_hostile_names_are_text(browser):
    for name in ("hostile-names", "every-name"):
        assert_inert(browser, name)
    page = browser.new_page()
    page.goto(url("every-name"))
    for part in (".command code", ".part", ".map .chip", ".box header", ".table td", "textarea"):
        texts = page.locator(part).all_text_contents()
        assert any("onerror" in text for text in texts), f"{part} lacks the name"
    page.close()


def assert_inert(browser, name):
    page = browser.new_page()
    dialogs = []
    page.on("dialog", lambda dialog: dialogs.append(dialog.message))
    page.goto(url(name))
    assert page.locator("[style], [onerror]").count() == 0
    words = page.locator("[id], [class]").evaluate_all(
        "all => all.map((one) => one.id + (one.getAttribute('class') ?? ''))"
    )
    assert all(re.fullmatch("[a-z0-9 -]*", word) for word in words), words
    assert page.locator("script").count() == 1
    assert page.locator("img, iframe, object, embed, link, base").count() == 0
    links = page.locator("a").evaluate_all("all => all.map((one) => one.getAttribute('href'))")
    assert all(link.startswith("#") for link in links), links
    controls = page.evaluate(
        r"[...document.documentElement.outerHTML].filter((c) => /[\u0000-\u0008\u000b-\u001f\u007f-\u009f\u200b-\u200f\u202a-\u202e\u2066-\u2069]/.test(c)).length"
    )
    assert controls == 0, f"{controls} control characters"
    assert not dialogs, dialogs
    page.close()


def rows(page):
    return page.locator(".finding").evaluate_all(
        "all => all.filter((row) => !row.hidden).map((row) => row.querySelector('summary').textContent)"
    )


def test_filter_address_and_keys(browser):
    page = browser.new_page()
    page.goto(url("hung-for-long"))
    every = rows(page)
    assert len(every) >= 4, every
    page.keyboard.press("/")
    page.keyboard.type("mailer")
    some = rows(page)
    assert 0 < len(some) < len(every), some
    assert page.url.endswith("#q=mailer"), page.url
    other = browser.new_page()
    other.goto(page.url)
    assert rows(other) == some, "the address shows the same rows"
    other.close()
    page.keyboard.press("Escape")
    assert rows(page) == every
    page.locator("circle[data-at]").last.click()
    assert "at%3A" in page.url and 0 < len(rows(page)) < len(every), rows(page)
    page.keyboard.press("Escape")
    page.locator("button[data-q=critical]").click()
    assert "critical" in page.url and 0 < len(rows(page)) < len(every)
    page.keyboard.press("Escape")
    stops = page.locator(".findings :is(.finding, .more)>summary").all_text_contents()
    assert set(every) <= set(stops)
    for stop in stops:
        page.keyboard.press("j")
        focused = page.evaluate("document.activeElement.textContent")
        assert focused == stop, f"j reaches {focused} and not {stop}"
        outline = page.evaluate("getComputedStyle(document.activeElement).outlineStyle")
        assert outline != "none", "the focus is not visible"
        if stop not in every or stop == stops[-1]:
            page.keyboard.press("Enter")
            assert page.evaluate("document.activeElement.parentElement.open"), "Enter opens a row or a fold"
    page.keyboard.press("k")
    assert page.evaluate("document.activeElement.textContent") == stops[-2]
    page.close()


def test_filter_searches_tables(browser):
    page = browser.new_page()
    page.goto(url("owners-limits"))
    every = table_rows(page, "Streams")
    page.locator(".filter input").fill("ledger")
    assert table_rows(page, "Streams") == ["LEDGER"]
    assert not table(page, "Accounts").is_visible(), "a table without a match is left out"
    page.locator(".filter input").fill("critical")
    assert "ORDERS" in table_rows(page, "Streams") and "PROMISED" not in table_rows(page, "Streams")
    page.locator(".filter input").fill("no-such-name")
    assert page.locator("output").inner_text() == "No match"
    page.keyboard.press("Escape")
    assert table_rows(page, "Streams") == every
    page.close()


def test_story_and_copy(browser):
    # The clipboard API; a browser without it; and one that refuses it.
    for prelude in ("", "delete Navigator.prototype.clipboard", "Clipboard.prototype.writeText = () => Promise.reject()"):
        page = browser.new_page()
        page.add_init_script(prelude)
        page.goto(url("owners-limits"))
        assert "a3" in page.locator(".story dd").first.inner_text()
        assert 1 <= page.locator(".steps li").count() <= 3
        command = page.locator(".steps .command").first
        assert command.inner_text().split()[:2] == ["Check", "nats"] and "account" in command.inner_text()
        line, headline = command.locator("code").inner_text(), page.locator("h2").inner_text()
        page.locator(".filter input").fill(f"something else {len(prelude)}")
        page.keyboard.press("Control+a")
        page.keyboard.press("Control+x")
        page.get_by_role("button", name="Copy as text").click()
        page.get_by_role("button", name="Copied").wait_for()
        assert not page.locator("textarea").is_visible()
        page.goto("data:text/html,<textarea></textarea>")
        page.locator("textarea").press("Control+v")
        copied = " ".join(page.locator("textarea").input_value().split())
        assert copied.startswith(headline) and line in copied, f"{prelude}: {copied}"
        page.close()


def test_story_stays_selected_if_nothing_may_copy(browser):
    page = browser.new_page()
    page.add_init_script("delete Navigator.prototype.clipboard; document.execCommand = () => false")
    page.goto(url("owners-limits"))
    page.locator(".copy").click()
    assert page.locator("textarea").is_visible() and page.locator(".copy").inner_text() == "Copy as text"
    assert page.locator("textarea").evaluate("one => one.selectionEnd - one.selectionStart === one.value.length")
    page.close()


def middle(locator):
    box = locator.bounding_box()
    return box["x"] + box["width"] / 2, box["y"] + box["height"] / 2


def test_curve_against_its_limit(browser):
    for width in (390, 1280):
        page = browser.new_page(viewport={"width": width, "height": 900})
        page.goto(url("owners-limits"))
        assert page.locator(".finding[open]").count() == 1, "only the first finding starts open"
        body = page.locator(".finding[open] .body").first
        curve = body.locator(".curve")
        dots, epochs = [[middle(dot) for dot in of.locator("circle").all()] for of in (curve, page.locator(".lane"))]
        assert len(dots) == len(epochs) == 5
        assert all(abs(dot[0] - epoch[0]) < 1.5 for dot, epoch in zip(dots, epochs)), (dots, epochs)
        limit = middle(curve.locator("line[stroke-dasharray]"))[1]
        assert dots[0][1] > limit > dots[-1][1], "the storage begins below its limit and ends above it"
        assert curve.locator(".limit").text_content() == "max_file_store 1 MiB"
        assert curve.locator(".trace").get_attribute("d").count("M") == 2, "no line crosses the pause"
        assert body.locator(".last strong").inner_text() == "1.1 MiB"
        assert "Why it matters" in body.inner_text() and not body.locator(".evidence table").first.is_visible()
        page.close()


def test_map_of_gateways_and_leaf_nodes(browser):
    page = browser.new_page(viewport={"width": 1280, "height": 900})
    page.goto(url("supercluster"))
    first, second = (page.locator(".map .box").nth(at).bounding_box() for at in (0, 1))
    link = page.locator(".chain>.link").first
    box = link.bounding_box()
    assert "gateway" in link.inner_text()
    assert abs(box["x"] - first["x"] - first["width"]) < 1 and abs(box["x"] + box["width"] - second["x"]) < 1
    page.goto(url("leaf-nodes"))
    assert "leaf" in page.locator(".map .leaf .link").first.inner_text()
    assert page.locator(".map .leaf .chip").first.is_visible()
    page.goto(url("owners-limits"))
    assert page.locator(".map").count() == 0, "one cluster without leaf nodes needs no map"
    page.close()


def table(page, title):
    return page.locator(".table:not(.worst)", has=page.locator("h3", has_text=title))


def table_rows(page, title):
    names = table(page, title).locator("tbody>tr:first-child>td:nth-child(2)")
    return names.evaluate_all("all => all.filter((one) => one.checkVisibility()).map((one) => one.innerText)")


def test_tables_with_limits_and_findings(browser):
    page = browser.new_page(viewport={"width": 1280, "height": 900})
    page.goto(url("owners-limits"))
    assert table_rows(page, "Servers")[0].startswith("a3"), "the server with a critical finding is first"
    full = table(page, "Servers").locator("tbody").first
    assert "1.1 MiB of 1 MiB" in full.inner_text() and full.locator(".spark").count() > 0
    assert full.locator(".gauge .critical").get_attribute("width") == "100%"
    assert table(page, "Streams").locator("tbody", has_text="CROWD").locator(".nested").count() == 2
    for link in page.locator(".table a").all():
        link.click()
        page.locator(f"[id='{link.get_attribute('href')[1:]}']").wait_for()
    page.close()


def test_tables_of_one_archive_have_no_time(browser):
    page = browser.new_page()
    page.goto(url("epoch-000"))
    assert page.locator("h3", has_text="What looks good").is_visible()
    assert page.locator(".bar, .curve, .spark, .legend, .map").count() == 0
    assert sorted(table_rows(page, "Streams")) == ["EVENTS", "ORDERS"]
    text = page.locator("body").inner_text()
    assert "What changed" not in text and "verdict" not in text and "ACCOUNTZ" not in text, text
    page.close()


def test_pointer_shows_the_time(browser):
    page = browser.new_page(viewport={"width": 1280, "height": 900})
    page.goto(url("hung-for-long"))
    first, last = page.locator("circle[data-at]").first, page.locator("circle[data-at]").last
    page.locator("summary svg.bar").first.scroll_into_view_if_needed()
    bar = page.locator("summary svg.bar").first.bounding_box()
    for dot in (first, last):
        box = dot.bounding_box()
        inside = min(max(box["x"] + box["width"] / 2, bar["x"] + 1), bar["x"] + bar["width"] - 1)
        page.mouse.move(inside, bar["y"] + 5)
        shown = page.locator(".now").get_attribute("data-time")
        wanted = dot.get_attribute("data-at").replace("T", " ")
        assert shown[:16] == wanted[:16], f"{shown} is shown at {wanted}"
    page.mouse.move(5, 5)
    assert not page.locator(".now").is_visible()
    page.close()


def test_large_page(browser):
    page = browser.new_page(viewport={"width": 1280, "height": 900})
    page.goto(url("large"))
    visible = page.locator(".finding>summary").evaluate_all("all => all.filter((one) => one.checkVisibility()).length")
    assert 0 < visible <= 50, f"{visible} rows stand open"
    assert page.locator(".more>summary").first.is_visible()
    assert page.locator("svg.bar").count() < 600, "servers that are alike share a row"
    assert page.locator(".map .link").count() == 2, "only the broken gateway and leaf connection are drawn"
    assert len(table_rows(page, "Streams")) == 29
    page.locator(".filter input").fill("copy-57")
    assert [name[-7:] for name in table_rows(page, "Streams")] == ["copy-57"], "the filter searches folded rows"
    assert "searches only the" in table(page, "Streams").inner_text()
    page.locator(".filter input").fill("mailer-12")
    found = page.locator(".finding:not([hidden])")
    assert found.count() > 0 and found.first.is_visible(), "a filter opens what is folded"
    page.locator(".lane").first.click()
    assert "at%3A" in page.url, "a click on the epochs filters by time"
    page.close()


LUMINANCE = """(colour) => {
  const channel = (value) => {
    const part = value / 255;
    return part <= 0.03928 ? part / 12.92 : ((part + 0.055) / 1.055) ** 2.4;
  };
  const [r, g, b] = colour.match(/[0-9.]+/g).map(Number);
  return 0.2126 * channel(r) + 0.7152 * channel(g) + 0.0722 * channel(b);
}"""


def test_contrast_of_text_and_marks(browser):
    for scheme in ("light", "dark"):
        page = browser.new_page(color_scheme=scheme)
        page.goto(url("hung-for-long"))

        def ratio(selector, attribute):
            colours = page.evaluate(
                "([selector, attribute]) => [getComputedStyle(document.querySelector(selector))[attribute],"
                " getComputedStyle(document.body).backgroundColor]",
                [selector, attribute],
            )
            a, b = sorted((page.evaluate(LUMINANCE, colour) for colour in colours), reverse=True)
            return (a + 0.05) / (b + 0.05)

        assert page.locator(".basis", has_text="Not seen").count() == 1
        for selector in ("body", ".soft", "dt", "a"):
            assert ratio(selector, "color") >= 5, f"{scheme} {selector}: {ratio(selector, 'color'):.1f}"
        for word in ("critical", "warning", "info"):
            mark = ratio(f"button .mark .{word}", "fill")
            assert mark >= 3.3, f"{scheme} {word}: {mark:.1f}"
        page.close()


def test_grey_and_print(browser):
    page = browser.new_page()
    page.goto(url("hung-for-long"))
    shapes = page.locator("summary .mark use").evaluate_all(
        "all => [...new Set(all.map((one) => one.getAttribute('href')))]"
    )
    assert len(shapes) == 3, "each severity has a shape of its own"
    page.locator("summary.row").nth(1).click()
    page.emulate_media(media="print")
    assert not page.locator(".filter").first.is_visible(), "the filter is not printed"
    assert not page.locator(".copy").is_visible(), "the button is not printed"
    assert page.locator(".finding").nth(1).locator(".body").first.is_visible(), "what is open is printed"
    page.close()


# Makes a picture smaller, and reads its brightness: fonts differ between machines, so only large
# differences count.
SMALL = """async ([url, width, height]) => {
  const image = new Image();
  image.src = url;
  await image.decode();
  const canvas = Object.assign(document.createElement("canvas"), { width, height });
  const context = canvas.getContext("2d");
  context.drawImage(image, 0, 0, width, height);
  const pixels = context.getImageData(0, 0, width, height).data;
  const brightness = [];
  for (let at = 0; at < pixels.length; at += 4)
    brightness.push(0.3 * pixels[at] + 0.6 * pixels[at + 1] + 0.1 * pixels[at + 2]);
  return [canvas.toDataURL("image/png"), brightness];
}"""
MODES = {
    "light": {"color_scheme": "light"},
    "dark": {"color_scheme": "dark"},
    "print": {"media": "print", "color_scheme": "light"},
    "grey": {"color_scheme": "light"},
}


def data_url(png):
    return "data:image/png;base64," + base64.b64encode(png).decode()


def test_pictures_are_as_accepted(browser):
    scale = browser.new_page()
    wrong = []
    for name in ("healthy", "rolling-upgrade", "hung-server", "hung-for-long", "clean-stop"):
        for mode, media in MODES.items():
            page = browser.new_page(viewport={"width": 1280, "height": 800})
            page.emulate_media(**media)
            page.goto(url(name))
            if mode == "grey":
                session = page.context.new_cdp_session(page)
                session.send("Emulation.setEmulatedVisionDeficiency", {"type": "achromatopsia"})
            shot = page.screenshot()
            page.close()
            accepted = PICTURES / f"{name}-{mode}.png"
            # Both pictures shrink in the same two steps, because each step picks other pixels.
            small, _ = scale.evaluate(SMALL, [data_url(shot), 480, 300])
            if ACCEPT:
                accepted.write_bytes(base64.b64decode(small.split(",")[1]))
            _, now = scale.evaluate(SMALL, [small, 48, 30])
            _, before = scale.evaluate(SMALL, [data_url(accepted.read_bytes()), 48, 30])
            difference = sum(abs(a - b) for a, b in zip(now, before)) / len(now)
            if difference > 5:
                wrong.append(f"{accepted.name} differs by {difference:.1f} of 255")
    scale.close()
    assert not wrong, "\n".join(wrong) + "\nLook at them, and accept them with HINDSIGHT_ACCEPT=1"


def main():
    tests = [test for name, test in globals().items() if name.startswith(f"test_{PREFIX}")]
    with sync_playwright() as playwright:
        # The sandbox of Chromium needs rights that root in a container does not have.
        browser = playwright.chromium.launch(executable_path=CHROMIUM, args=["--no-sandbox"])
        for test in tests:
            test(browser)
            print("ok", test.__name__)
        browser.close()


main()
