// The History tab of jpmxcfs in the web interface of Proxmox VE. License: MIT OR Apache-2.0.
// Not in strict mode, which breaks ExtJS's calls to parent classes. Each value from outside goes through escaped().
/* global Ext, PVE, Proxmox, gettext */
(function () {
  const ROUTES = "/cluster/jpmxcfs";
  const ITEM_ID = "jpmxcfs-history";
  const UNDONE_OF_OLDER_NODE = /is undone already/; // its refusal lacks the field "undone"
  const REFUSED = 409;
  const BUSY = 429; // with another request, or with its start
  const VERSION_MARK = 2 ** 52; // above it, "older" says that another node continues the list
  const NOT_IMPLEMENTED = 501;
  const UNAVAILABLE = 503;
  const NO_ANSWER = 595; // and above: pveproxy has lost its connection
  const IS_LATE = /not answer (in time|within)|cannot answer now/;
  const BUSY_TRIES = 15;
  const LATE_TRIES = 3;
  const FOLLOW_MILLIS = 10000;
  const PAUSE_MILLIS = 400;
  const EMPTY_PAGES_MAX = 10; // of a search that finds nothing, before the user has to ask for more
  const RECORDING_MILLIS = 1500; // an observer has a change a moment after Proxmox has made it
  const TYPING_MILLIS = 400;
  const PAGE_CHANGES_MAX = 200;
  const WIDE_PIXELS = 850; // a narrower grid folds its short columns into the cells of the others

  const METHODS = { create: "POST", set: "PUT", delete: "DELETE" };
  const UNFINISHED = "Older changes were not searched yet; Load Older continues.";
  const ANOTHER_USER = "another user";
  const USER_HINTS = {
    "": "The history does not know who made this change.",
    API: "Made through Proxmox's API; its logs do not tell by which user.",
    [ANOTHER_USER]: "The names of other users need the privilege Sys.Syslog on /.",
  };

  // The choices of the filter by kind, with the tabs that have them.
  const KINDS = [
    ["Guests", "vm,ct", "guest node"],
    ["Permissions", "permission,role", "guest"],
    ["Users and Groups", "user,token,group,realm"],
    ["Pools", "pool"],
    ["Firewalls", "firewall,node-firewall,guest-firewall", "guest node"],
    ["Storages", "storage,multipath"],
    ["Jobs", "job,replication"],
    ["HA", "ha,ha-group,ha-rule"],
    ["SDN", "zone,vnet,subnet,sdn-controller,ipam,sdn-dns,sdn"],
    ["Mappings", "pci-mapping,usb-mapping,dir-mapping"],
    ["Notifications, Metrics", "notification,metric-server"],
    ["Options", "datacenter,node", "node"],
    ["Keys, Other Files", "file", "node"],
  ];

  // Translucent, so that they suit the light and the dark theme.
  const STYLE = `
    .jpmxcfs-text, .jpmxcfs-text div { white-space: pre-wrap; overflow-wrap: anywhere; }
    .jpmxcfs-text del, .jpmxcfs-text ins { padding: 0 3px; border-radius: 2px; }
    .jpmxcfs-text del { background: rgba(255, 90, 70, 0.22); }
    .jpmxcfs-text ins { background: rgba(33, 191, 75, 0.22); text-decoration: none; }
    .jpmxcfs-text b { font-weight: 600; }
    .jpmxcfs-arrow { white-space: nowrap; }
    .jpmxcfs-name { font-family: monospace; opacity: 0.7; }
    .jpmxcfs-folded { display: none; }
    .jpmxcfs-narrow .jpmxcfs-folded { display: block; }
    .jpmxcfs-folded .jpmxcfs-name { float: right; margin-left: 8px; }
    .jpmxcfs-details { display: none; margin-top: 4px; }
    .x-grid-item-selected .jpmxcfs-details { display: block; }`;

  // --- text -------------------------------------------------------------------------------------

  function escaped(text) {
    return String(text ?? "").replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
  }

  function settingsHtml(settings) {
    const value = (tag, text) => (text ? ` <${tag}>${escaped(text)}</${tag}>` : "");
    const line = (one) => `<div>${escaped(one.name)}:${value("del", one.before)}${value("ins", one.after)}</div>`;
    return `<div class="jpmxcfs-text">${settings.map(line).join("")}</div>`;
  }

  // Roles and disabled rules, in the terms of Proxmox's interface.
  function settingsOf({ kind, settings }) {
    const role = (name, terms) => terms && (terms === "propagate" ? name : `${name} (${terms})`);
    const rules = (text) => (kind?.endsWith("firewall") ? text?.replace(/^\|/gm, "(disabled) ") : text);
    return settings.map(({ name, before, after }) => {
      if (kind === "permission") {
        return { name: "role", before: role(name, before), after: role(name, after) };
      }
      return { name, before: rules(before), after: rules(after) };
    });
  }

  function paragraph(text) {
    return `<p class="jpmxcfs-text">${escaped(text)}</p>`;
  }

  // A daemon of an older release sends no name and no summary.
  function nameOf(row) {
    return row.changeName ?? row.number;
  }

  function summaryOf(row) {
    return row.inGap ? `${row.summary} (in a gap: time and author unknown)` : row.summary;
  }

  function nameHtml(row) {
    return `<span class="jpmxcfs-name">${escaped(nameOf(row))}</span>`;
  }

  // The settings appear below the summary when the row is selected, or when they are what was searched for.
  function changeHtml(row, isOfGuest) {
    const object = isOfGuest ? row.object.replace(/^(?:vm|ct) .*|^guest-(firewall) .*/s, "$1") : row.object;
    const heading = object && `<b>${escaped(object)}:</b> `;
    const details = row.summary && !row.isFoundBySetting ? "jpmxcfs-details" : "";
    const settings = row.settings.length ? `<div class="${details}">${settingsHtml(settingsOf(row))}</div>` : "";
    const words = (summaryOf(row) ?? row.action).split("->").map(escaped).join('<span class="jpmxcfs-arrow">-&gt;</span>');
    const summary = `<div class="jpmxcfs-text">${heading}${words}</div>`;
    return `<div class="jpmxcfs-folded">${nameHtml(row)}</div>${summary}${settings}`;
  }

  // Proxmox's tooltips take HTML, so they get no text from outside.
  function userHtml(row) {
    const client = row.client && (row.client.startsWith("via ") ? row.client : `from ${row.client}`);
    const text = Object.hasOwn(USER_HINTS, row.user) ? USER_HINTS[row.user] : client;
    const hint = text ? ` data-qtip="${escaped(text)}"` : "";
    return `<div class="jpmxcfs-text"${hint}>${escaped(row.inGap ? "unknown" : row.user) || "&nbsp;"}</div>`;
  }

  function timeText(seconds) {
    return seconds ? Ext.Date.format(new Date(seconds * 1000), "Y-m-d H:i:s") : "";
  }

  function timeHtml(row) {
    const author = row.user || (row.node && `on ${row.node}`);
    return `${row.inGap ? "unknown" : timeText(row.time)}<div class="jpmxcfs-folded jpmxcfs-text">${escaped(author)}</div>`;
  }

  function previewHtml(plan) {
    let html = plan.settings.length ? paragraph("These settings are set back:") + settingsHtml(plan.settings) : "";
    if (plan.forRoot.length) {
      html += paragraph("Only root can set these back:") + settingsHtml(plan.forRoot);
      html += commandHtml(`As root on ${plan.source}, this sets all of them back:`, plan);
    }
    return html + plan.notes.map(paragraph).join("") || paragraph("No setting has to be set back.");
  }

  function commandHtml(text, plan) {
    return `${paragraph(text)}<pre>${escaped(plan.command)}</pre>`;
  }

  function wholePreviewHtml(plan) {
    if (!plan.steps.length) {
      const text = `The tab cannot undo this change. As root on ${plan.source}, this shows a preview and asks:`;
      return plan.undone ? paragraph("This change is undone already.") : commandHtml(text, plan);
    }
    const verb = { created: " is created", removed: " is removed" };
    const heading = (one) => `<p><b>${escaped(one.object)}</b>${verb[one.action] ?? ""}</p>`;
    const html = plan.objects.map((one) => heading(one) + settingsHtml(settingsOf(one))).join("");
    return paragraph("This is set back:") + html;
  }

  // --- CSV --------------------------------------------------------------------------------------

  const CSV_COLUMNS = {
    time: (row) => new Date(row.time * 1000).toISOString().replace(".000", ""),
    name: nameOf,
    user: (row) => row.user,
    node: (row) => row.node,
    object: (row) => row.object,
    action: (row) => row.action,
    summary: summaryOf,
    settings: (row) => row.settings.map((one) => `${one.name}: ${one.before ?? ""} -> ${one.after ?? ""}`).join("\n"),
    client: (row) => row.client,
  };

  // The apostrophe keeps a spreadsheet from running a text as a formula.
  function csvField(value) {
    const text = String(value ?? "");
    return `"${/^(?:[\t\r]|\s*[=+@-])/.test(text) ? "'" : ""}${text.replaceAll('"', '""')}"`;
  }

  // Without the byte order mark, Excel does not read UTF-8.
  function saveCsv(rows, fileName) {
    const fields = (row) => Object.values(CSV_COLUMNS).map((column) => column(row));
    const lines = [Object.keys(CSV_COLUMNS), ...rows.map(fields)].map((line) => `${line.map(csvField).join(",")}\r\n`);
    const href = URL.createObjectURL(new Blob(["\ufeff", lines.join("")], { type: "text/csv;charset=utf-8" }));
    Object.assign(document.createElement("a"), { href, download: fileName }).click();
    URL.revokeObjectURL(href);
  }

  // --- requests ---------------------------------------------------------------------------------

  // Perl sends the fields of an object in any order.
  function isEqual(one, other) {
    const sorted = (name, value) =>
      value?.constructor === Object ? Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)) : value;
    return JSON.stringify(one, sorted) === JSON.stringify(other, sorted);
  }

  function pause(millis = PAUSE_MILLIS) {
    return new Promise((resolve) => setTimeout(resolve, millis));
  }

  // Fails with an Error whose message is plain text.
  function request(method, url, params) {
    return new Promise((resolve, reject) => {
      Proxmox.Utils.API2Request({
        method,
        url,
        params,
        success: (response) => resolve(response.result.data),
        failure: (response) => {
          const result = response.result ?? {};
          const { undone, ...errors } = result.errors ?? {};
          const details = Object.entries(errors).map(([name, why]) => `${name}: ${why}`);
          const reason = result.message ?? (response.statusText || "no connection");
          const error = new Error([reason.trim(), ...details].join("\n"));
          reject(Object.assign(error, { status: Number(result.status ?? response.status), undone }));
        },
      });
    });
  }

  async function askHistory(path, params, onRetry, method = "GET") {
    for (let tries = 1; ; tries++) {
      try {
        return await request(method, ROUTES + path, params);
      } catch (error) {
        if (error.status === NOT_IMPLEMENTED) {
          error.message = "Install the package jpmxcfs-proxmox-ui also on the node that records the history.";
        }
        const isLate = [REFUSED, UNAVAILABLE].includes(error.status) && IS_LATE.test(error.message);
        if (error.status === BUSY ? tries >= BUSY_TRIES : !isLate || tries >= LATE_TRIES) {
          throw error;
        }
        onRetry?.(error);
      }
      await pause();
    }
  }

  // --- undo -------------------------------------------------------------------------------------

  async function awaitTask(task) {
    const url = `/nodes/${task.split(":")[1]}/tasks/${encodeURIComponent(task)}/status`;
    let state = await request("GET", url);
    while (state.status === "running") {
      await pause();
      state = await request("GET", url);
    }
    if (!/^(OK|WARNINGS)/.test(state.exitstatus)) {
      throw new Error(state.exitstatus);
    }
  }

  // Proxmox checks privileges, locks and digests, as for any edit. Returns the index and error of a step that fails.
  async function sendSteps(steps) {
    for (const [index, step] of steps.entries()) {
      try {
        await send(step.call);
      } catch (error) {
        return { index, error };
      }
    }
    return undefined;
  }

  // The requests for a guest as steps. For a VM, POST runs a task.
  function stepsOfGuest({ route, digest, requests }) {
    const target = { method: route.includes("/qemu/") ? "create" : "set", route: `${route}/config`, lists: [] };
    return requests.map((parameters, index) => ({
      call: { request: { ...target, parameters: { ...parameters, digest } }, readsDigest: index > 0 },
    }));
  }

  function namesIn(requests) {
    const names = ([name, value]) => (["delete", "revert"].includes(name) ? value.split(",") : name);
    return requests.flatMap(Object.entries).flatMap(names).join(", ") || "nothing";
  }

  // The daemon refuses to plan the undo of a change that is undone, so a second plan has what was missed.
  async function readBack(askPlan) {
    try {
      const missed = (await askPlan()).settings.map((setting) => setting.name);
      return missed.length ? [`Proxmox has accepted the undo, but has not set back: ${missed.join(", ")}`] : [];
    } catch (error) {
      const isUndone = error.undone || UNDONE_OF_OLDER_NODE.test(error.message);
      return isUndone ? [] : [`The undo was sent, but not checked: ${error.message}`];
    }
  }

  // Returns what the user has to know afterwards. Also a refused request may leave a pending change.
  async function carryOut(plan, askPlan) {
    const failure = await sendSteps(stepsOfGuest(plan));
    const done = plan.requests.slice(0, failure?.index);
    await pause(RECORDING_MILLIS);
    const remarks = failure
      ? [
          `The undo has stopped: ${failure.error.message}`,
          `Set back: ${namesIn(done)}. Not set back: ${namesIn(plan.requests.slice(done.length))}.`,
        ]
      : await readBack(askPlan);
    const pending = (await request("GET", `${plan.route}/pending`))
      .filter((one) => one.pending !== undefined || one.delete)
      .map((one) => one.key)
      .filter((name) => plan.settings.some((setting) => setting.name === name));
    if (pending.length) {
      remarks.push(`Pending until the guest is restarted: ${pending.join(", ")}`);
    }
    return remarks;
  }

  // Rules are addressed by position, so they must be those of the plan. The digest ensures that they stay so.
  async function digestOfRules(url, expected) {
    const rules = await request("GET", url);
    const derived = ["pos", "digest", "ipversion", "errors"];
    const text = (rule) =>
      Object.entries(rule)
        .filter(([name, value]) => !derived.includes(name) && value !== "")
        .map((parameter) => parameter.join("="))
        .sort()
        .join("\n");
    if (rules.length !== expected.length || rules.some((rule, place) => text(rule) !== text(expected[place]))) {
      throw Object.assign(new Error("The rules of this firewall were changed a moment ago."), { status: REFUSED });
    }
    return rules[0]?.digest;
  }

  async function send({ request: { method, route, parameters, lists }, editsRules, rules, readsDigest }) {
    const verb = METHODS[method.toLowerCase()];
    const url = route.split("/").map(encodeURIComponent).join("/");
    const params = { ...parameters, ...Object.fromEntries(lists.map((name) => [name, parameters[name].split("\n")])) };
    const digest = editsRules && (await digestOfRules(url.replace(/\/[^/]+$/, verb === "POST" ? "$&" : ""), rules));
    Object.assign(params, digest && { digest }, readsDigest && { digest: (await request("GET", url)).digest });
    // Proxmox refuses a DELETE that has a body.
    const answer = await (verb === "DELETE"
      ? request(verb, `${url}?${new URLSearchParams(params)}`)
      : request(verb, url, params));
    if (typeof answer === "string" && answer.startsWith("UPID:")) {
      await awaitTask(answer);
    }
  }

  // Newest first. Returns the steps that remain, and why.
  async function setBack(done) {
    for (let count = done.length; count > 0; count--) {
      try {
        if (!done[count - 1].back.length) {
          throw new Error("no request sets it back");
        }
        for (const call of done[count - 1].back) {
          await send(call);
        }
      } catch (error) {
        return [`These steps remain in effect (${error.message}):`, ...done.slice(0, count).map((step) => step.text)];
      }
    }
    return [];
  }

  // Says what is in effect after a step has failed.
  async function giveUp(plan, { index, error }, askPlan) {
    const done = plan.steps.slice(0, index);
    const isRefused = error.status >= 400 && error.status < NO_ANSWER;
    const state = isRefused
      ? await setBack(done)
      : ["That step may have been carried out.", ...done.map((step) => `In effect: ${step.text}`)];
    await pause(RECORDING_MILLIS);
    if (!state.length) {
      const isSame = isEqual((await askPlan().catch(() => ({}))).objects, plan.objects);
      state.push(done.length ? "Its earlier steps were set back." : "Nothing else was sent.");
      state.push(isSame ? "All is as it was before the undo." : "The history shows the present state.");
    }
    const stop = `The undo has stopped at "${plan.steps[index].text}": ${error.message}`;
    return [stop, ...state, `Root can undo the change with: ${plan.command}`];
  }

  // Some of these routes take no digest, so the plan is compared with a new one first.
  async function carryOutWhole(plan, askPlan) {
    if (!isEqual((await askPlan()).steps, plan.steps)) {
      return ["Something was changed since the preview, so nothing was sent. Open the preview again."];
    }
    const failure = await sendSteps(plan.steps);
    if (failure) {
      return giveUp(plan, failure, askPlan);
    }
    await pause(RECORDING_MILLIS);
    const rest = await askPlan().catch((error) => ({ steps: [], error }));
    if (rest.steps.length) {
      return ["Proxmox has accepted the undo, but has not done this:", ...rest.steps.map((step) => step.text)];
    }
    return rest.undone ? [] : [`The undo was sent, but not checked: ${rest.error?.message ?? rest.reason ?? "see its rows"}`];
  }

  function tell(title, remarks) {
    Ext.Msg.alert(title, remarks.map(paragraph).join(""));
  }

  // The dialog also shows a refusal, because a part of the change may still be undone.
  async function previewUndo(row, path, afterwards) {
    const { source } = row;
    const names = row.choices ?? []; // an older daemon offers none
    const chosen = new Set(names);
    let preview;
    const checkbox = (name) => ({
      boxLabel: escaped(name),
      checked: true,
      handler(box, isChecked) {
        chosen[isChecked ? "add" : "delete"](name);
        return showPlan();
      },
    });
    const choices = { xtype: "checkboxgroup", fieldLabel: "Settings to undo", labelAlign: "top", columns: 3 };
    const dialog = Ext.create("Ext.window.Window", {
      title: escaped(`Undo change ${nameOf(row)}${row.guest ? ` of ${row.object}` : ""}`),
      modal: true,
      width: 600,
      maxHeight: 600,
      scrollable: true,
      bodyPadding: "0 12 12 12",
      layout: "anchor",
      items: [
        { ...choices, margin: "8 0 0 0", hidden: names.length < 2, items: names.map(checkbox) },
        { xtype: "component", itemId: "preview" },
      ],
      buttons: [
        { text: gettext("Undo"), itemId: "confirm", disabled: true, handler: confirmed },
        { text: gettext("Cancel"), handler: () => dialog.close() },
      ],
    });
    await showPlan();
    dialog.show();

    async function showPlan() {
      const only = chosen.size < names.length && { only: names.filter((name) => chosen.has(name)).join(",") };
      const route = row.guest ? `/guests/${row.guest}/undo` : `${path}/plan`;
      const askPlan = (method) => askHistory(route, { change: row.number, source, ...only }, undefined, method);
      const asked = (preview = { askPlan });
      dialog.down("#confirm").setDisabled(true);
      let html = paragraph("Choose a setting.");
      if (chosen.size || !only) {
        try {
          asked.plan = await askPlan();
          html = (row.guest ? previewHtml : wholePreviewHtml)(asked.plan);
        } catch (error) {
          html = paragraph(error.message);
        }
      }
      // The user may have chosen again, or closed the dialog.
      if (asked === preview && !dialog.destroyed) {
        dialog.down("#preview").setHtml(html);
        dialog.down("#confirm").setDisabled(!(asked.plan?.requests ?? asked.plan?.steps)?.length);
      }
    }

    async function confirmed() {
      dialog.setLoading(true);
      const { plan, askPlan } = preview;
      // The history calls requests an undo only while that is announced. An older node has no such routes.
      await askPlan("POST").catch(() => {});
      const remarks = await (row.guest ? carryOut : carryOutWhole)(plan, askPlan).catch((error) => [error.message]);
      await askHistory(`/announcement?${new URLSearchParams({ source })}`, {}, undefined, "DELETE").catch(() => {});
      dialog.close();
      afterwards();
      if (remarks.length) {
        tell(gettext("Undo"), remarks);
      }
    }
  }

  // --- the tab ----------------------------------------------------------------------------------

  function column(text, html, size) {
    const renderer = (value, cell, { data }) => html(data);
    return { text, renderer, variableRowHeight: true, sortable: false, menuDisabled: true, ...size };
  }

  function textColumn(text, field, size) {
    return column(text, (row) => `<div class="jpmxcfs-text">${escaped(row[field])}</div>`, size);
  }

  function changeColumns(isOfGuest) {
    return [
      column(gettext("Time"), timeHtml, { width: 160 }),
      column(gettext("User name"), userHtml, { width: 130, isFolded: true }),
      textColumn(gettext("Node"), "node", { width: 90, isFolded: true }),
      column(gettext("Summary"), (row) => changeHtml(row, isOfGuest), { flex: 1 }),
      column("Change", nameHtml, { width: 90, isFolded: true }),
    ];
  }

  function fold(grid, width) {
    const isNarrow = width < WIDE_PIXELS;
    grid.toggleCls("jpmxcfs-narrow", isNarrow);
    grid.query("gridcolumn[isFolded]").forEach((folded) => folded.setHidden(isNarrow));
  }

  // A value that is older than the first node's period gets its author from the nodes of the older rows.
  async function showBlame(path, source, rows) {
    const { settings } = await askHistory(`${path}/blame`, source ? { source } : {});
    for (const other of new Set(rows.map((row) => row.data.source).filter((node) => node !== source))) {
      const named = (await askHistory(`${path}/blame`, { source: other })).settings.filter((line) => line.user);
      for (const line of settings.filter((one) => !one.user)) {
        Object.assign(line, named.find((one) => one.name === line.name && one.value === line.value));
      }
    }
    const grid = {
      xtype: "grid",
      bufferedRenderer: false,
      store: { fields: ["name", "value", "number", "changeName", "time", "user", "appliedBy"], data: settings },
      viewConfig: { enableTextSelection: true },
      columns: [
        textColumn("Setting", "name", { width: 140 }),
        textColumn(gettext("Value"), "value", { flex: 1 }),
        column(gettext("Time"), (line) => timeText(line.time), { width: 160 }),
        textColumn(gettext("User name"), "user", { width: 130 }),
        textColumn("Applied by", "appliedBy", { width: 130, hidden: !settings.some((line) => line.appliedBy) }),
        column("Change", nameHtml, { width: 90 }),
      ],
    };
    const title = "Who set each setting";
    Ext.create("Ext.window.Window", { title, modal: true, width: 900, height: 500, layout: "fit", items: grid }).show();
  }

  async function showFindings(source) {
    const { findings } = await askHistory("/findings", source ? { source } : {});
    const line = (one) => paragraph(`${one.hint ? "Hint: " : ""}${one.place}: ${one.text}`);
    Ext.create("Ext.window.Window", {
      title: "Findings of jpmxcfs check",
      modal: true,
      width: 800,
      maxHeight: 600,
      scrollable: true,
      bodyPadding: "0 12",
      html: findings.map(line).join("") || paragraph("The configuration has no findings."),
    }).show();
  }

  function isInHeading(row, search = "") {
    const heading = `${row.object} ${row.summary} ${row.changeName}`.toLowerCase();
    const words = search.toLowerCase().split(/\s+/);
    return words.every((word) => heading.includes(word));
  }

  function isSameRow(row, other) {
    return row.object === other?.object && (nameOf(row) || row.time) === (nameOf(other) || other.time);
  }

  // Fills one grid. Numbers of changes belong to one node's history, so later requests name that node.
  function listing(grid, path) {
    let source;
    let newestSource; // of the first page, for what concerns the present
    let older = 0;
    let newestLoad = 0;
    let isLoading = false;
    let shown = []; // the rows of the grid

    function filters() {
      const field = (name) => grid.down(`#${name}`).getValue();
      const seconds = (day, days) => day && Math.floor(Ext.Date.add(day, Ext.Date.DAY, days) / 1000) - days;
      const isValid = (name) => grid.down(`#${name}`).isValid();
      const all = {
        user: field("user"),
        search: field("search"),
        kind: field("kind"),
        since: isValid("since") && seconds(field("since"), 0),
        until: isValid("until") && seconds(field("until"), 1),
        destroyed: grid.down("#destroyed")?.pressed && 1,
      };
      return Object.fromEntries(Object.entries(all).filter(([, value]) => value));
    }

    function pageAfter(page, parameters, onRetry) {
      const position = page.older && { before: page.older, source: page.source };
      const ask = (more) => askHistory(path, { ...parameters, ...more }, onRetry);
      // The chosen node may have died since its last announcement.
      const askOwnNode = (error) => ask({ source: Proxmox.NodeName }).catch(() => Promise.reject(error));
      return position ? ask(position) : ask().catch(askOwnNode);
    }

    async function nextPage(before, skipsEmpty, onRetry) {
      const parameters = filters();
      let page = { source, older: before };
      let count = 0;
      let isShort;
      const changes = [];
      do {
        page = await pageAfter(page, parameters, onRetry);
        newestSource = before || count ? newestSource : page.source;
        const more = (row) => ({ source: page.source, isFoundBySetting: !isInHeading(row, parameters.search) });
        changes.push(...page.changes.map((row) => ({ ...row, ...more(row) })));
        isShort = page.older > VERSION_MARK || (skipsEmpty && !changes.some((row) => row.number));
      } while (isShort && page.older && ++count < EMPTY_PAGES_MAX);
      return { ...page, changes };
    }

    // All rows of the filter or, after an error, none. Leaving the tab cancels it.
    async function save() {
      const parameters = { ...filters(), limit: PAGE_CHANGES_MAX };
      const rows = [];
      let page = {};
      try {
        do {
          grid.setLoading(`Reading the history: ${rows.length} rows`);
          page = await pageAfter(page, parameters);
          rows.push(...page.changes);
        } while (page.older && !grid.destroyed);
      } finally {
        if (!grid.destroyed) {
          grid.setLoading(false);
        }
      }
      if (!page.older) {
        saveCsv(rows, `history${path.replaceAll("/", "-")}.csv`);
      }
    }

    function showNotes(notes) {
      grid.down("#trouble").setHtml(notes.map(escaped).join("<br>"));
      grid.down("#trouble").setHidden(!notes.length);
    }

    // ExtJS adds a field to the rows that it gets.
    function show(page, rows) {
      ({ source, older } = page);
      if (!isEqual(rows, shown) || !rows.length) {
        const selected = grid.getSelection()[0]?.data;
        shown = rows;
        grid.getStore().loadData(rows.map((row) => ({ ...row })));
        const place = rows.findIndex((row) => isSameRow(row, selected));
        if (place >= 0) {
          grid.getSelectionModel().select(place);
        }
      }
      const hasOthers = rows.some((row) => row.user === ANOTHER_USER);
      const unfinished = older && !rows.some((row) => row.number) ? [UNFINISHED] : [];
      showNotes([...(page.notes ?? []), ...(hasOthers ? [USER_HINTS[ANOTHER_USER]] : []), ...unfinished]);
      grid.down("#older").setDisabled(!older);
    }

    async function load(before) {
      const thisLoad = ++newestLoad;
      const isWanted = () => !grid.destroyed && thisLoad === newestLoad;
      const onRetry = (error) => isWanted() && showNotes([`Waiting: ${error.message}`]);
      grid.down("#older").setDisabled(true);
      isLoading = true;
      const page = await nextPage(before, true, onRetry).catch((error) => ({ error }));
      if (!isWanted()) {
        return;
      }
      isLoading = false;
      if (page.error) {
        show({ source, older: before, notes: [page.error.message] }, before ? shown : []);
      } else {
        show(page, before ? [...shown, ...page.changes] : page.changes);
      }
    }

    // Reads the first page again, and keeps the older rows if they join it.
    async function follow() {
      if (document.hidden || isLoading) {
        return;
      }
      const thisLoad = newestLoad;
      isLoading = true;
      const page = await nextPage(0, false).catch((error) => ({ error }));
      if (grid.destroyed || thisLoad !== newestLoad) {
        return;
      }
      isLoading = false;
      if (page.error) {
        show({ source, older, notes: [`The list may be out of date: ${page.error.message}`] }, shown);
        return;
      }
      const end = shown.findLastIndex((row) => isSameRow(row, page.changes.at(-1))) + 1;
      const kept = page.older && (end || !page.changes.length) ? shown.slice(end) : [];
      show(kept.length ? { ...page, source, older } : page, [...page.changes, ...kept]);
    }

    const reload = () => load(0);
    const report = (error) => tell(gettext("Error"), [error.message]);
    return {
      reload,
      follow,
      loadOlder: () => load(older),
      undo: () => previewUndo(grid.getSelection()[0].data, path, reload).catch(report),
      save: () => save().catch(report),
      blame: () => showBlame(path, newestSource, grid.getStore().getRange()).catch(report),
      findings: () => showFindings(newestSource).catch(report),
    };
  }

  // ExtJS makes a new grid from this each time that the tab is opened.
  function tabItem(path, type) {
    const act = (name) => (control) => control.up("grid").jpmxcfs[name]();
    const button = (itemId, text, action, more) => ({ itemId, text, handler: act(action), ...more });
    const filter = (xtype, itemId, emptyText, more) => ({
      xtype,
      itemId,
      emptyText,
      width: 115,
      listeners: { change: { fn: act("reload"), buffer: TYPING_MILLIS } },
      ...more,
    });
    const ownButtons = {
      guest: ["-", button("blame", "Blame", "blame", { tooltip: "Who set each setting, and when" })],
      node: [],
      datacenter: [
        "-",
        button("destroyed", "Destroyed Guests", "reload", { enableToggle: true }),
        button("findings", "Findings", "findings"),
      ],
    };
    const buttons = [
      button("reload", gettext("Reload"), "reload"),
      button("undo", gettext("Undo"), "undo", { disabled: true }),
      button("save", "Save CSV", "save", { tooltip: "All rows of the filter, also those that are not loaded" }),
      ...ownButtons[type],
    ];
    const kinds = KINDS.filter((kind) => type === "datacenter" || kind[2]?.includes(type)).map((it) => [it[1], it[0]]);
    const fields = [
      filter("textfield", "search", gettext("Search"), { width: 200, maxLength: 128, enforceMaxLength: true }),
      filter("combobox", "kind", "Kind", { width: 160, editable: false, store: [["", gettext("All")], ...kinds] }),
      filter("textfield", "user", "Changed by", { maxLength: 128, enforceMaxLength: true }),
      filter("datefield", "since", gettext("Since"), { format: "Y-m-d" }),
      filter("datefield", "until", gettext("Until"), { format: "Y-m-d" }),
    ];
    return {
      xtype: "grid",
      itemId: ITEM_ID,
      title: "History",
      iconCls: "fa fa-clock-o",
      bufferedRenderer: false,
      store: { fields: ["number", "changeName", "time", "user", "node", "object", "action", "summary", "settings"] },
      viewConfig: { enableTextSelection: true, emptyText: "No changes to show", preserveScrollOnRefresh: true },
      columns: changeColumns(type === "guest"),
      dockedItems: [
        { xtype: "toolbar", dock: "top", overflowHandler: "scroller", items: buttons },
        { xtype: "toolbar", dock: "top", overflowHandler: "scroller", items: fields },
        { xtype: "toolbar", dock: "bottom", items: [button("older", "Load Older", "loadOlder", { disabled: true })] },
        { xtype: "component", dock: "top", itemId: "trouble", userCls: "pmx-hint", padding: 10, hidden: true },
      ],
      listeners: {
        afterrender: (grid) => {
          grid.jpmxcfs = listing(grid, path);
          grid.jpmxcfs.reload();
          grid.jpmxcfs.timer = setInterval(grid.jpmxcfs.follow, FOLLOW_MILLIS);
        },
        destroy: (grid) => clearInterval(grid.jpmxcfs?.timer),
        itemclick: (view, record, element) => element.scrollIntoView({ block: "nearest" }), // it has just opened
        resize: fold,
        selectionchange: function (model, selected) {
          this.down("#undo").setDisabled(!selected[0]?.data.guest && !selected[0]?.data.kind);
        },
      },
    };
  }

  // The tab for what is selected in Proxmox's tree; none for storages, pools and the like.
  function tabFor(selected) {
    const rights = Ext.state.Manager.get("GuiCap");
    if (selected.type === "qemu" || selected.type === "lxc") {
      return tabItem(`/guests/${selected.vmid}`, "guest");
    } else if (selected.type === "node" && rights.nodes["Sys.Audit"]) {
      return tabItem(`/nodes/${selected.node}`, "node");
    } else if (selected.id === "root" && rights.dc["Sys.Audit"]) {
      return tabItem("/changes", "datacenter");
    }
    return undefined;
  }

  // The datacenter's menu is longer than most screens, so the entry goes near the top.
  function addTab(panel, insertNodes) {
    const item = !panel.savedItems[ITEM_ID] && tabFor(panel.pveSelNode.data);
    if (item) {
      insertNodes.call(panel, [item]);
      const menu = panel.store.getRoot();
      const summary = menu.findChild("id", "summary");
      menu.insertBefore(menu.findChild("id", ITEM_ID), summary?.nextSibling);
    }
  }

  function guarded(step) {
    try {
      step();
    } catch (error) {
      console.error("jpmxcfs: the History tab is not shown", error);
    }
  }

  guarded(() => {
    const panels = PVE.panel.Config.prototype;
    const insertNodes = panels.insertNodes;
    if (typeof insertNodes !== "function") {
      throw new Error("PVE.panel.Config has no method insertNodes");
    }
    panels.insertNodes = function (...items) {
      const result = insertNodes.apply(this, items);
      guarded(() => addTab(this, insertNodes));
      return result;
    };
    document.head.appendChild(document.createElement("style")).textContent = STYLE;
  });
})();
