// The History tab of jpmxcfs in the web interface of Proxmox VE. License: MIT OR Apache-2.0.
// Not in strict mode, which breaks ExtJS's calls to parent classes. Each value from outside goes through escaped().
/* global Ext, PVE, Proxmox, gettext */
(function () {
  const ROUTES = "/cluster/jpmxcfs";
  const ITEM_ID = "jpmxcfs-history";
  const UNDONE_OF_OLDER_NODE = /is undone already/; // its refusal lacks the field "undone"
  const BUSY = 429; // with another request, or with its start
  const VERSION_MARK = 2 ** 52; // above it, "older" says that another node continues the list
  const NOT_IMPLEMENTED = 501;
  const BUSY_TRIES = 15;
  const PAUSE_MILLIS = 400;
  const EMPTY_PAGES_MAX = 10; // of a search that finds nothing, before the user has to ask for more
  const RECORDING_MILLIS = 1500; // an observer has a change a moment after Proxmox has made it
  const TYPING_MILLIS = 400;
  const PAGE_CHANGES_MAX = 200;
  const WIDE_PIXELS = 850; // a narrower grid folds its short columns into the cells of the others

  // Translucent, so that they suit the light and the dark theme.
  const STYLE = `
    .jpmxcfs-text, .jpmxcfs-text div { white-space: pre-wrap; overflow-wrap: anywhere; }
    .jpmxcfs-text del, .jpmxcfs-text ins { padding: 0 3px; border-radius: 2px; }
    .jpmxcfs-text del { background: rgba(255, 90, 70, 0.22); }
    .jpmxcfs-text ins { background: rgba(33, 191, 75, 0.22); text-decoration: none; }
    .jpmxcfs-text b { font-weight: 600; }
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

  function paragraph(text) {
    return `<p class="jpmxcfs-text">${escaped(text)}</p>`;
  }

  // A daemon of an older release sends no name and no summary.
  function nameOf(row) {
    return row.changeName ?? row.number;
  }

  function nameHtml(row) {
    return `<span class="jpmxcfs-name">${escaped(nameOf(row))}</span>`;
  }

  // The settings appear below the summary when the row is selected, or when they are what was searched for.
  function changeHtml(row, isOfGuest) {
    const object = isOfGuest ? row.object.replace(/^(?:vm|ct) .*|^guest-(firewall) .*/s, "$1") : row.object;
    const heading = object && `<b>${escaped(object)}:</b> `;
    const details = row.summary && !row.isFoundBySetting ? "jpmxcfs-details" : "";
    const settings = row.settings.length ? `<div class="${details}">${settingsHtml(row.settings)}</div>` : "";
    const summary = `<div class="jpmxcfs-text">${heading}${escaped(row.summary ?? row.action)}</div>`;
    return `<div class="jpmxcfs-folded">${nameHtml(row)}</div>${summary}${settings}`;
  }

  function timeText(seconds) {
    return seconds ? Ext.Date.format(new Date(seconds * 1000), "Y-m-d H:i:s") : "";
  }

  function timeHtml(row) {
    const author = row.user || (row.node && `on ${row.node}`);
    return `${timeText(row.time)}<div class="jpmxcfs-folded jpmxcfs-text">${escaped(author)}</div>`;
  }

  function previewHtml(plan) {
    let html = plan.settings.length ? paragraph("These settings are set back:") + settingsHtml(plan.settings) : "";
    if (plan.forRoot.length) {
      html += paragraph("Only root can set these back:") + settingsHtml(plan.forRoot);
      html += paragraph(`As root on ${plan.source}, this sets all of them back:`);
      html += `<pre>${escaped(plan.command)}</pre>`;
    }
    return html + plan.notes.map(paragraph).join("") || paragraph("No setting has to be set back.");
  }

  // --- CSV --------------------------------------------------------------------------------------

  const CSV_COLUMNS = {
    time: (row) => new Date(row.time * 1000).toISOString().replace(".000", ""),
    name: nameOf,
    user: (row) => row.user,
    node: (row) => row.node,
    object: (row) => row.object,
    action: (row) => row.action,
    summary: (row) => row.summary,
    settings: (row) => row.settings.map((one) => `${one.name}: ${one.before ?? ""} -> ${one.after ?? ""}`).join("\n"),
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

  async function askHistory(path, params, onRetry) {
    for (let tries = 1; ; tries++) {
      try {
        return await request("GET", ROUTES + path, params);
      } catch (error) {
        if (error.status === NOT_IMPLEMENTED) {
          error.message = "Install the package jpmxcfs-proxmox-ui also on the node that records the history.";
        }
        if (error.status !== BUSY || tries === BUSY_TRIES) {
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

  // Proxmox checks privileges, locks and the digest, as for any edit. For a VM, POST runs a task.
  async function sendRequests(plan) {
    const url = `${plan.route}/config`;
    const method = plan.route.includes("/qemu/") ? "POST" : "PUT";
    for (const [index, parameters] of plan.requests.entries()) {
      const digest = index === 0 ? plan.digest : (await request("GET", url)).digest;
      const task = await request(method, url, { ...parameters, digest });
      if (task) {
        await awaitTask(task);
      }
    }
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
    const failure = await sendRequests(plan).catch((error) => error);
    await pause(RECORDING_MILLIS);
    const remarks = failure
      ? [`The undo has stopped: ${failure.message}`, "The history shows what was set back."]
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

  function tell(title, remarks) {
    Ext.Msg.alert(title, remarks.map(paragraph).join(""));
  }

  // The dialog also shows a refusal, because a part of the change may still be undone.
  async function previewUndo(row, afterwards) {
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
      title: escaped(`Undo change ${nameOf(row)} of ${row.object}`),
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
      const askPlan = () => askHistory(`/guests/${row.guest}/undo`, { change: row.number, source, ...only });
      const asked = (preview = { askPlan });
      dialog.down("#confirm").setDisabled(true);
      let html = paragraph("Choose a setting.");
      if (chosen.size || !only) {
        try {
          asked.plan = await askPlan();
          html = previewHtml(asked.plan);
        } catch (error) {
          html = paragraph(error.message);
        }
      }
      // The user may have chosen again, or closed the dialog.
      if (asked === preview && !dialog.destroyed) {
        dialog.down("#preview").setHtml(html);
        dialog.down("#confirm").setDisabled(!asked.plan?.requests.length);
      }
    }

    async function confirmed() {
      dialog.setLoading(true);
      const remarks = await carryOut(preview.plan, preview.askPlan).catch((error) => [error.message]);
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
      textColumn(gettext("User name"), "user", { width: 130, isFolded: true }),
      textColumn(gettext("Node"), "node", { width: 90, isFolded: true }),
      column("Change", (row) => changeHtml(row, isOfGuest), { flex: 1 }),
      column(gettext("Name"), nameHtml, { width: 90, isFolded: true }),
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

  // Fills one grid. Numbers of changes belong to one node's history, so later requests name that node.
  function listing(grid, path) {
    let source;
    let newestSource; // of the first page, for what concerns the present
    let older = 0;
    let newestLoad = 0;

    function filters() {
      const field = (name) => grid.down(`#${name}`).getValue();
      const seconds = (day, days) => day && Math.floor(Ext.Date.add(day, Ext.Date.DAY, days) / 1000) - days;
      const isValid = (name) => grid.down(`#${name}`).isValid();
      const all = {
        user: field("user"),
        setting: field("setting"),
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

    async function nextPage(before, onRetry) {
      const parameters = filters();
      let page = { source, older: before };
      let count = 0;
      const changes = [];
      do {
        page = await pageAfter(page, parameters, onRetry);
        newestSource = before || count ? newestSource : page.source;
        const more = { source: page.source, isFoundBySetting: !!parameters.setting };
        changes.push(...page.changes.map((row) => ({ ...row, ...more })));
      } while ((!changes.length || page.older > VERSION_MARK) && page.older && ++count < EMPTY_PAGES_MAX);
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

    async function load(before) {
      const thisLoad = ++newestLoad;
      const isWanted = () => !grid.destroyed && thisLoad === newestLoad;
      const onRetry = (error) => isWanted() && showNotes([`Waiting: ${error.message}`]);
      grid.down("#older").setDisabled(true);
      const page = await nextPage(before, onRetry).catch((error) => ({ error }));
      if (!isWanted()) {
        return;
      }
      showNotes(page.error ? [page.error.message] : (page.notes ?? []));
      if (!page.error) {
        ({ source, older } = page);
        grid.getStore().loadData(page.changes, before > 0);
      } else if (!before) {
        older = 0;
        grid.getStore().loadData([]);
      }
      grid.down("#older").setDisabled(!older);
    }

    const reload = () => load(0);
    const report = (error) => tell(gettext("Error"), [error.message]);
    return {
      reload,
      loadOlder: () => load(older),
      undo: () => previewUndo(grid.getSelection()[0].data, reload).catch(report),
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
    const fields = [
      filter("textfield", "user", gettext("User"), { maxLength: 128, enforceMaxLength: true }),
      filter("textfield", "setting", "Setting", { maxLength: 128, enforceMaxLength: true }),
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
      viewConfig: { enableTextSelection: true, emptyText: "No changes" },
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
        },
        resize: fold,
        selectionchange: function (model, selected) {
          this.down("#undo").setDisabled(!selected[0]?.data.guest);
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
