// Lines are joined without a space when a page is written, so statements end with a semicolon, and a comment needs a
// line of its own.
"use strict";
(() => {
  const every = (selector, within = document) => [...within.querySelectorAll(selector)];
  const all = every(".finding");
  const lines = every(".table tbody:not(.group)");
  const seen = (row) => row.checkVisibility?.() ?? row.getClientRects().length > 0;
  const forms = every(".filter");
  const inputs = forms.map((form) => form.querySelector("input"));
  const words = () => (inputs[0] ? inputs[0].value.toLowerCase().split(/\s+/).filter(Boolean) : []);
  // `at:14:42:43` means the day on which the recording ends, `at:2026-11-21T14:42:43` any day.
  const last = all.map((row) => row.dataset.to).sort().pop() || "";
  const at = (time) => (time.includes("t") ? time.toUpperCase() : last.slice(0, 11) + time);
  const text = (parts) => parts.map((part) => part.textContent).join(" ").toLowerCase();
  // The words of the buttons select by severity and state, and not by text.
  const isTag = (word) => /^(critical|warning|info|open)$/.test(word);
  const fits = (row, word) => {
    const { from, to, tags, words } = row.dataset;
    if (word.startsWith("at:")) return from <= at(word.slice(3)) && at(word.slice(3)) <= to;
    return (isTag(word) ? tags : words + " " + text([row.firstChild.children[1]])).includes(word);
  };
  // Tables show one moment, so a time does not filter them.
  const lineFits = (line, word) => {
    if (!isTag(word)) return word.startsWith("at:") || text(every("td", line)).includes(word);
    return every(".mark", line).some((mark) => {
      const label = mark.getAttribute("aria-label");
      return word === "open" ? /^(critical|warning)$/.test(label) && !line.closest(".worst") : label.startsWith(word);
    });
  };
  let filtered = false;
  const apply = () => {
    const wanted = words();
    const any = wanted.length > 0;
    for (const row of all) row.hidden = !wanted.every((word) => fits(row, word));
    for (const line of lines) line.hidden = !wanted.every((word) => lineFits(line, word));
    for (const group of every(".group")) group.hidden = any;
    const matches = (within) => every(".finding,.table tbody", within).filter((row) => !row.hidden).length;
    for (const table of every(".scroll")) table.hidden = !matches(table);
    // What fits must be seen, so folds open while there is a filter. That of a table stays, to say what was searched.
    for (const fold of every(".more")) {
      fold.hidden = !matches(fold) && !fold.closest(".table");
      if (any || filtered) fold.open = any && matches(fold) > 0;
    }
    for (const table of every(".table")) table.hidden = !matches(table) && !table.querySelector(".more code");
    for (const output of every("output")) output.value = any && !matches(output.closest("section")) ? "No match" : "";
    filtered = any;
    for (const button of every("[data-q]")) button.setAttribute("aria-pressed", wanted.includes(button.dataset.q));
  };
  const set = (text) => {
    for (const input of inputs) input.value = text;
    history.replaceState(null, "", text ? "#q=" + encodeURIComponent(text) : location.pathname + location.search);
    apply();
  };
  const toggle = (word) => {
    const wanted = words();
    set((wanted.includes(word) ? wanted.filter((other) => other !== word) : [...wanted, word]).join(" "));
  };
  const read = () => {
    const hash = location.hash;
    if (hash.startsWith("#q=")) {
      for (const input of inputs) input.value = decodeURIComponent(hash.slice(3));
      apply();
    } else {
      const target = document.getElementById(hash.slice(1));
      if (!target) return;
      for (let part = target; part; part = part.parentElement) {
        part.hidden = false;
        if (part.matches("details")) part.open = true;
      }
      target.scrollIntoView({ block: "nearest" });
    }
  };
  for (const button of every(".copy")) {
    const field = button.closest("section").querySelector("textarea");
    const label = button.textContent;
    button.hidden = false;
    button.addEventListener("click", async () => {
      try {
        await navigator.clipboard.writeText(field.value);
      } catch {
        // The clipboard API is missing or refused. If the old way fails too, the text stays selected on the page.
        field.hidden = false;
        field.select();
        if (!document.execCommand("copy")) return;
        field.hidden = true;
        button.focus();
      }
      button.textContent = "Copied";
      setTimeout(() => (button.textContent = label), 2000);
    });
  }
  for (const form of forms) {
    form.hidden = false;
    form.addEventListener("submit", (event) => event.preventDefault());
    form.addEventListener("input", (event) => set(event.target.value));
    for (const button of every("[data-q]", form)) button.addEventListener("click", () => toggle(button.dataset.q));
    form.querySelector(".all")?.addEventListener("click", (event) => {
      const rows = all.filter(seen);
      const open = rows.some((row) => !row.open);
      for (const row of rows) row.open = open;
      event.target.textContent = open ? "Collapse all" : "Expand all";
    });
  }
  document.addEventListener("keydown", (event) => {
    if (event.ctrlKey || event.metaKey || event.altKey) return;
    const typing = inputs.includes(event.target);
    if (event.key === "Escape") {
      set("");
      if (typing) event.target.blur();
    } else if (!typing && event.key === "/" && inputs[0]) {
      event.preventDefault();
      inputs[0].focus();
    } else if (!typing && (event.key === "j" || event.key === "k")) {
      const rows = every(".finding>summary,.more>summary").filter(seen);
      const at = rows.indexOf(document.activeElement);
      const next = event.key === "j" ? at + 1 : Math.max(at - 1, 0);
      if (rows[next]) rows[next].focus();
    }
  });
  // Each lane of epochs knows places and times between which time runs evenly.
  for (const lane of every("[data-scale]")) {
    const scale = lane.dataset.scale.split(",").map((point) => point.split(" ").map(Number));
    const line = Object.assign(document.createElement("div"), { className: "now", hidden: true });
    const section = lane.closest("section");
    section.append(line);
    const time = (event) => {
      const box = lane.getBoundingClientRect();
      const at = ((event.clientX - box.left) / box.width) * 100;
      const next = scale.findIndex(([place]) => place >= at);
      if (next < 1) return "";
      const [[from, start], [to, end]] = [scale[next - 1], scale[next]];
      const ms = start + ((at - from) / (to - from || 1)) * (end - start);
      return new Date(ms).toISOString().slice(0, 19);
    };
    section.addEventListener("pointermove", (event) => {
      const now = event.target.closest(".bar") ? time(event) : "";
      line.hidden = !now;
      if (!now) return;
      const box = section.getBoundingClientRect();
      line.dataset.time = now.replace("T", " ");
      line.style.left = event.clientX - box.left + "px";
      line.style.setProperty("--y", event.clientY - box.top - 34 + "px");
      line.classList.toggle("left", event.clientX > innerWidth - 180);
    });
    section.addEventListener("pointerleave", () => (line.hidden = true));
    lane.addEventListener("click", (event) => {
      const now = event.target.dataset.at || time(event);
      if (now) set("at:" + now);
    });
  }
  addEventListener("hashchange", read);
  read();
})();
