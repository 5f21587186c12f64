const { fleet, rows, runs } = data;
const STATES = Object.keys(fleet.totals);
const moment = (time) => `${time.slice(0, 16).replace("T", " ")} UTC`;
const muted = (text) => text && element("p", "muted", text);
const legend = element("div", "legend", element("span", "", "Recent runs:"),
  ...["ok", "changed", "partial", "failed", "unreachable", "interrupted", "reverted"].map(badge));

function who(run) {
  if (!/^https?:\/\//.test(run.job_url)) return run.user;
  return Object.assign(element("a", "", run.user), { href: run.job_url, rel: "noreferrer" });
}

function showDetail(row, run) {
  byId("detail").lastElementChild.replaceChildren(element("article", "",
    element("h3", "", badge(run.result), row.host, element("span", "muted", row.playbook)),
    element("p", "", `${moment(run.began)} · ${number(run.changes)} changed · `, who(run)),
    muted([row.project, run.revision].filter(Boolean).join(" · ")),
    element("pre", "", `pyplay runs show ${run.id}`)));
  byId("detail").showModal();
}

function grid(row) {
  return element("div", "grid", ...row.recent.map((index) => {
    const run = runs[index], node = element("button", run.result === "ok" && run.changes ? "changed" : run.result);
    node.title = `${moment(run.began)}: ${run.result}, ${number(run.changes)} changed`;
    node.onclick = () => showDetail(row, run);
    return node;
  }));
}

function cells(row) {
  const last = runs[row.last_run], success = runs[row.last_success];
  return [
    [row.host, row.playbook && Object.assign(muted(row.playbook), { title: row.project ?? "" })],
    [badge(row.states[0]), ...row.notes.map(muted)],
    [grid(row)],
    last ? [moment(last.began), element("p", "muted", who(last), last.revision && ` · ${last.revision.slice(0, 8)}`)] : ["never"],
    [success ? moment(success.began) : "never"],
  ].map((parts) => element("td", "", ...parts));
}

function update() {
  const [host, playbook, state] = ["host", "playbook", "state"].map((id) => byId(id).value.trim().toLowerCase());
  const shown = rows.filter((row) => row.host.toLowerCase().includes(host)
    && (row.playbook ?? "").toLowerCase().includes(playbook) && (!state || row.states.includes(state)));
  byId("count").textContent = `${number(shown.length)} of ${number(rows.length)} rows`;
  byId("fleet").lastElementChild.replaceChildren(...(shown.length
    ? [legend, ...table(["Host", "State", "Recent runs", "Last run", "Last success"], shown, 50, cells)]
    : [element("p", "empty", "Nothing matches the filters.")]));
}

rows.sort((a, b) => STATES.indexOf(a.states[0]) - STATES.indexOf(b.states[0]) || byName(a.host, b.host));
byId("name").append(`pyplay status · ${fleet.inventory} · ${moment(fleet.time)}`);
byId("outcome").append(fleet.has_problems ? element("span", "badge failed", "needs attention") : badge("ok"));
byId("outdated").after(...fleet.not_started.map((line) => element("p", "", line)));
byId("outdated").hidden = fleet.complete;
for (const [name, count] of Object.entries({ hosts: fleet.hosts, ...fleet.tiles })) {
  if (count) byId("totals").append(element("div", name, element("b", "", number(count)), name === "hosts" && count === 1 ? "host" : name));
}
byId("state").append(...STATES.filter((name) => fleet.totals[name]).map((name) => element("option", "", name)));
start(["host", "playbook", "state"], update);
