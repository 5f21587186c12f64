"use strict";
// Text from hosts and users enters the page only as text nodes and as `title` properties.

const data = JSON.parse(document.getElementById("data").textContent);
const byName = new Intl.Collator(undefined, { numeric: true }).compare;
const byId = (id) => document.getElementById(id);
const number = (value) => value?.toLocaleString("en") ?? "?";
const badge = (status) => element("span", `badge ${status}`, status);

function element(tag, className, ...children) {
  const node = document.createElement(tag);
  if (className) node.className = className;
  node.append(...children.filter(Boolean));
  return node;
}

// Adds the first `size` items to `parent`, and returns a button for further ones. This keeps large runs quick.
function paged(parent, items, size, render) {
  const button = element("button", "more");
  let shown = 0;
  button.onclick = () => {
    const next = items.slice(shown, shown + (shown ? 4 * size : size));
    parent.append(...next.map(render));
    shown += next.length;
    button.textContent = `Show more (${number(items.length - shown)} left)`;
    button.hidden = shown === items.length;
  };
  button.onclick();
  return button;
}

function table(titles, rows, size, cellsOf) {
  const body = element("tbody");
  const more = paged(body, rows, size, (row) => element("tr", "", ...cellsOf(row)));
  const head = element("thead", "", element("tr", "", ...titles.map((title) => element("th", "", title))));
  return [element("table", "", head, body), more];
}

// Shows the page in place of its plain text. `update` draws it, now and whenever one of the `filters` changes.
function start(filters, update) {
  for (const id of filters) byId(id).oninput = update;
  byId("close").onclick = () => byId("detail").close();
  update();
  byId("plain").hidden = true;
  document.querySelector("main").hidden = false;
}
