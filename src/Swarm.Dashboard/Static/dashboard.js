// Live updates, the theme and the keyboard. The server renders every page; this script fetches the current URL again
// and patches the differences into the document, so that focus, scrolling and open sections are kept.
"use strict";

const MIN_INTERVAL_MS = 1000;
const REQUEST_TIMEOUT_MS = 90000;
const MIN_DRAG_PX = 8;
const STOPPED = "The dashboard has stopped. Run 'swarm dashboard' and open the URL that it prints.";
const NO_PAGE = "The proxy does not reach the dashboard. Check that it runs, or reload this page to log in again.";
const TOKEN_FRAGMENT = "#token=";

const root = document.documentElement;
const byId = (id) => document.getElementById(id);
const all = (selector) => [...document.querySelectorAll(selector)];

let isPaused = false;
let timer = 0;
let request = null;
let shown = "";

// Set before the first paint. The applications of a portal share the storage.
if (localStorage.swarmTheme) root.dataset.theme = localStorage.swarmTheme;

function toggleTheme() {
  const isDark =
    root.dataset.theme ? root.dataset.theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
  localStorage.swarmTheme = root.dataset.theme = isDark ? "light" : "dark";
}

const isSameNode = (a, b) => a.nodeName === b.nodeName && a.id === b.id;
const isAtEnd = (log) => log.scrollHeight - log.scrollTop - log.clientHeight < 4;

function patch(node, wanted) {
  if (node.nodeType !== Node.ELEMENT_NODE) {
    if (node.nodeValue !== wanted.nodeValue) node.nodeValue = wanted.nodeValue;
    return;
  }
  if (node.isEqualNode(wanted) || (node === document.activeElement && node.matches("input, select"))) return;
  for (const name of new Set([...node.getAttributeNames(), ...wanted.getAttributeNames()])) {
    const value = wanted.getAttribute(name);
    if (name === "open" || node.getAttribute(name) === value) continue;
    if (value === null) node.removeAttribute(name);
    else node.setAttribute(name, value);
  }
  patchChildren(node, wanted);
}

// An element with an id is matched by it, and any other node by its position.
function patchChildren(node, wanted) {
  const ids = new Set([...wanted.children].map((child) => child.id));
  for (const child of [...node.children]) if (child.id && !ids.has(child.id)) child.remove();
  let next = node.firstChild;
  for (const child of [...wanted.childNodes]) {
    let match = next;
    while (child.id && match && !isSameNode(match, child)) match = match.nextSibling;
    if (!match || !isSameNode(match, child)) {
      node.insertBefore(child, next);
      continue;
    }
    while (next !== match) next = removeAndAdvance(next);
    patch(match, child);
    next = match.nextSibling;
  }
  while (next) next = removeAndAdvance(next);
}

function removeAndAdvance(node) {
  const next = node.nextSibling;
  node.remove();
  return next;
}

function show(page) {
  const scrolledBack = all(".log").filter((log) => !isAtEnd(log));
  document.title = page.title;
  patch(byId("main"), page.getElementById("main"));
  followLogs(scrolledBack);
}

function followLogs(except) {
  for (const log of all(".log")) if (!except.includes(log)) log.scrollTop = log.scrollHeight;
}

function setStatus(problem) {
  if (byId("banner").textContent !== problem) byId("banner").textContent = problem;
  byId("live").textContent = byId("live").dataset.state = problem ? "Offline" : isPaused ? "Paused" : "Live";
}

async function refresh() {
  clearTimeout(timer);
  request?.abort();
  const current = (request = new AbortController());
  const began = performance.now();
  try {
    const signal = AbortSignal.any([current.signal, AbortSignal.timeout(REQUEST_TIMEOUT_MS)]);
    const response = await fetch(location.href, { signal });
    if (response.headers.has("Refresh")) return location.reload();
    const html = await response.text();
    if (html !== shown) {
      const page = new DOMParser().parseFromString(html, "text/html");
      if (!page.querySelector("#banner + #main")) return setStatus(NO_PAGE);
      if (!response.ok && !byId("problem")) {
        const [title, message] = [...page.querySelectorAll("#problem h1, #problem p")].map((part) => part.textContent);
        setStatus(`${title}; this page shows the last known state and keeps trying. ${message}`);
        return;
      }
      show(page);
      shown = html;
    }
    setStatus("");
  } catch {
    if (!current.signal.aborted) setStatus(STOPPED);
  } finally {
    // A page that is slow to make is requested less often.
    if (request === current) schedule(3 * (performance.now() - began));
  }
}

