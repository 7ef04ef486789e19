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
  const LACKS_PRIVILEGES = /access control list/; // in the error of Proxmox
  const BUSY_TRIES = 15;
  const LATE_TRIES = 3;
  const FOLLOW_MILLIS = 6000;
  const PATIENCE_MILLIS = 3000; // with the interval above, a node that hangs is named within 10 s
  const PAUSE_MILLIS = 400;
  const EMPTY_PAGES_MAX = 10; // of a search that finds nothing, before the user has to ask for more
  const RECORDING_MILLIS = 1500; // an observer has a change a moment after Proxmox has made it
  const TYPING_MILLIS = 400;
  const PAGE_CHANGES_MAX = 200;
  const WIDE_PIXELS = 1050; // a narrower grid has the node and the name of a change only in the details
  const NARROW_PIXELS = 680; // a narrower one has two columns of two lines
  const TIME_PIXELS = 165; // a date with its time, also in a wide font such as DejaVu Sans
  const NEAR_END_PIXELS = 100; // of scrolling, at which older rows are loaded

  const METHODS = { create: "POST", set: "PUT", delete: "DELETE" };
  const EMPTY = "No changes to show";
  const NO_UNDO = "Undo is not available now; the line above the rows says why.";
  const UNFINISHED = "Older changes were not searched yet; Load Older continues.";
  const UNSEARCHED = "Changes whose content is redacted or unreadable were not searched.";
  const DESTROYED = "destroyed"; // a choice of the filter by kind that is no kind
  const CHANGE_NAME = /\b([b-df-hj-np-tv-xz]{8})\b/;
  // As a refusal quotes it. One with quotes or other characters of the shell stays in the text.
  const COMMAND = /'((?:jpmxcfs|qm|pct|pve[a-z]+|ha-manager) (?:[\w =,.:@/-]|&&)*\w)'(?=[ ,;.]|$)/;

  // Why a row has no user's name, by what it has instead.
  const USER_HINTS = {
    "": "The history does not know who made this change: its node did not report it, or the program ended too soon.",
    API: "Made through Proxmox's API; its logs do not tell by which user.",
    HA: "Made by Proxmox's HA services, not by a user.",
    "another user": "The names of other users need the privilege Sys.Syslog on /.",
  };
  const IN_GAP = "Made at some time in the gap below. The history has only the result, without time and author.";

  // Icon and tooltip.
  const EMPHASES = {
    grant: ["unlock", "Rights were granted"],
    removal: ["minus-circle", "Something was removed, or rights were taken away"],
    protection: ["shield", "A protection was turned off or weakened"],
    secret: ["key", "It involves a password, key or other secret"],
  };

  // By kind: the icon in Proxmox's menus, and the datacenter's page with such objects.
  const OBJECTS = {
    vm: ["desktop"],
    ct: ["cube"],
    "guest-firewall": ["shield"],
    "node-firewall": ["shield"],
    "vnet-firewall": ["shield"],
    node: ["building"],
    firewall: ["shield", "firewall"],
    datacenter: ["server", "options"],
    user: ["user", "users"],
    token: ["user-o", "apitokens"],
    "web-token": ["key"],
    invitation: ["key"],
    group: ["users", "groups"],
    pool: ["tags", "pools"],
    role: ["male", "roles"],
    permission: ["unlock", "permissions"],
    realm: ["address-book-o", "domains"],
    storage: ["database", "storage"],
    multipath: ["hdd-o"],
    job: ["floppy-o", "backup"],
    replication: ["retweet", "replication"],
    ha: ["heartbeat", "ha"],
    "ha-group": ["heartbeat", "ha"],
    "ha-rule": ["gears", "ha-rules"],
    sdn: ["sdn", "sdn"],
    zone: ["th", "sdnzone"],
    vnet: ["network-wired", "sdnvnet"],
    subnet: ["network-wired", "sdnvnet"],
    "sdn-controller": ["gear", "sdnoptions"],
    ipam: ["map-signs", "sdnoptions"],
    "sdn-dns": ["gear", "sdnoptions"],
    notification: ["bell-o", "notification-targets"],
    "metric-server": ["bar-chart", "metricservers"],
    "pci-mapping": ["folder-o", "resources"],
    "usb-mapping": ["folder-o", "resources"],
    "dir-mapping": ["folder", "directories"],
  };

  // Where Proxmox keeps the open page, by the type of what is selected in its tree.
  const PAGE_STATES = { root: "dctab", node: "nodetab", qemu: "kvmtab", lxc: "lxctab", pool: "pooltab" };

  // The choices of the filter by kind, with the tabs that have them.
  const KINDS = [
    ["Guests", "vm,ct", "guest node"],
    ["Destroyed Guests", DESTROYED],
    ["Permissions", "permission,role", "guest"],
    ["Users and Groups", "user,token,group,realm"],
    ["Pools", "pool"],
    ["Firewalls", "firewall,node-firewall,guest-firewall,vnet-firewall", "guest node"],
    ["Storages", "storage,multipath"],
    ["Jobs", "job,replication"],
    ["HA", "ha,ha-group,ha-rule", "guest"],
    ["SDN", "zone,vnet,subnet,sdn-controller,ipam,sdn-dns,sdn"],
    ["Mappings", "pci-mapping,usb-mapping,dir-mapping"],
    ["Notifications, Metrics", "notification,metric-server"],
    ["Options", "datacenter,node", "node"],
    ["Keys, Other Files", "file,web-token,invitation", "node"],
  ];

  // Backgrounds are translucent and colours of medium brightness, so that they suit the light and the dark theme.
  const STYLE = `
    .jpmxcfs-text { white-space: pre-wrap; overflow-wrap: anywhere; }
    .jpmxcfs-line { overflow: hidden; text-overflow: ellipsis; }
    .x-grid-item-selected .jpmxcfs-line { white-space: pre-wrap; overflow-wrap: anywhere; }
    .jpmxcfs-dim { opacity: 0.7; }
    .jpmxcfs-name { font-family: monospace; font-size: 12px; }
    .jpmxcfs-icon { display: inline-block; width: 16px; margin-right: 6px; font-size: 14px; text-align: center; }
    .jpmxcfs-icon.fa-sdn:before, .jpmxcfs-icon.fa-network-wired:before {
      display: inline-block; width: 14px; height: 14px; vertical-align: -2px; }
    a.jpmxcfs-link { color: inherit; text-decoration: underline rgba(56, 146, 212, 0.6); text-underline-offset: 2px; }
    a.jpmxcfs-link:hover { color: #3892d4; }
    .jpmxcfs-folded { display: none; }
    .jpmxcfs-narrow .jpmxcfs-folded { display: block; }
    .jpmxcfs-without-node .jpmxcfs-node { display: block; }

    .jpmxcfs-grant { --mark: #2f9e4f; }
    .jpmxcfs-removal { --mark: #ec5140; }
    .jpmxcfs-protection { --mark: #e0559f; }
    .jpmxcfs-secret { --mark: #a271e0; }
    .jpmxcfs-gap, .jpmxcfs-in-gap { --mark: #d98c00; }
    .jpmxcfs-row > td:first-child { box-shadow: inset 4px 0 var(--mark, transparent); }
    .jpmxcfs-mark { color: var(--mark); }
    .jpmxcfs-strong { font-weight: 600; }
    .jpmxcfs-in-gap { background: rgba(255, 176, 0, 0.13); font-style: italic; }
    .jpmxcfs-gap { background: rgba(255, 176, 0, 0.36); }
    .jpmxcfs-start { background: rgba(128, 128, 128, 0.16); }

    .jpmxcfs-more, .jpmxcfs-facts { display: none; }
    .x-grid-item-selected .jpmxcfs-more, .jpmxcfs-more.jpmxcfs-found { display: table-row; }
    .x-grid-item-selected .jpmxcfs-facts { display: flex; flex-wrap: wrap; gap: 3px 20px; }
    .jpmxcfs-details { padding: 7px 10px; border-radius: 3px; font-style: normal; }
    .x-grid-item-selected .jpmxcfs-details { backdrop-filter: contrast(2); } /* white, or dark grey */
    .jpmxcfs-facts > p { flex-basis: 100%; margin: 0; }
    .jpmxcfs-facts > p:empty { display: none; }
    .jpmxcfs-values + .jpmxcfs-facts {
      margin-top: 6px; padding-top: 6px; border-top: 1px solid rgba(128, 128, 128, 0.3); }
    .jpmxcfs-values { border-collapse: collapse; font: inherit; }
    .jpmxcfs-values th, .jpmxcfs-values td {
      padding: 1px 20px 2px 0; text-align: left; vertical-align: top; font: inherit; }
    .jpmxcfs-value { max-height: 9em; overflow-y: auto; }
    .jpmxcfs-values td:first-child { min-width: 110px; }
    .jpmxcfs-text del, .jpmxcfs-text ins { padding: 0 3px; border-radius: 2px; text-decoration: none; }
    .jpmxcfs-text del { background: rgba(255, 90, 70, 0.22); }
    .jpmxcfs-text ins { background: rgba(33, 191, 75, 0.22); }

    .jpmxcfs-dialog ul { margin: 6px 0 12px; padding-left: 22px; line-height: 21px; }
    .jpmxcfs-command { display: flex; gap: 12px; justify-content: space-between; margin: 6px 0; padding: 7px 10px;
      border-radius: 3px; background: rgba(128, 128, 128, 0.16); }
    .jpmxcfs-command code { font-size: 12px; user-select: all; }
    .jpmxcfs-command span { display: inline-block; overflow-wrap: anywhere; }
    .jpmxcfs-command a { white-space: nowrap; }`;

  // --- text -------------------------------------------------------------------------------------

  function escaped(text) {
    return String(text ?? "").replace(/[&<>"']/g, (character) => `&#${character.charCodeAt(0)};`);
  }

  // The attribute's value is taken for HTML once more.
  function tooltip(text) {
    return text ? ` data-qtip="${escaped(escaped(text))}"` : "";
  }

  function icon(name, more = "", tip = "") {
    return `<i class="fa fa-${name} jpmxcfs-icon ${more}"${tooltip(tip)}></i>`;
  }

  // A link has no address. A click calls the action with these values; see onLinks().
  function link(html, action, ...values) {
    return `<a href="#" class="jpmxcfs-link" data-link="${escaped(JSON.stringify([action, ...values]))}">${html}</a>`;
  }

  // Before ExtJS gets the click, which would select the row and so move it.
  function onLinks(component, actions) {
    const listener = (event) => {
      const anchor = event.target.closest("a[data-link]");
      if (anchor) {
        event.preventDefault();
        event.stopPropagation();
        const [action, ...values] = JSON.parse(anchor.dataset.link);
        if (event.type === "click") {
          actions[action](...values, anchor);
        }
      }
    };
    ["pointerdown", "mousedown", "click"].forEach((type) => component.el.dom.addEventListener(type, listener, true));
  }

  function paragraph(text) {
    return `<p class="jpmxcfs-text">${escaped(text)}</p>`;
  }

  function sentence(text) {
    const capitalized = (word) => word[0].toUpperCase() + word.slice(1);
    return text.replace(/^(?!j?pmxcfs )[a-z]+ /, capitalized).replace(/[^.]$/, "$&.");
  }

  function nameHtml(name) {
    return `<span class="jpmxcfs-name">${escaped(name)}</span>`;
  }

  function withChangeLinks(text, isChange) {
    const part = (word, place) => (place % 2 && isChange(word) ? link(nameHtml(word), "change", word) : escaped(word));
    return text.split(CHANGE_NAME).map(part).join("");
  }

  function timeText(seconds) {
    return seconds ? Ext.Date.format(new Date(seconds * 1000), "Y-m-d H:i:s") : "";
  }

  function summaryOf(row) {
    return row.inGap ? `${row.summary} (in a gap: time and author unknown)` : row.summary;
  }

  function shownSetting({ name, label, before, after, shownBefore, shownAfter, byItems }) {
    return { label: label ?? name, before: shownBefore ?? before, after: shownAfter ?? after, byItems };
  }

  // --- rows -------------------------------------------------------------------------------------

  function isGap(row) {
    return row.number === 0;
  }

  function rowClass(row) {
    const { emphasis } = row.display;
    if (isGap(row)) {
      return `jpmxcfs-row jpmxcfs-${row.gapEnd === 0 ? "start" : "gap"}`;
    }
    return `jpmxcfs-row ${row.inGap ? "jpmxcfs-in-gap" : EMPHASES[emphasis] ? `jpmxcfs-${emphasis}` : ""}`;
  }

  function line(html, more = "") {
    return `<div class="jpmxcfs-line ${more}">${html || "&nbsp;"}</div>`;
  }

  function timeHtml(row) {
    const time = row.inGap ? "during the gap" : timeText(row.time);
    return `${line(time)}<div class="jpmxcfs-folded">${userHtml(row)}</div>`;
  }

  function userHint(row) {
    return row.inGap ? IN_GAP : !isGap(row) && Object.hasOwn(USER_HINTS, row.user) && USER_HINTS[row.user];
  }

  function userHtml(row) {
    const hint = userHint(row);
    const name = escaped(isGap(row) ? "" : row.user || "unknown");
    if (hint) {
      return line(`<span${tooltip(hint)}>${name}</span>`, "jpmxcfs-dim");
    }
    // All administrators may be root, so a local program has its node also without that column.
    const isLocal = row.node && row.user?.endsWith(")");
    return line(name) + (isLocal ? line(`on ${escaped(row.node)}`, "jpmxcfs-folded jpmxcfs-node jpmxcfs-dim") : "");
  }

  // The entry in Proxmox's tree and its page, if the user has them. The tree lists only what the user may read.
  function placeOf(row) {
    const name = row.display.link;
    if (typeof name !== "string") {
      return undefined;
    }
    const inTree = (ids, page) => {
      const found = ids.map((id) => PVE.data.ResourceStore.getById(id)).find(Boolean);
      return found && [found.data.type, found.data.id, page];
    };
    const guest = (id, page) => inTree([`qemu/${id}`, `lxc/${id}`], page);
    const page = OBJECTS[row.kind]?.[1];
    const inDatacenter = page && Ext.state.Manager.get("GuiCap").dc["Sys.Audit"] ? ["root", "root", page] : undefined;
    switch (row.kind) {
      case "vm":
      case "ct":
        return guest(name, "summary");
      case "guest-firewall":
        return guest(name, "firewall");
      case "node":
        return inTree([`node/${name}`], "summary");
      case "node-firewall":
        return inTree([`node/${name}`], "firewall");
      case "pool":
        return inTree([`/pool/${name}`], "members") ?? inDatacenter;
      default:
        return inDatacenter;
    }
  }

  function objectHtml(row) {
    const title = escaped(row.display.title);
    if (isGap(row)) {
      const symbol = row.gapEnd === 0 ? icon("flag-o") : icon("exclamation-triangle");
      return line(symbol + title, row.gapEnd === 0 ? "" : "jpmxcfs-strong");
    }
    const place = placeOf(row);
    return line(icon(OBJECTS[row.kind]?.[0] ?? "file-o") + (place ? link(title, "page", ...place) : title));
  }

  // The daemon's words for a gap have the times of its own zone.
  function gapText(row) {
    if (row.gapEnd === 0) {
      return row.action === "deleted" ? "Earlier changes were deleted" : "Earlier changes are not recorded";
    }
    const until = timeText(row.gapEnd).replace(timeText(row.time).slice(0, "YYYY-MM-DD ".length), "");
    return `Changes were not recorded ${row.settings.length ? "at times " : ""}until ${until}`;
  }

  function descriptionHtml(row) {
    const { description, emphasis, mentions } = row.display;
    const text = isGap(row) ? gapText(row) : description.replaceAll(" -> ", " \u2192 ");
    const [symbol, tip] = EMPHASES[emphasis] ?? [];
    const mark = symbol ? icon(symbol, `jpmxcfs-mark jpmxcfs-${emphasis}`, tip) : "";
    const words = withChangeLinks(text, (name) => mentions.includes(name));
    const isStrong = symbol || (isGap(row) && row.gapEnd !== 0);
    const folded = `<div class="jpmxcfs-folded">${objectHtml(row)}</div>`;
    return folded + line(mark + words, isStrong ? "jpmxcfs-strong" : "");
  }

  // Of a list, the old and the new value are the items that went and came.
  function valuesHtml(row) {
    const settings = row.settings.map(shownSetting);
    const columns = [
      ["Old", "del", "before"],
      ["New", "ins", "after"],
    ].filter(([, , field]) => settings.some((one) => one[field]));
    const value = (tag, text) => `<div class="jpmxcfs-value"><${tag}>${escaped(text)}</${tag}></div>`;
    const cell = (tag, text) => `<td>${text ? value(tag, text) : ""}</td>`;
    const cells = (one) => columns.map(([, tag, field]) => cell(tag, one[field])).join("");
    const head = ["Setting", ...columns.map(([text]) => text)].map((text) => `<th>${text}</th>`).join("");
    const body = settings.map((one) => `<tr><td>${escaped(one.label)}</td>${cells(one)}</tr>`).join("");
    return body && `<table class="jpmxcfs-values jpmxcfs-text"><tr class="jpmxcfs-dim">${head}</tr>${body}</table>`;
  }

  function taskHtml({ task, node, time }) {
    const title = Proxmox.Utils.format_task_description(task.type, task.id || undefined);
    return link(escaped(title), "task", { ...task, node, time });
  }

  function factsHtml(row) {
    const facts = {
      Change: nameHtml(row.changeName),
      [gettext("Node")]: escaped(row.node),
      [gettext("Address")]: escaped(row.client),
      Request: escaped(row.request),
      [gettext("Task")]: row.task && taskHtml(row),
    };
    const fact = ([name, html]) => (html ? `<div><span class="jpmxcfs-dim">${name}</span> ${html}</div>` : "");
    const hints = [userHint(row), ...(row.user || row.inGap ? [] : row.notes.map(sentence))].filter(Boolean);
    const hint = (text) => `<p>${icon("info-circle", "info-blue")}${escaped(text)}</p>`;
    return `${Object.entries(facts).map(fact).join("")}${hints.map(hint).join("")}<p class="jpmxcfs-lacks"></p>`;
  }

  function gapFactsHtml(row) {
    const cause = row.gapEnd === 0 ? "" : "No node that can be asked has the changes of this time. ";
    const texts = row.settings.length ? row.settings.map((gap) => gap.after) : [row.summary];
    return [cause + sentence(texts[0]), ...texts.slice(1).map(sentence)].map(paragraph).join("");
  }

  // Below a row while it is selected. The values also show if they are what was searched for.
  function detailsHtml(row) {
    const [values, facts] = isGap(row) ? ["", gapFactsHtml(row)] : [valuesHtml(row), factsHtml(row)];
    return `<div class="jpmxcfs-details jpmxcfs-text">${values}<div class="jpmxcfs-facts">${facts}</div></div>`;
  }

  // --- previews ---------------------------------------------------------------------------------

  // What the undo does to a setting; "before" is the present value, and "action" what it does to the object.
  function effectsOf(setting, kind, action) {
    const { label, before, after, byItems } = shownSetting(setting);
    const value = (tag, text) => `<${tag}>${escaped(text === "" ? "(empty)" : (text ?? "(not set)"))}</${tag}>`;
    const [name, now, then] = [escaped(label), value("del", before), value("ins", after)];
    if (kind === "permission" && !(before && after)) {
      return [`${name} ${after ? "<ins>is granted again</ins>" : "<del>is revoked</del>"}`];
    } else if (action === "created" || action === "removed") {
      return [`${name}: ${action === "created" ? then : now}`];
    } else if ((before || after) && !byItems) {
      return [`${name} is reverted from ${now} to ${then}`];
    }
    const effects = [before && `${name} is removed: ${now}`, after && `${name} comes back: ${then}`].filter(Boolean);
    return effects.length ? effects : [`${name} is reverted`];
  }

  function effectsHtml(settings, kind, action) {
    const items = settings.flatMap((setting) => effectsOf(setting, kind, action)).map((html) => `<li>${html}</li>`);
    return items.length ? `<ul class="jpmxcfs-text">${items.join("")}</ul>` : "";
  }

  function commandHtml(command) {
    const copy = link(`${icon("clipboard")}${gettext("Copy")}`, "copy");
    const words = command.split(" ").map((word) => `<span>${escaped(word)}</span>`); // no break after "--"
    return `<div class="jpmxcfs-command"><code>${words.join(" ")}</code>${copy}</div>`;
  }

  function copyCommand(anchor) {
    getSelection().selectAllChildren(anchor.previousSibling);
    if (document.execCommand("copy")) {
      anchor.innerHTML = `${icon("check")}Copied`;
    }
  }

  function reasonHtml(reason) {
    const words = withChangeLinks(sentence(reason), () => true);
    return `<p class="jpmxcfs-text">${icon("exclamation-triangle", "warning")}${words}</p>`;
  }

  // A refusal is "REASON; REMEDY". In the remedy, each quoted command is followed by what it does.
  function refusalHtml(error, row) {
    if (error.status !== REFUSED) {
      return reasonHtml(errorText(error));
    }
    const [reason, ...remedies] = error.message.split("; ");
    const [advice, ...ways] = remedies.join("; ").split(COMMAND);
    const trimmed = (text) => text.replace(/^[ ,;]+|(?:^|[ ,;]+)(?:or|run)\s*$/g, "");
    let html = reasonHtml(reason.replace(`change ${row.changeName} cannot`, "this change cannot"));
    html += trimmed(advice) && `<p class="jpmxcfs-text">${withChangeLinks(sentence(trimmed(advice)), () => true)}</p>`;
    for (let place = 0; place < ways.length; place += 2) {
      const effect = trimmed(ways[place + 1]).replace(/^in a root shell ?/, "");
      const [, node = row.source, rest = effect] = effect.match(/^on (\S+) (.*)/) ?? [];
      html += paragraph(`As root on ${node}${rest && `, this ${rest}`}:`) + commandHtml(ways[place]);
    }
    if (!ways.length && !IS_LATE.test(error.message)) {
      html += paragraph(`As root on ${row.source}, this says more:`) + commandHtml(`jpmxcfs undo ${row.changeName}`);
    }
    return html;
  }

  function previewHtml(plan) {
    let html = effectsHtml(plan.settings);
    if (plan.forRoot.length) {
      html += paragraph("Only a root shell can do this part:") + effectsHtml(plan.forRoot);
      html += plan.reason ? reasonHtml(plan.reason) : "";
      html += paragraph(`As root on ${plan.source}, this previews the whole undo and asks:`) + commandHtml(plan.command);
    }
    return html + plan.notes.map(sentence).map(paragraph).join("") || paragraph("No setting has to be reverted.");
  }

  function wholePreviewHtml(plan) {
    if (plan.undone) {
      return paragraph("This change is undone already.");
    } else if (!plan.steps.length) {
      const reason = reasonHtml(`The tab cannot undo this change${plan.reason ? `: ${plan.reason}` : ""}`);
      const way = paragraph(`As root on ${plan.source}, this previews the undo, or says what to do instead:`);
      return reason + way + commandHtml(plan.command);
    }
    const verbs = { created: " <ins>comes back</ins>", removed: " <del>is removed</del>" };
    const objectHtml = ({ object, title = object, kind, action, settings }) => {
      const verb = kind === "permission" ? "" : (verbs[action] ?? "");
      const heading = `${icon(OBJECTS[kind]?.[0] ?? "file-o")}<span class="jpmxcfs-strong">${escaped(title)}</span>`;
      return `<p class="jpmxcfs-text">${heading}${verb}</p>${effectsHtml(settings, kind, action)}`;
    };
    return plan.objects.map(objectHtml).join("") + (plan.notes ?? []).map(sentence).map(paragraph).join("");
  }

  // --- CSV --------------------------------------------------------------------------------------

  const CSV_COLUMNS = {
    time: (row) => new Date(row.time * 1000).toISOString().replace(".000", ""),
    name: (row) => row.changeName,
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
  function request(method, url, params, timeout) {
    return new Promise((resolve, reject) => {
      Proxmox.Utils.API2Request({
        method,
        url,
        params,
        ...(timeout && { timeout }),
        success: (response) => resolve(response.result.data),
        failure: (response) => {
          const result = response.result ?? {};
          const { undone, ...errors } = result.errors ?? {};
          const details = Object.entries(errors).map(([name, why]) => `${name}: ${why}`);
          const reason = result.message ?? (response.statusText || "no connection");
          const error = new Error([reason.trim(), ...details].join("\n"));
          const status = Number(result.status ?? response.status);
          reject(Object.assign(error, { status, undone, isTimeout: Boolean(response.timedout) }));
        },
      });
    });
  }

  function silenceOf(node) {
    return `Proxmox on ${node} does not answer; see 'jpmxcfs health' there`;
  }

  // The routes of the tab run only after Proxmox has checked the user's privileges.
  function isFromRoutes(error) {
    return [REFUSED, BUSY, UNAVAILABLE].includes(error.status);
  }

  // With the node that was asked, unless the message names its nodes.
  function errorText({ message, node, status }) {
    const isNamed = !node || status === UNAVAILABLE || message.split(/[^\w-]+/).includes(node);
    return sentence(isNamed ? message : `on ${node}: ${message}`);
  }

  // Once the answer is overdue, onWait gets the reason. With a timeout, silence is only reported as an error.
  async function askHistory(path, params, { method = "GET", node = params.source, timeout, onWait } = {}) {
    node ??= Proxmox.NodeName;
    let reason = !timeout && silenceOf(node);
    let isOverdue = false;
    const report = () => isOverdue && reason && onWait?.(reason);
    const timer = setTimeout(() => {
      isOverdue = true;
      report();
    }, PATIENCE_MILLIS);
    try {
      for (let tries = 1; ; tries++) {
        try {
          return await request(method, ROUTES + path, params, timeout);
        } catch (error) {
          error.node = node;
          if (error.status === NOT_IMPLEMENTED) {
            error.message = `install the package jpmxcfs-proxmox-ui also on ${node}`;
          } else if (!error.status || error.status >= NO_ANSWER) {
            error.message = silenceOf(node);
          } else if (LACKS_PRIVILEGES.test(error.message)) {
            error.message = `Proxmox on ${node} cannot read your privileges from pmxcfs; see 'jpmxcfs health' there`;
          }
          const isLate = isFromRoutes(error) && IS_LATE.test(error.message);
          if (error.status === BUSY ? tries >= BUSY_TRIES : !isLate || tries >= LATE_TRIES) {
            throw error;
          }
          reason = `still waiting. ${errorText(error)}`;
        }
        report();
        await pause();
      }
    } finally {
      clearTimeout(timer);
    }
  }

  // The first page, or the one after a page. The browser's node says which node has it, so that an error can name that.
  async function pageAfter(page, path, parameters, onWait) {
    const own = Proxmox.NodeName;
    const position = page.older ? { before: page.older, source: page.source } : {};
    // Behind a load balancer, a node with an older package may get this request.
    const { source } = await askHistory("/source", position, { node: own, onWait }).catch((error) =>
      error.status === NOT_IMPLEMENTED ? { source: page.source ?? own } : Promise.reject(error),
    );
    const ask = (node, options) => askHistory(path, { ...parameters, source: node, ...position }, { node, ...options });
    const { failureOfChosen } = page;
    if (source === failureOfChosen?.node) {
      throw failureOfChosen;
    } else if (page.older || source === own) {
      return { ...(await ask(source, { onWait })), failureOfChosen };
    }
    // The chosen node may hang, or have died since its last announcement.
    try {
      return await ask(source, { timeout: PATIENCE_MILLIS, onWait });
    } catch (error) {
      const ownPage = await ask(own, { onWait }).catch(() => undefined);
      if (ownPage) {
        return { ...ownPage, failureOfChosen: error };
      } else if (error.isTimeout) {
        onWait?.(error.message);
        return ask(source, { onWait }); // it may only be slow
      }
      throw error;
    }
  }

  // --- links ------------------------------------------------------------------------------------

  // As Proxmox does it for an address in the browser's history.
  function openPage(type, id, page) {
    const state = Ext.state.Manager.getProvider();
    state.set(PAGE_STATES[type], { value: page }, true);
    state.set("rid", { value: id }, true);
  }

  // The history lacks the task's UPID. Proxmox lists only the tasks whose logs the user may read.
  async function openTask({ type, id, pid, node, time }) {
    const filter = { source: "all", typefilter: type, until: time + 1, ...(/^\d+$/.test(id) && { vmid: id }) };
    const tasks = await request("GET", `/nodes/${encodeURIComponent(node)}/tasks`, filter);
    const running = tasks.filter((task) => (task.id ?? "") === id && (task.endtime ?? Infinity) >= time - 1);
    const task = running.find((one) => one.pid === pid) ?? (running.length === 1 && running[0]);
    if (!task) {
      throw new Error(`The list of tasks on ${node} does not tell which one this was; it may have been rotated.`);
    }
    Ext.create("Proxmox.window.TaskViewer", { upid: task.upid, endtime: task.endtime }).show();
  }

  // --- privileges -------------------------------------------------------------------------------

  // The needs of a row that the user does not meet. If Proxmox does not answer, it decides when it gets the undo.
  async function unmetNeeds({ needs = [] }) {
    const answers = new Map();
    const isMet = async ({ path, orBelow, privileges }) => {
      const key = orBelow ? "" : path;
      answers.set(key, answers.get(key) ?? request("GET", "/access/permissions", key ? { path } : {}));
      return Object.entries(await answers.get(key))
        .filter(([other]) => !orBelow || `${other}/`.startsWith(`${path}/`))
        .some(([, granted]) => privileges.some((privilege) => privilege in granted));
    };
    const met = await Promise.all(needs.map((need) => isMet(need).catch(() => true)));
    return needs.filter((need, place) => !met[place]);
  }

  function needsText(needs) {
    const choice = ({ privileges }) => (privileges.length > 2 ? "a privilege VM.Config.*" : privileges.join(" or "));
    const on = (path) => [...new Set(needs.filter((need) => need.path === path).map(choice))].join(", ");
    return [...new Set(needs.map((need) => need.path))].map((path) => `${on(path)} on ${path}`).join("; ");
  }

  // A guest's settings can be undone one by one.
  function isUndoDenied(row, unmet) {
    return unmet.length > 0 && (!row.guest || unmet.length === row.needs.length);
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
      return missed.length ? [`Proxmox has accepted the undo, but has not reverted: ${missed.join(", ")}`] : [];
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
          `Reverted: ${namesIn(done)}. Not reverted: ${namesIn(plan.requests.slice(done.length))}.`,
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
          throw new Error("the API cannot roll back this step");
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
      state.push(done.length ? "Its earlier steps were rolled back." : "Nothing else was sent.");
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

  function closing(dialog, action) {
    return (value) => {
      dialog.close();
      return action(value);
    };
  }

  // The dialog also shows a refusal, because a part of the change may still be undone.
  async function previewUndo(row, unmet, path, afterwards, showChange) {
    // The route of its id has no guest now, or a later one.
    if (row.guest && !row.display.link) {
      tell(gettext("Undo"), [`The tab cannot undo this change: ${row.display.title} was destroyed later.`]);
      return;
    }
    const { source } = row;
    const names = row.choices;
    const chosen = new Set(names.filter((name) => !unmet.some((need) => need.setting === name)));
    let preview;
    const checkbox = (name) => ({
      boxLabel: escaped(row.settings.find((setting) => setting.name === name)?.label ?? name),
      checked: chosen.has(name),
      disabled: !chosen.has(name),
      handler(box, isChecked) {
        chosen[isChecked ? "add" : "delete"](name);
        return showPlan();
      },
    });
    const choices = { xtype: "checkboxgroup", fieldLabel: "Settings to undo", labelAlign: "top", columns: 3 };
    const dialog = Ext.create("Ext.window.Window", {
      title: escaped(`Undo change ${row.changeName}${row.guest ? ` of ${row.display.title}` : ""}`),
      cls: "jpmxcfs-dialog",
      modal: true,
      width: 600,
      maxHeight: 600,
      scrollable: true,
      bodyPadding: "4 12",
      layout: "anchor",
      items: [
        { ...choices, margin: "8 0 0 0", hidden: names.length < 2, items: names.map(checkbox) },
        { xtype: "component", itemId: "preview", userCls: "x-selectable" },
      ],
      buttons: [
        { text: gettext("Undo"), itemId: "confirm", disabled: true, handler: confirmed },
        { text: gettext("Cancel"), handler: () => dialog.close() },
      ],
    });
    await showPlan();
    dialog.show();
    onLinks(dialog, { copy: copyCommand, change: closing(dialog, showChange) });

    async function showPlan() {
      const only = chosen.size < names.length && { only: names.filter((name) => chosen.has(name)).join(",") };
      const route = row.guest ? `/guests/${row.guest}/undo` : `${path}/plan`;
      const askPlan = (method) => askHistory(route, { change: row.number, source, ...only }, { method });
      const asked = (preview = { askPlan });
      dialog.down("#confirm").setDisabled(true);
      let html = paragraph("Choose a setting.");
      if (chosen.size || !only) {
        try {
          asked.plan = await askPlan();
          html = (row.guest ? previewHtml : wholePreviewHtml)(asked.plan);
        } catch (error) {
          html = error.undone ? paragraph(sentence(error.message)) : refusalHtml(error, row);
        }
      }
      html += unmet.length ? paragraph(`The other settings need ${needsText(unmet)}.`) : "";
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
      await askHistory(`/announcement?${new URLSearchParams({ source })}`, {}, { method: "DELETE" }).catch(() => {});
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

  function textColumn(text, textOf, size) {
    return column(text, (row) => `<div class="jpmxcfs-text jpmxcfs-value">${escaped(textOf(row))}</div>`, size);
  }

  // A column with "widthMin" is hidden in a grid that is narrower.
  function changeColumns() {
    return [
      column(gettext("Time"), timeHtml, { width: TIME_PIXELS }),
      column(gettext("User name"), userHtml, { width: 115, widthMin: NARROW_PIXELS }),
      column(gettext("Node"), (row) => line(escaped(row.node)), { width: 90, widthMin: WIDE_PIXELS }),
      column("Object", objectHtml, { flex: 1, maxWidth: 300, widthMin: NARROW_PIXELS }),
      column(gettext("Description"), descriptionHtml, { flex: 1.8 }),
      column("Change", (row) => nameHtml(row.changeName), { width: 90, widthMin: WIDE_PIXELS }),
    ];
  }

  function fold(grid, width) {
    grid.toggleCls("jpmxcfs-narrow", width < NARROW_PIXELS);
    grid.toggleCls("jpmxcfs-without-node", width < WIDE_PIXELS);
    grid.query("gridcolumn[widthMin]").forEach((folded) => folded.setHidden(width < folded.widthMin));
  }

  function blamedValueHtml({ value, shownValue = value, isRemoved }) {
    const last = shownValue && `; was <del>${escaped(shownValue)}</del>`;
    return `<div class="jpmxcfs-text jpmxcfs-value">${isRemoved ? `Removed${last}` : escaped(shownValue)}</div>`;
  }

  // A value that is older than the first node's period gets its author from the nodes of the older rows.
  async function showBlame(path, source, rows, showChange) {
    const linesOf = async (node) => {
      const { settings, removed = [] } = await askHistory(`${path}/blame`, node ? { source: node } : {});
      return [...settings, ...removed.map((one) => ({ ...one, isRemoved: true }))];
    };
    const settings = await linesOf(source);
    for (const other of new Set(rows.map((row) => row.data.source).filter((node) => node !== source))) {
      const named = (await linesOf(other)).filter((one) => one.user);
      for (const old of settings.filter((one) => !one.user)) {
        Object.assign(old, named.find((one) => ["name", "value", "isRemoved"].every((it) => one[it] === old[it])));
      }
    }
    const grid = {
      xtype: "grid",
      bufferedRenderer: false,
      store: { fields: ["name", "value", "number", "changeName", "time", "user", "appliedBy"], data: settings },
      viewConfig: { enableTextSelection: true },
      columns: [
        textColumn("Setting", (one) => one.label ?? one.name, { width: 170 }),
        column(gettext("Value"), blamedValueHtml, { flex: 1 }),
        textColumn(gettext("Time"), (one) => timeText(one.time), { width: TIME_PIXELS }),
        textColumn(gettext("User name"), (one) => one.user, { width: 130 }),
        textColumn("Applied by", (one) => one.appliedBy, { width: 130, hidden: !settings.some((it) => it.appliedBy) }),
        column("Change", (one) => withChangeLinks(one.changeName, () => true), { width: 90 }),
      ],
    };
    const size = { modal: true, width: 900, height: 500, layout: "fit" };
    const dialog = Ext.create("Ext.window.Window", { title: "Who set or removed each setting", ...size, items: grid });
    dialog.show();
    onLinks(dialog, { change: closing(dialog, showChange) });
  }

  async function showFindings(source) {
    const { findings } = await askHistory("/findings", source ? { source } : {});
    const symbol = (one) =>
      one.hint ? icon("info-circle", "info-blue", "Hint") : icon("exclamation-triangle", "warning");
    const finding = (one) => `<p class="jpmxcfs-text">${symbol(one)}${escaped(`${one.place}: ${one.text}`)}</p>`;
    Ext.create("Ext.window.Window", {
      title: "Findings of jpmxcfs check",
      modal: true,
      width: 800,
      maxHeight: 600,
      scrollable: true,
      bodyPadding: "0 12",
      html: findings.map(finding).join("") || paragraph("The configuration has no findings."),
    }).show();
  }

  function isInHeading(row, search = "") {
    const { title, description } = row.display;
    const heading = [row.object, title, description, row.changeName, row.user, row.client].join(" ").toLowerCase();
    const words = search.toLowerCase().split(/\s+/);
    return words.every((word) => heading.includes(word));
  }

  function isSameRow(row, other) {
    return row.object === other?.object && (row.changeName || row.time) === (other.changeName || other.time);
  }

  // Fills one grid. Numbers of changes belong to one node's history, so later requests name that node.
  function listing(grid, path) {
    let source;
    let newestSource; // of the first page, for what concerns the present
    let warning; // that the source of the first page does not record
    let older = 0;
    let newestLoad = 0;
    let isLoading = false;
    let shown = []; // the rows of the grid
    let notes = []; // about missing changes and missing users
    let hasUnsearched = false; // only the first page from each node says so
    let selection; // the selected row, with its unmet needs
    let isTroubled = false; // an error or a warning is shown

    function filters() {
      const field = (name) => grid.down(`#${name}`).getValue();
      const seconds = (day, days) => day && Math.floor(Ext.Date.add(day, Ext.Date.DAY, days) / 1000) - days;
      const isValid = (name) => grid.down(`#${name}`).isValid();
      const all = {
        user: field("user"),
        search: field("search"),
        kind: field("kind") !== DESTROYED && field("kind"),
        since: isValid("since") && seconds(field("since"), 0),
        until: isValid("until") && seconds(field("until"), 1),
        destroyed: field("kind") === DESTROYED && 1,
        marked: field("marked") && 1,
      };
      return Object.fromEntries(Object.entries(all).filter(([, value]) => value));
    }

    async function nextPage(before, skipsEmpty, onWait) {
      const parameters = filters();
      let page = { source, older: before };
      let count = 0;
      let isShort;
      let isPartial = before > 0 && hasUnsearched;
      const changes = [];
      do {
        try {
          page = await pageAfter(page, path, parameters, onWait);
        } catch (error) {
          if (error === page.failureOfChosen) {
            break; // only that node has the older changes
          }
          throw error;
        }
        isPartial ||= Boolean(page.hasUnsearched);
        newestSource = before || count ? newestSource : page.source;
        warning = before || count ? warning : page.warning;
        page.notes = page.notes?.filter((note) => note !== page.warning);
        const ofPage = { source: page.source, notes: page.notes ?? [] };
        const isFoundBySetting = (row) =>
          row.settings.length > 0 && !isGap(row) && !isInHeading(row, parameters.search);
        changes.push(...page.changes.map((row) => ({ ...row, ...ofPage, isFoundBySetting: isFoundBySetting(row) })));
        isShort = page.older > VERSION_MARK || (skipsEmpty && !changes.some((row) => row.number));
      } while (isShort && page.older && ++count < EMPTY_PAGES_MAX);
      return { ...page, changes, hasUnsearched: isPartial };
    }

    // All rows of the filter or, after an error, none. Leaving the tab cancels it.
    async function save() {
      const parameters = { ...filters(), limit: PAGE_CHANGES_MAX };
      const rows = [];
      let page = {};
      try {
        do {
          grid.setLoading(`Reading the history: ${rows.length} rows`);
          page = await pageAfter(page, path, parameters);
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

    // During a trouble, no change can be undone. Below any text, an empty list may only be incomplete.
    function showBanner(trouble, ...hints) {
      const texts = [trouble && sentence(trouble), ...hints].filter(Boolean);
      grid.down("#trouble").setHtml(texts.map(escaped).join("<br>"));
      grid.down("#trouble").setHidden(!texts.length);
      grid.setEmptyText(texts.length || shown.length ? "" : EMPTY);
      if (isTroubled !== Boolean(trouble)) {
        isTroubled = Boolean(trouble);
        select(grid.getSelection()[0]);
      }
    }

    // ExtJS adds a field to the rows that it gets.
    function show(page, rows) {
      ({ source, older, hasUnsearched = hasUnsearched } = page);
      if (!isEqual(rows, shown) || !rows.length) {
        const selected = grid.getSelection()[0]?.data;
        shown = rows;
        grid.getStore().loadData(rows.map((row) => ({ ...row })));
        const place = rows.findIndex((row) => isSameRow(row, selected));
        if (place >= 0) {
          grid.getSelectionModel().select(place);
        }
      }
      const unfinished = older && !rows.some((row) => row.number) ? [UNFINISHED] : [];
      const unsearched = page.hasUnsearched ? [UNSEARCHED] : [];
      const failure = page.failureOfChosen && errorText(page.failureOfChosen);
      showBanner(page.trouble ?? warning, failure, ...unfinished, ...unsearched);
      notes = page.notes?.map(sentence) ?? notes;
      grid.down("#notes").setTooltip(notes.map(escaped).join("<br>"));
      grid.down("#notes").setHidden(!notes.length);
      grid.down("#older").setDisabled(!older);
    }

    async function load(before) {
      const thisLoad = ++newestLoad;
      const isWanted = () => !grid.destroyed && thisLoad === newestLoad;
      const onWait = (reason) => isWanted() && showBanner(reason);
      grid.down("#older").setDisabled(true);
      isLoading = true;
      const page = await nextPage(before, true, onWait).catch((error) => ({ error }));
      if (!isWanted()) {
        return;
      }
      isLoading = false;
      if (page.error) {
        show({ source, older: before, trouble: errorText(page.error) }, before ? shown : []);
      } else {
        show(page, before ? [...shown, ...page.changes] : page.changes);
      }
      if (!before) {
        grid.getView().scrollTo(0, 0);
      }
    }

    // Reads the first page again, and keeps the older rows if they join it.
    async function follow() {
      if (document.hidden || isLoading) {
        return;
      }
      const thisLoad = newestLoad;
      const isWanted = () => !grid.destroyed && thisLoad === newestLoad;
      isLoading = true;
      const onWait = (reason) => isWanted() && showBanner(reason);
      const page = await nextPage(0, false, onWait).catch((error) => ({ error }));
      if (!isWanted()) {
        return;
      }
      isLoading = false;
      if (page.error) {
        const isAllowed = isFromRoutes(page.error); // otherwise the user's privileges are unknown
        show({ source, older: isAllowed ? older : 0, trouble: errorText(page.error) }, isAllowed ? shown : []);
        return;
      }
      const end = shown.findLastIndex((row) => isSameRow(row, page.changes.at(-1))) + 1;
      const kept = page.older && (end || !page.changes.length) ? shown.slice(end) : [];
      show(kept.length ? { ...page, source, older } : page, [...page.changes, ...kept]);
    }

    // The button is enabled once it is known that the user has the privileges, and while the history is up to date.
    async function select(record) {
      const row = record?.data;
      const button = grid.down("#undo");
      const asked = (selection = { row, unmet: [] });
      button.setDisabled(true);
      button.setTooltip("");
      if (!row?.guest && !row?.kind) {
        return;
      }
      asked.unmet = isTroubled ? [] : await unmetNeeds(row);
      if (asked !== selection || grid.destroyed) {
        return;
      }
      const denial = isUndoDenied(row, asked.unmet) ? `Undo needs ${needsText(asked.unmet)}.` : "";
      const text = escaped(isTroubled ? NO_UNDO : denial);
      button.setDisabled(Boolean(text));
      button.setTooltip(text);
      grid.getView().getNode(record).querySelector(".jpmxcfs-lacks").innerHTML = text && icon("lock") + text;
    }

    // Without the events of the fields, each of which would load the list.
    function setFilters(values) {
      for (const [name, value] of Object.entries(values)) {
        const field = grid.down(`#${name}`);
        field.suspendEvent("change");
        field.setValue(value);
        field.resumeEvent("change");
      }
      return load(0);
    }

    // A change that is not loaded is searched for. The search also finds its undos, which are newer.
    async function showChange(name) {
      const place = () => shown.findIndex((row) => row.changeName === name);
      if (place() < 0) {
        await setFilters({ search: name, kind: null, marked: false, user: "", since: null, until: null });
      }
      for (let pages = 0; place() < 0 && older && pages < EMPTY_PAGES_MAX && !grid.destroyed; pages++) {
        await load(older);
      }
      if (grid.destroyed) {
        return;
      } else if (place() >= 0) {
        grid.getSelectionModel().select(place());
        grid.getView().getNode(place()).scrollIntoView({ block: "nearest" });
      } else if (!older) {
        showBanner(warning, `This tab has no row of the change ${name}.`);
      }
    }

    // No filter applies while it is out of sight.
    function toggleFilters() {
      const isOpen = grid.down("#filter").pressed;
      const { user, since, until } = filters();
      grid.down("#filters").setHidden(!isOpen);
      return !isOpen && (user || since || until) && setFilters({ user: "", since: null, until: null });
    }

    const reload = () => load(0);
    const report = (error) => tell(gettext("Error"), [errorText(error)]);
    onLinks(grid, { page: openPage, change: showChange, task: (task) => openTask(task).catch(report) });
    return {
      reload,
      follow,
      select,
      toggleFilters,
      loadOlder: () => !grid.down("#older").disabled && load(older),
      undo: () => previewUndo(selection.row, selection.unmet, path, reload, showChange).catch(report),
      save: () => save().catch(report),
      blame: () => showBlame(path, newestSource, grid.getStore().getRange(), showChange).catch(report),
      findings: () => showFindings(newestSource).catch(report),
      notes: () => tell("Missing changes or users", notes),
    };
  }

  // One toolbar, so that the rows get the height. A second one with further filters opens on request.
  function toolbars(type) {
    const act = (name) => (control) => control.up("grid").jpmxcfs[name]();
    const button = (itemId, text, action, more) => ({ itemId, text, handler: act(action), ...more });
    const symbol = (name, tip) => ({ iconCls: `fa fa-${name}`, tooltip: tip, ariaLabel: tip });
    const filter = (xtype, itemId, emptyText, more) => ({
      xtype,
      itemId,
      emptyText,
      width: 130,
      listeners: { change: { fn: act("reload"), buffer: TYPING_MILLIS } },
      ...more,
    });
    const ownButtons = {
      guest: [button("blame", "Blame", "blame", { tooltip: "Who set or removed each setting, and when" })],
      node: [],
      datacenter: [button("findings", "Findings", "findings", { tooltip: "Problems in the present configuration" })],
    };
    const kinds = KINDS.filter((kind) => type === "datacenter" || kind[2]?.includes(type)).map((it) => [it[1], it[0]]);
    const text = { maxLength: 128, enforceMaxLength: true };
    const main = [
      button("reload", "", "reload", symbol("refresh", gettext("Reload"))),
      // A disabled button gets no events, and so would show no tooltip.
      button("undo", gettext("Undo"), "undo", { disabled: true, style: { pointerEvents: "auto" } }),
      ...ownButtons[type],
      button("save", "Save CSV", "save", { tooltip: "All rows of the filter, also those that are not loaded" }),
      button("older", "Load Older", "loadOlder", { disabled: true }),
      "->",
      button("notes", "", "notes", { ...symbol("exclamation-triangle warning", "Notes"), hidden: true }),
      filter("textfield", "search", gettext("Search"), { ...text, flex: 20, minWidth: 90, maxWidth: 240 }),
      filter("combobox", "kind", "Kind", {
        flex: 15,
        minWidth: 80,
        maxWidth: 170,
        editable: false,
        matchFieldWidth: false,
        store: [["", gettext("All")], ...kinds],
      }),
      filter("checkbox", "marked", undefined, {
        width: undefined,
        boxLabel: "Marked",
        autoEl: { tag: "div", "data-qtip": "Only grants, removals, weakened protection and secrets" },
      }),
      button("filter", "", "toggleFilters", { ...symbol("filter", "Filter by user and days"), enableToggle: true }),
    ];
    const further = [
      "->",
      filter("textfield", "user", "Changed by", { ...text, width: 150 }),
      filter("datefield", "since", gettext("Since"), { format: "Y-m-d" }),
      filter("datefield", "until", gettext("Until"), { format: "Y-m-d" }),
    ];
    return [
      { xtype: "toolbar", dock: "top", overflowHandler: "scroller", items: main },
      { xtype: "toolbar", dock: "top", itemId: "filters", hidden: true, items: further },
      { xtype: "component", dock: "top", itemId: "trouble", userCls: "pmx-hint", padding: 10, hidden: true },
    ];
  }

  function detailsOf(data, place, record) {
    const row = record.data;
    const found = row.isFoundBySetting ? "jpmxcfs-found" : "";
    return { rowBody: detailsHtml(row), rowBodyCls: `jpmxcfs-more ${found} ${rowClass(row)}` };
  }

  function loadOlderAtEnd(grid) {
    const list = grid.getView().el.dom;
    list.addEventListener("scroll", () => {
      if (list.scrollHeight - list.scrollTop - list.clientHeight < NEAR_END_PIXELS) {
        grid.jpmxcfs.loadOlder();
      }
    });
  }

  // ExtJS makes a new grid from this each time that the tab is opened.
  function tabItem(path, type) {
    return {
      xtype: "grid",
      itemId: ITEM_ID,
      title: type === "node" ? "Change History" : "History", // a node has Proxmox's History of its updates
      iconCls: "fa fa-clock-o",
      bufferedRenderer: false,
      store: { fields: ["number", "changeName", "time", "user", "node", "object", "action", "summary", "settings"] },
      viewConfig: {
        enableTextSelection: true,
        preserveScrollOnRefresh: true,
        stripeRows: false,
        getRowClass: (record) => rowClass(record.data),
      },
      features: [{ ftype: "rowbody", getAdditionalData: detailsOf }],
      columns: changeColumns(),
      dockedItems: toolbars(type),
      listeners: {
        afterrender: (grid) => {
          grid.jpmxcfs = listing(grid, path);
          grid.jpmxcfs.reload();
          grid.jpmxcfs.timer = setInterval(grid.jpmxcfs.follow, FOLLOW_MILLIS);
          loadOlderAtEnd(grid);
        },
        destroy: (grid) => clearInterval(grid.jpmxcfs?.timer),
        itemclick: (view, record, element) => element.scrollIntoView({ block: "nearest" }), // it has just opened
        resize: fold,
        selectionchange: function (model, selected) {
          this.jpmxcfs.select(selected[0]);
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
