// Search, filters, sorting, copying, zooming. Everything it shows is in the page already;
// it builds no markup from text and loads nothing.
(function () {
  "use strict";
  var doc = document;
  function all(sel, from) { return Array.prototype.slice.call((from || doc).querySelectorAll(sel)); }
  function one(id) { return doc.getElementById(id); }
  function say(text) { one("said").textContent = text; }
  all(".js").forEach(function (e) { e.hidden = false; });

  // Light or dark, for this view only.
  one("theme").addEventListener("click", function () {
    var root = doc.documentElement;
    var dark = root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
    root.dataset.theme = dark ? "light" : "dark";
  });

  // Copy buttons.
  all(".cmd").forEach(function (box) {
    var pre = box.querySelector("pre"), bar = box.querySelector(".bar");
    var b = doc.createElement("button");
    b.type = "button";
    b.textContent = doc.body.dataset.copy;
    b.setAttribute("aria-label", [doc.body.dataset.copy, pre.textContent.slice(0, 40), bar.textContent].join(" ").trim());
    b.addEventListener("click", function () {
      var text = pre.querySelector("code").textContent;
      function done() { b.textContent = doc.body.dataset.copied; say(doc.body.dataset.copied); setTimeout(function () { b.textContent = doc.body.dataset.copy; }, 1500); }
      if (navigator.clipboard && navigator.clipboard.writeText) {
        navigator.clipboard.writeText(text).then(done, function () { select(pre); });
      } else { select(pre); }
    });
    bar.appendChild(b);
  });
  function select(pre) {
    var r = doc.createRange();
    r.selectNodeContents(pre.querySelector("code"));
    var s = getSelection();
    s.removeAllRanges();
    s.addRange(r);
  }

  // Findings: filters, kept in the address so that a view can be passed on.
  var list = one("list");
  if (list) {
    var cards = all(".finding", list);
    var texts = cards.map(function (c) { return c.textContent.toLowerCase(); });
    var boxes = all("input[name=severity]");
    var rank = { critical: 0, high: 1, medium: 2, low: 3, info: 4 };
    var apply = function () {
      var q = one("q").value.toLowerCase().split(/\s+/).filter(Boolean);
      var on = {};
      boxes.forEach(function (b) { on[b.value] = b.checked; });
      var node = one("node").value, family = one("family").value, n = 0;
      cards.forEach(function (c, i) {
        var show = on[c.dataset.severity] && (!node || c.dataset.node === node) && (!family || c.dataset.family === family) &&
          q.every(function (w) { return texts[i].indexOf(w) >= 0; });
        c.hidden = !show;
        if (show) { n++; }
      });
      one("shown").textContent = one("shown").dataset.text.replace("%s", n).replace("%s", cards.length);
      one("nothing").hidden = n > 0;
    };
    var order = function () {
      var by = one("order").value;
      var sorted = cards.slice();
      if (by) {
        sorted.sort(function (a, b) {
          if (by === "severity") { return rank[a.dataset.severity] - rank[b.dataset.severity] || cards.indexOf(a) - cards.indexOf(b); }
          return a.dataset[by].localeCompare(b.dataset[by]) || cards.indexOf(a) - cards.indexOf(b);
        });
      }
      sorted.forEach(function (c) { list.appendChild(c); });
    };
    var write = function () {
      var p = [];
      if (one("q").value) { p.push("q=" + encodeURIComponent(one("q").value)); }
      if (boxes.some(function (b) { return !b.checked; })) { p.push("severity=" + boxes.filter(function (b) { return b.checked; }).map(function (b) { return b.value; }).join(",")); }
      ["node", "family", "order"].forEach(function (id) { if (one(id).value) { p.push(id + "=" + encodeURIComponent(one(id).value)); } });
      history.replaceState(null, "", p.length ? "#" + p.join("&") : "#findings");
    };
    var read = function () {
      if (location.hash.indexOf("=") < 0) { return; }
      location.hash.slice(1).split("&").forEach(function (kv) {
        var k = kv.split("=")[0], v = decodeURIComponent(kv.slice(k.length + 1));
        if (k === "severity") { boxes.forEach(function (b) { b.checked = v.split(",").indexOf(b.value) >= 0; }); }
        if (["q", "node", "family", "order"].indexOf(k) >= 0) { one(k).value = v; }
      });
      order();
    };
    read();
    apply();
    one("q").addEventListener("input", function () { apply(); write(); });
    boxes.concat([one("node"), one("family")]).forEach(function (e) { e.addEventListener("change", function () { apply(); write(); }); });
    one("order").addEventListener("change", function () { order(); write(); });
    var open = function (v) { return function () { all(".finding > details").forEach(function (d) { d.open = v; }); }; };
    one("expand").addEventListener("click", open(true));
    one("collapse").addEventListener("click", open(false));
    // A link to a finding shows it, whatever the filter says.
    var reveal = function () {
      var t = location.hash.indexOf("=") < 0 && one(location.hash.slice(1));
      if (t && t.classList.contains("finding")) { t.hidden = false; t.querySelector("details").open = true; t.scrollIntoView(); }
    };
    addEventListener("hashchange", reveal);
    reveal();
  }

  // Search in tables.
  all("input.rows").forEach(function (input) {
    var rows = all("tbody tr", one(input.dataset.table)), texts = null, wait = 0;
    input.addEventListener("input", function () {
      clearTimeout(wait);
      wait = setTimeout(function () {
        texts = texts || rows.map(function (r) { return r.textContent.toLowerCase(); });
        var q = input.value.toLowerCase().split(/\s+/).filter(Boolean), n = 0;
        rows.forEach(function (r, i) {
          r.hidden = !q.every(function (w) { return texts[i].indexOf(w) >= 0; });
          if (!r.hidden) { n++; }
        });
        say(n + " / " + rows.length);
      }, 120);
    });
  });

  // Sorting by a column's heading.
  all("table.sortable").forEach(function (table) {
    all("thead th", table).forEach(function (th, col) {
      var b = doc.createElement("button");
      b.type = "button";
      while (th.firstChild) { b.appendChild(th.firstChild); }
      th.appendChild(b);
      b.addEventListener("click", function () {
        var up = th.getAttribute("aria-sort") !== "ascending";
        all("th", table).forEach(function (h) { h.removeAttribute("aria-sort"); });
        th.setAttribute("aria-sort", up ? "ascending" : "descending");
        var body = table.tBodies[0], rows = all("tr", body);
        var key = function (r) { var c = r.cells[col]; return c.dataset.sort === undefined ? c.textContent.trim() : Number(c.dataset.sort); };
        var keyed = rows.map(function (r, i) { return { r: r, k: key(r), i: i }; });
        keyed.sort(function (a, b) {
          var d = typeof a.k === "number" && typeof b.k === "number" ? a.k - b.k : String(a.k).localeCompare(String(b.k));
          return (up ? d : -d) || a.i - b.i;
        });
        keyed.forEach(function (x) { body.appendChild(x.r); });
      });
    });
  });

  function shape(svg, kind, attributes, text) {
    var e = doc.createElementNS("http://www.w3.org/2000/svg", kind);
    Object.keys(attributes).forEach(function (k) { e.setAttribute(k, attributes[k]); });
    if (text && kind === "text") { e.textContent = text; } else if (text) { shape(e, "title", {}).textContent = text; }
    return svg.appendChild(e);
  }

  // The timeline, drawn again from the table of events for the period that is shown.
  if (one("zoom")) { timeline(one("zoom"), one("lanes")); }
  function timeline(box, svg) {
    function period(e) { return { from: Number(e.dataset.from), to: Number(e.dataset.to || e.dataset.from) }; }
    var frame = svg.parentNode, defs = svg.querySelector("defs"), home = period(box), whole = period(box), view = home;
    var events = all("#events tbody tr").map(function (row) {
      var e = period(row);
      e.lane = (row.cells[1].textContent + " " + row.cells[2].textContent).trim();
      e.kind = row.dataset.to && { "ev-gap": "gap", "ev-span": "span" }[row.className];
      e.text = row.cells[0].textContent + " " + row.cells[3].textContent;
      whole = { from: Math.min(whole.from, e.from), to: Math.max(whole.to, e.to) };
      return e;
    });
    var marks = all(".story > li"), top = 72, high = 22, lanes, bottom, left, right;
    var steps = [1, 5, 15, 60, 300, 900, 3600, 10800, 21600, 86400, 172800, 604800, 2592000, 7776000, 31536000];
    function clock(t) { return new Date(t).toISOString().replace("T", " "); }
    function x(t) { return left + (right - left) * Math.min(Math.max((t - view.from) / (view.to - view.from), 0), 1); }
    function seen(e) { return e.to >= view.from && e.from <= view.to; }
    function bar(e, y, height, kind) { return shape(svg, "rect", { class: kind, x: x(e.from), y: y, width: Math.max(x(e.to) - x(e.from), 2), height: height }, e.text); }
    function drawEvents() {
      var ticks = {};
      events.forEach(function (e) {
        var lane = lanes.indexOf(e.lane), y = top + high * lane;
        if (lane < 0 || !seen(e)) { return; }
        if (e.kind) {
          var span = bar(e, y + 2, high - 7, e.kind);
          if (e.kind === "gap") { span.setAttribute("fill", "url(#lanes-hatch)"); }
          return;
        }
        var at = Math.floor(x(e.from) / 4) * 4, key = lane + " " + at;
        (ticks[key] = ticks[key] || { x: at, y: y + 3, texts: [] }).texts.push(e.text);
      });
      Object.values(ticks).forEach(function (t) {
        var n = t.texts.length;
        shape(svg, "rect", { class: "tick k" + Math.min(Math.floor(Math.log2(n) / 2), 3), x: t.x, y: t.y, width: 4, height: high - 9 }, t.texts.slice(0, 5).join("\n") + (n > 5 ? "\n…" : ""));
      });
    }
    function drawAxis() {
      var least = (view.to - view.from) / 1000 * 90 / (right - left);
      var step = steps.find(function (s) { return s >= least; }) || Math.ceil(least / 31536000) * 31536000;
      var part = step >= 86400 ? [0, 10] : step >= 60 ? [5, 16] : [11, 19];
      for (var t = Math.ceil(view.from / step / 1000) * step * 1000; t <= view.to; t += step * 1000) {
        shape(svg, "line", { class: "grid", x1: x(t), x2: x(t), y1: top - 4, y2: bottom });
        shape(svg, "text", { class: "small", x: Math.min(x(t), right - 26), y: bottom + 15, "text-anchor": "middle" }, clock(t).slice(part[0], part[1]));
      }
    }
    // The numbers of the key events take three rows at most; one that would hide another is left out.
    function drawMarks() {
      var taken = [-99, -99, -99];
      marks.forEach(function (li) {
        var e = period(li), at = x(e.from), level = taken.findIndex(function (t) { return at - t > 20; }), y = top - 18 - 21 * level;
        if (!seen(e) || level < 0) { return; }
        taken[level] = at;
        svg.insertBefore(shape(svg, "line", { class: "flag", x1: at, x2: at, y1: y, y2: bottom }), svg.querySelector("circle"));
        shape(svg, "circle", { class: "flag", cx: at, cy: y, r: 9.5 }, li.querySelector(".what").textContent);
        shape(svg, "text", { class: "flag", x: at, y: y + 4, "text-anchor": "middle" }, String(li.value));
      });
    }
    function draw() {
      var width = Math.max(frame.clientWidth, 280);
      left = Math.min(190, width / 3);
      right = width - 12;
      lanes = Array.from(new Set(events.filter(seen).map(function (e) { return e.lane; }))).slice(0, 40).sort();
      bottom = top + high * lanes.length;
      svg.replaceChildren(defs);
      svg.setAttribute("viewBox", "0 0 " + width + " " + (bottom + 22));
      lanes.forEach(function (name, i) {
        var room = Math.floor((left - 8) / 6.6);
        shape(svg, "rect", { class: "lane", x: left, y: top + high * i, width: right - left, height: high - 3 }, name);
        shape(svg, "text", { class: "small", x: left - 8, y: top + high * i + 15, "text-anchor": "end" }, name.length > room ? name.slice(0, room - 1) + "…" : name);
      });
      drawAxis();
      var incident = one("incident") && period(one("incident"));
      if (incident && seen(incident)) { bar(incident, top - 6, bottom - top + 6, "window"); }
      drawEvents();
      drawMarks();
      one("range").textContent = clock(view.from).slice(0, 19) + " – " + clock(view.to).slice(0, 19);
    }
    function show(from, length) {
      length = Math.min(length, whole.to - whole.from);
      from = Math.min(Math.max(from, whole.from), whole.to - length);
      view = { from: from, to: from + length };
      draw();
    }
    // The time at the share "at" of the width stays in its place.
    function zoom(factor, at) {
      var was = view.to - view.from, length = Math.max(was * factor, 2000);
      show(view.from + (was - length) * at, length);
    }
    // Without a pointer, zoom in on the event nearest to the middle, so that the picture does not end up empty.
    function zoomIn() {
      var middle = (view.from + view.to) / 2, length = Math.max((view.to - view.from) / 2, 2000);
      var near = events.reduce(function (t, e) { return Math.abs(e.from - middle) < Math.abs(t - middle) ? e.from : t; }, Infinity);
      show((Math.abs(near - middle) <= length ? near : middle) - length / 2, length);
    }
    function move(share) { show(view.from + (view.to - view.from) * share, view.to - view.from); }
    var actions = {
      in: zoomIn,
      out: function () { zoom(2, 0.5); },
      left: function () { move(-0.25); },
      right: function () { move(0.25); },
      all: function () { show(whole.from, Infinity); },
      reset: function () { show(home.from, home.to - home.from); }
    };
    all("button", box).forEach(function (b) { b.addEventListener("click", actions[b.dataset.action]); });
    box.addEventListener("keydown", function (e) {
      var action = actions[{ "+": "in", "=": "in", "-": "out", ArrowLeft: "left", ArrowRight: "right", 0: "reset" }[e.key]];
      if (action && !e.ctrlKey && !e.metaKey && !e.altKey) { e.preventDefault(); action(); }
    });
    // The wheel alone scrolls the page, until the picture has the focus.
    frame.addEventListener("wheel", function (e) {
      if (!e.deltaY || !e.ctrlKey && !e.metaKey && doc.activeElement !== frame) { return; }
      e.preventDefault();
      zoom(e.deltaY > 0 ? 1.25 : 0.8, Math.max((e.clientX - frame.getBoundingClientRect().left - left) / (right - left), 0));
    }, { passive: false });
    var grabbed = null;
    frame.addEventListener("pointerdown", function (e) { if (e.button === 0) { grabbed = e.clientX; frame.setPointerCapture(e.pointerId); } });
    frame.addEventListener("pointermove", function (e) { if (grabbed !== null) { move((grabbed - e.clientX) / (right - left)); grabbed = e.clientX; } });
    frame.addEventListener("lostpointercapture", function () { grabbed = null; });
    addEventListener("resize", draw);
    box.classList.add("live");
    draw();
  }

  // Today, beside the report's own as-of time.
  var g = one("gantt-time"), svg = one("gantt");
  if (g && svg) {
    var d = g.dataset, now = Date.now() / 1000;
    if (now > Number(d.from) && now < Number(d.to)) {
      var x = Number(d.left) + (d.right - d.left) * (now - d.from) / (d.to - d.from);
      shape(svg, "line", { class: "today", x1: x, x2: x, y1: 36, y2: d.bottom });
      shape(svg, "text", { class: "small", x: x + 4, y: 44 }, d.text);
    }
  }
})();