function schedule(delayMs) {
  clearTimeout(timer);
  if (isPaused || !("live" in byId("main").dataset)) return;
  timer = setTimeout(() => document.hidden || refresh(), Math.max(MIN_INTERVAL_MS, delayMs));
}

function togglePause() {
  isPaused = !isPaused;
  setStatus("");
  if (isPaused) clearTimeout(timer);
  else refresh();
}

// Shows another view of the same page, such as a filter or a zoom.
function replaceUrl(url) {
  history.replaceState(null, "", url);
  refresh();
}

function applyFilters(event) {
  const form = event.target.closest(".filters");
  if (!form) return;
  event.preventDefault();
  const url = new URL(form.action);
  url.search = new URLSearchParams([...new FormData(form)].filter(([, value]) => value));
  replaceUrl(url);
}

function onClick(event) {
  const link = event.target.closest("a[data-in-place]");
  if (!link || event.ctrlKey || event.metaKey || event.shiftKey) return;
  event.preventDefault();
  replaceUrl(link.href);
}

function onKey(event) {
  if (event.key === "Escape") {
    for (const confirmation of all(".confirm")) confirmation.open = false;
    if (event.target.matches("input")) event.target.blur();
  }
  if (event.ctrlKey || event.metaKey || event.altKey || event.target.matches("input, select")) return;
  const target = all("[data-key]").find((element) => element.dataset.key === event.key);
  if (target) {
    event.preventDefault();
    if (target.matches("input")) target.select();
    else target.click();
  } else if (event.key === "j" || event.key === "k") {
    const rows = all("tbody td:first-child a[href]:not(.sub, .tags a)").filter((link) => link.checkVisibility());
    rows[rows.indexOf(document.activeElement) + (event.key === "j" ? 1 : -1)]?.focus();
  }
}

// Dragging across the Gantt chart zooms to the selected period.
function onPointerDown(down) {
  const plot = down.target.closest(".gantt .plot");
  if (!plot || down.button !== 0 || down.pointerType === "touch") return;
  down.preventDefault();
  const chart = plot.closest(".gantt");
  const bounds = plot.getBoundingClientRect();
  const [from, to] = [Number(chart.dataset.from), Number(chart.dataset.to)];
  const selection = Object.assign(document.createElement("div"), { className: "selection" });
  const edges = (event) =>
    [down.clientX, event.clientX].map((x) => Math.min(Math.max(x, bounds.left), bounds.right)).sort((a, b) => a - b);
  const seconds = (x) => (from + ((to - from) * (x - bounds.left)) / bounds.width).toFixed(3);
  const drag = new AbortController();
  addEventListener("pointermove", (event) => {
    const [left, right] = edges(event);
    selection.style.left = `${left - chart.getBoundingClientRect().left}px`;
    selection.style.width = `${right - left}px`;
    chart.append(selection);
  }, { signal: drag.signal });
  addEventListener("pointerup", (event) => {
    drag.abort();
    selection.remove();
    const [left, right] = edges(event);
    if (right - left < MIN_DRAG_PX) return;
    const url = new URL(location);
    url.searchParams.set("from", seconds(left));
    url.searchParams.set("to", seconds(right));
    replaceUrl(url);
  }, { signal: drag.signal });
}

// Behind a proxy the token is in the URL's fragment, which browsers do not send. It is exchanged for the cookie.
async function signIn() {
  if (!location.hash.startsWith(TOKEN_FRAGMENT)) return;
  const headers = { "Swarm-Token": location.hash.slice(TOKEN_FRAGMENT.length) };
  history.replaceState(null, "", location.pathname + location.search);
  const response = await fetch(location.href, { method: "POST", headers });
  if (response.status !== 403) return location.reload();
  clearTimeout(timer);
  request?.abort();
  request = null;
  setStatus(await response.text());
}

addEventListener("DOMContentLoaded", () => {
  byId("theme").addEventListener("click", toggleTheme);
  byId("live").addEventListener("click", togglePause);
  addEventListener("input", applyFilters);
  addEventListener("submit", applyFilters);
  addEventListener("click", onClick);
  addEventListener("keydown", onKey);
  addEventListener("pointerdown", onPointerDown);
  addEventListener("dragstart", (event) => event.target.closest?.(".gantt") && event.preventDefault());
  document.addEventListener("visibilitychange", () => schedule(0));
  addEventListener("hashchange", signIn);
  followLogs([]);
  schedule(0);
  signIn();
});
