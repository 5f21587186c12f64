const { run, tasks, hosts, statuses, extras } = data;
const BY_IMPORTANCE = ["failed", "unreachable", "interrupted", "rescued", "ignored", "changed", "ok", "skipped"];
const FAILURES = BY_IMPORTANCE.slice(0, 5);
const NAMED_HOSTS = 8;
const results = tasks.flatMap((task) =>
  task.results.map(([host, status, start, seconds, extra]) => (
    { task, host: hosts[host], status: statuses[status], start, seconds, extra: extras[extra] }
  )));

const rank = (result) => BY_IMPORTANCE.indexOf(result.status);
const least = (items, value) => items.reduce((best, item) => (value(item) < value(best) ? item : best));

function groupBy(items, keyOf) {
  const groups = new Map();
  for (const item of items) {
    const key = keyOf(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return [...groups.values()];
}

function duration(seconds) {
  if (seconds < 60) return `${seconds.toFixed(seconds < 10 ? 2 : 1)} s`;
  const whole = Math.round(seconds), minutes = Math.floor(whole / 60);
  return minutes < 60 ? `${minutes} min ${whole % 60} s` : `${Math.floor(minutes / 60)} h ${minutes % 60} min`;
}

function list(items, size, render, parent = element("div")) {
  return [parent, paged(parent, items, size, render)];
}

function onRequest(label, render) {
  const details = element("details", "", element("summary", "", label));
  details.addEventListener("toggle", () => details.append(render()), { once: true });
  return details;
}

function hostNames(group) {
  const names = [...new Set(group.map((result) => result.host))].sort(byName);
  if (names.length <= NAMED_HOSTS) return element("p", "muted", names.join(", "));
  const label = `${number(names.length)} hosts: ${names.slice(0, 3).join(", ")}, …`;
  return onRequest(label, () => element("p", "muted", names.join(", ")));
}

function diffText(text) {
  const tones = { "+": "ok", "-": "failed", "@": "ignored" };
  const block = element("pre", "diff");
  for (const line of text.trimEnd().split("\n")) block.append(element("span", tones[line[0]], `${line}\n`));
  return block;
}

function heading(task, status) {
  const place = task.place.startsWith(`${run.directory}/`) ? task.place.slice(run.directory.length + 1) : task.place;
  const where = [task.handler && "handler", task.play, task.action, place].filter(Boolean).join(" · ");
  return element("h3", "", status && badge(status), task.name, element("span", "muted", where));
}

function changeParts({ extra }) {
  const resources = extra.resources.map(([kind, name, host]) =>
    element("code", "", element("span", "muted", `${kind} `), name, host && ` on ${host}`));
  return [
    ...resources,
    extra.predicted && !run.check_mode && element("p", "muted", "Check mode: nothing was changed."),
    extra.predicted === false && run.check_mode && element("p", "", "This task ran outside check mode."),
    extra.diff && onRequest("Show diff", () => diffText(extra.diff)),
  ];
}

function failureParts({ extra, status }) {
  return [
    extra.note && element("p", "muted", extra.note),
    extra.failure && element("pre", `failure ${status}`, extra.failure.trimEnd()),
  ];
}

function failures(shown) {
  const failed = shown.filter((result) => FAILURES.includes(result.status));
  const groups = groupBy(failed, (result) => result.task)
    .flatMap((ofTask) => groupBy(ofTask, ({ status, extra }) => JSON.stringify([status, extra.note, extra.failure])))
    .sort((a, b) => rank(a[0]) - rank(b[0]));
  const error = run.error && element("article", "",
    element("h3", "", badge("error"), "The run ended with an error"), element("pre", "failure error", run.error));
  if (!groups.length) return error ? [error] : null;
  return [error, ...list(groups, 10, (group) =>
    element("article", "", heading(group[0].task, group[0].status), hostNames(group), ...failureParts(group[0])))];
}

function changes(shown) {
  const changed = groupBy(shown.filter((result) => "predicted" in result.extra), (result) => result.task);
  if (!changed.length) return null;
  return list(changed, 25, (ofTask) => element("article", "", heading(ofTask[0].task),
    ...list(groupBy(ofTask, (result) => result.extra), 4, (group) =>
      element("div", "group", hostNames(group), ...changeParts(group[0])))));
}

// Returns the results by host, the hosts with the worst results first.
function lanesOf(shown) {
  return groupBy(shown, (result) => result.host)
    .map((own) => ({ own, host: own[0].host, worst: least(own, rank) }))
    .sort((a, b) => Math.min(rank(a.worst), 4) - Math.min(rank(b.worst), 4) || byName(a.host, b.host));
}

function timeline(shown) {
  if (!shown.length) return null;
  const byTime = byId("scale").value === "time";
  const ofTasks = groupBy(shown, (result) => result.task);
  const columns = new Map(ofTasks.map((group, index) => [group[0].task, index]));
  const first = least(shown, (result) => result.start).start;
  const latest = least(shown, (result) => -result.start - result.seconds);
  const span = Math.max(latest.start + latest.seconds - first, 0.001);
  const leftOf = (result) => (byTime ? (result.start - first) / span : columns.get(result.task) / columns.size);
  const bar = (result) => {
    const node = element("button", result.status);
    node.style.left = `min(${100 * leftOf(result)}%, 100% - 3px)`;
    node.style.width = `${100 * (byTime ? result.seconds / span : 1 / columns.size)}%`;
    node.title = `${result.task.name}\n${result.host}: ${result.status}, ${duration(result.seconds)}`;
    node.onclick = () => showDetail(result);
    return node;
  };
  const lane = ({ own, host, worst }) => {
    const name = element("span", rank(worst) < 3 ? worst.status : "", host), track = element("div", "track");
    name.title = host;
    for (const result of own) track.append(bar(result));
    return element("div", "lane", name, track);
  };
  // A task's name reaches from its first start to that of the next task, if there is room for a word.
  const names = element("div", "names");
  const starts = ofTasks.map((group) => least(group, leftOf)).sort((a, b) => leftOf(a) - leftOf(b));
  starts.forEach((result, index) => {
    const width = (index + 1 < starts.length ? leftOf(starts[index + 1]) : 1) - leftOf(result);
    if (width < 0.04) return;
    const name = names.appendChild(element("span", "", result.task.name.split(" : ").pop()));
    name.title = result.task.name;
    Object.assign(name.style, { left: `${100 * leftOf(result)}%`, width: `${100 * width}%` });
  });
  const ticks = [0, 1, 2, 3, 4].map((step) => element("span", "", duration(first + (span * step) / 4)));
  const axes = [byTime && element("div", "axis", ...ticks), names]
    .map((axis) => axis && element("div", "lane", element("span"), axis));
  const legend = element("div", "legend", ...BY_IMPORTANCE.filter((status) => statuses.includes(status)).map(badge),
    element("span", "muted", "Click a bar for its result."));
  return [legend, ...list(lanesOf(shown), 25, lane, element("div", "lanes", ...axes))];
}

function showDetail(result) {
  const time = `${result.host} · ${duration(result.seconds)}, from ${duration(result.start)} into the run`;
  byId("detail").lastElementChild.replaceChildren(element("article", "", heading(result.task, result.status),
    element("p", "", time), ...failureParts(result), element("div", "group", ...changeParts(result))));
  byId("detail").showModal();
}

function slowest(shown) {
  const rows = groupBy(shown, (result) => result.task)
    .map((group) => least(group, (result) => -result.seconds))
    .sort((a, b) => b.seconds - a.seconds);
  if (!rows.length) return null;
  return table(["Task", "Slowest host", "Time", "Usually"], rows, 5, ({ task, host, seconds }) => {
    const usual = task.usual_seconds, isUnusual = usual !== null && seconds > Math.max(1.5 * usual, usual + 1);
    return [
      element("td", "", task.name),
      element("td", "", host),
      element("td", isUnusual ? "failed" : "", duration(seconds), isUnusual && " ▲"),
      element("td", usual === null ? "zero" : "", usual === null ? "–" : duration(usual)),
    ];
  });
}

function recap(shown) {
  const counts = new Map(Object.entries(run.recap)), names = Object.keys(run.totals);
  const rows = lanesOf(shown).map((lane) => lane.host).filter((host) => counts.has(host));
  if (!rows.length) return null;
  return table(["Host", ...names], rows, 15, (host) => [
    element("td", "", host),
    ...names.map((name) => element("td", counts.get(host)[name] ? name : "zero", number(counts.get(host)[name]))),
  ]);
}

function update() {
  const [host, task, status] = ["host", "task", "status"].map((id) => byId(id).value.trim().toLowerCase());
  const wantedHosts = new Set(hosts.filter((name) => name.toLowerCase().includes(host)));
  const wantedTasks = new Set(tasks.filter(({ name }) => name.toLowerCase().includes(task)));
  const shown = results.filter((result) =>
    wantedHosts.has(result.host) && wantedTasks.has(result.task) && (!status || result.status === status));
  const isFiltered = Boolean(host || task || status);
  byId("count").textContent = `${isFiltered ? `${number(shown.length)} of ` : ""}${number(results.length)} results`;
  byId("clear").hidden = !isFiltered;
  for (const [id, render] of Object.entries({ failures, timeline, changes, slowest, recap })) {
    const parts = render(shown) || [element("p", "empty", isFiltered ? "Nothing matches the filters." : "None.")];
    byId(id).lastElementChild.replaceChildren(...parts.filter(Boolean));
  }
}

function showHead() {
  const kind = run.kind === "adhoc" ? "ad hoc command" : run.kind;
  byId("name").append(`pyplay ${kind} ${run.id}`, run.check_mode && run.kind !== "plan" ? " · check mode" : "");
  byId("subject").append(run.playbooks.join(", ") || "Ad hoc command");
  byId("outcome").append(badge(run.outcome));
  byId("command").append(run.command);
  const facts = {
    Started: run.began.replace("T", " ").replace("+00:00", " UTC"),
    Duration: duration(run.seconds),
    User: run.user,
    Job: run.job_url,
    Directory: run.directory,
    Revision: run.revision?.slice(0, 12),
    "Exit code": run.exit_code?.toString(),
    Summary: run.summary,
    "Task results": Object.entries(run.totals).filter(([, count]) => count).map(([name, count]) => `${number(count)} ${name}`).join(", "),
  };
  for (const [name, value] of Object.entries(facts)) {
    if (value) byId("facts").append(element("div", "", element("dt", "", name), element("dd", "", value)));
  }
  // As on the terminal, a host that changed and then failed counts as both.
  const outcomes = { hosts: run.hosts, ok: 0, changed: 0, failed: 0, unreachable: 0 };
  const changed = new Set(results.filter((result) => "predicted" in result.extra).map((result) => result.host));
  const isInterrupted = statuses.includes("interrupted");
  if (isInterrupted) outcomes.interrupted = 0;
  for (const [host, counts] of Object.entries(run.recap)) {
    const failure = ["unreachable", "failed"].find((name) => counts[name]);
    if (counts.changed) changed.add(host);
    if (failure) outcomes[failure] += 1;
    else if (isInterrupted) outcomes.interrupted += 1;
    else if (!changed.has(host)) outcomes.ok += 1;
  }
  outcomes.changed = changed.size;
  for (const [name, count] of Object.entries(outcomes)) {
    const noun = count === 1 ? "host" : "hosts";
    const label = name === "hosts" ? noun : `${noun} ${name === "changed" && run.check_mode ? "would change" : name}`;
    byId("totals").append(element("div", count ? name : "skipped", element("b", "", number(count)), label));
  }
  if (run.check_mode) byId("changes").firstElementChild.textContent = "Predicted changes";
  for (const status of BY_IMPORTANCE) if (statuses.includes(status)) byId("status").append(element("option", "", status));
}

function showUnfinished() {
  const parts = Object.entries(run.pending_handlers).map(([name, names]) =>
    element("article", "", element("h3", "", badge("pending"), name), hostNames(names.map((host) => ({ host })))));
  if (run.resume_command) {
    parts.push(element("article", "", element("h3", "", "To resume"), element("pre", "", run.resume_command)));
  }
  byId("unfinished").lastElementChild.append(...parts);
  byId("unfinished").hidden = !parts.length;
}

showHead();
showUnfinished();
byId("clear").onclick = () => {
  for (const id of ["host", "task", "status"]) byId(id).value = "";
  update();
};
start(["host", "task", "status", "scale"], update);
