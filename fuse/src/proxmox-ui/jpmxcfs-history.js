// The History tab of jpmxcfs in the web interface of Proxmox VE. License: MIT OR Apache-2.0.
// Not in strict mode, which breaks ExtJS's calls to parent classes. Each value from outside goes through escaped().
/* global Ext, PVE, Proxmox, gettext */
(function () {
  const ROUTES = "/cluster/jpmxcfs";
  const ITEM_ID = "jpmxcfs-history";
  const BUSY = 429;
  const NOT_IMPLEMENTED = 501;
  const BUSY_TRIES = 5;
  const PAUSE_MILLIS = 400;
  const EMPTY_PAGES_MAX = 10; // of a search that finds nothing, before the user has to ask for more
  const RECORDING_MILLIS = 1500; // an observer has a change a moment after Proxmox has made it
  const TYPING_MILLIS = 400;

  // Translucent, so that they suit the light and the dark theme.
  const STYLE = `
    .jpmxcfs-text, .jpmxcfs-text div { white-space: pre-wrap; overflow-wrap: anywhere; }
    .jpmxcfs-text del, .jpmxcfs-text ins { padding: 0 3px; border-radius: 2px; }
    .jpmxcfs-text del { background: rgba(255, 90, 70, 0.22); }
    .jpmxcfs-text ins { background: rgba(33, 191, 75, 0.22); text-decoration: none; }`;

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

  function previewHtml(plan) {
    let html = plan.settings.length ? paragraph("These settings are set back:") + settingsHtml(plan.settings) : "";
    if (plan.forRoot.length) {
      html += paragraph("Only root can set these back:") + settingsHtml(plan.forRoot);
      html += paragraph(`As root on ${plan.source}, this undoes the whole change:`);
      html += `<pre>${escaped(plan.command)}</pre>`;
    }
    return html + plan.notes.map(paragraph).join("") || paragraph("No setting has to be set back.");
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
          const details = Object.entries(result.errors ?? {}).map(([name, why]) => `${name}: ${why}`);
          const reason = result.message ?? (response.statusText || "no connection");
          const error = new Error([reason.trim(), ...details].join("\n"));
          reject(Object.assign(error, { status: Number(result.status ?? response.status) }));
        },
      });
    });
  }

  async function askHistory(path, params) {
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

  // Returns what the user has to know afterwards. Also a refused request may leave a pending change.
  async function carryOut(plan) {
    const remarks = [];
    try {
      await sendRequests(plan);
    } catch (error) {
      remarks.push(`The undo has stopped: ${error.message}`, "The history shows what was set back.");
    }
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

  async function previewUndo(row, source, afterwards) {
    const plan = await askHistory(`/guests/${row.guest}/undo`, { change: row.number, source });
    const dialog = Ext.create("Ext.window.Window", {
      title: escaped(`Undo change ${row.number} of ${row.object}`),
      modal: true,
      width: 600,
      maxHeight: 600,
      scrollable: true,
      bodyPadding: "0 12 12 12",
      html: previewHtml(plan),
      buttons: [
        { text: gettext("Undo"), disabled: !plan.requests.length, handler: confirmed },
        { text: gettext("Cancel"), handler: () => dialog.close() },
      ],
    });
    dialog.show();

    async function confirmed() {
      dialog.setLoading(true);
      const remarks = await carryOut(plan).catch((error) => [error.message]);
      await pause(RECORDING_MILLIS);
      dialog.close();
      afterwards();
      if (remarks.length) {
        tell(gettext("Undo"), remarks);
      }
    }
  }

  // --- the tab ----------------------------------------------------------------------------------

  function textColumn(text, dataIndex, size) {
    return { text, dataIndex, renderer: escaped, sortable: false, menuDisabled: true, ...size };
  }

  function changeColumns(isOfGuest) {
    const time = (seconds) => Ext.Date.format(new Date(seconds * 1000), "Y-m-d H:i:s");
    const action = (text, cell, { data }) => {
      const object = isOfGuest ? data.object.replace(/^(?:vm|ct) .*|^guest-(firewall) .*/s, "$1") : data.object;
      return `<div class="jpmxcfs-text">${escaped(`${object} ${text}`.trim())}</div>`;
    };
    return [
      textColumn(gettext("Time"), "time", { width: 165, renderer: time }),
      textColumn(gettext("User name"), "user", { width: 120 }),
      textColumn(gettext("Node"), "node", { width: 80 }),
      textColumn(gettext("Action"), "action", { width: isOfGuest ? 130 : 170, renderer: action }),
      textColumn("Change", "settings", { flex: 1, minWidth: 200, variableRowHeight: true, renderer: settingsHtml }),
    ];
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

    async function nextPage(before) {
      let page = { source, older: before, changes: [] };
      let count = 0;
      do {
        page = await askHistory(path, { ...filters(), ...(page.older && { before: page.older, source: page.source }) });
      } while (!page.changes.length && page.older && ++count < EMPTY_PAGES_MAX);
      return page;
    }

    async function load(before) {
      const thisLoad = ++newestLoad;
      grid.down("#older").setDisabled(true);
      const page = await nextPage(before).catch((error) => ({ error }));
      if (grid.destroyed || thisLoad !== newestLoad) {
        return;
      }
      grid.down("#trouble").setHtml(escaped(page.error?.message));
      grid.down("#trouble").setHidden(!page.error);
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
      undo: () => previewUndo(grid.getSelection()[0].data, source, reload).catch(report),
      findings: () => showFindings(source).catch(report),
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
      width: 100,
      listeners: { change: { fn: act("reload"), buffer: TYPING_MILLIS } },
      ...more,
    });
    const ofDatacenter = [
      "-",
      button("destroyed", "Destroyed Guests", "reload", { enableToggle: true }),
      button("findings", "Findings", "findings"),
    ];
    const tools = [
      button("reload", gettext("Reload"), "reload"),
      button("undo", gettext("Undo"), "undo", { disabled: true }),
      button("older", "Load Older", "loadOlder", { disabled: true }),
      ...(type === "datacenter" ? ofDatacenter : []),
      "->",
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
      store: { fields: ["number", "time", "user", "node", "object", "action", "settings", "guest"] },
      viewConfig: { enableTextSelection: true, emptyText: "No changes" },
      columns: changeColumns(type === "guest"),
      dockedItems: [
        { xtype: "toolbar", dock: "top", overflowHandler: "scroller", items: tools },
        { xtype: "component", dock: "top", itemId: "trouble", userCls: "pmx-hint", padding: 10, hidden: true },
      ],
      listeners: {
        afterrender: (grid) => {
          grid.jpmxcfs = listing(grid, path);
          grid.jpmxcfs.reload();
        },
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
