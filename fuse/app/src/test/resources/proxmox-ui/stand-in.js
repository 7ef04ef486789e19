// As little of ExtJS and of Proxmox's interface as the tab calls. Like ExtJS, it takes titles and cells for HTML.
const log = (text) => document.getElementById("log").append(`${text}\n`);
const answers = []; // of the API, in the order of the requests
const dialogs = [];
const SILENCE = {}; // instead of an answer
const choice = { answer: undefined, continuing: "node3" }; // of the route that names the node with the history

// Links are logged in brackets, icons by their names, and tooltips in braces, as ExtJS would read them.
function show(kind, html) {
  const element = document.body.appendChild(document.createElement("div"));
  element.innerHTML = html;
  const copy = element.cloneNode(true);
  for (const owner of copy.querySelectorAll("[data-qtip]")) {
    const tip = document.body.appendChild(document.createElement("div"));
    tip.innerHTML = owner.dataset.qtip;
    owner.append(`{${tip.textContent}}`);
  }
  copy.querySelectorAll("i").forEach((icon) => icon.prepend(`(${icon.classList[1]})`));
  copy.querySelectorAll("a").forEach((link) => link.replaceWith(`[${link.textContent}]`));
  copy.querySelectorAll(".jpmxcfs-folded").forEach((folded) => folded.remove());
  copy.querySelectorAll("td, th, li, p, .jpmxcfs-facts > div").forEach((part) => part.textContent && part.append(" / "));
  log(`${kind}: ${copy.textContent.replaceAll("\u00a0", "")}`.trimEnd());
  return element;
}

function showRows(columns, rows) {
  const cells = (row) => columns.map((column) => column.renderer(undefined, {}, { data: row }));
  return rows.map((row) => show("row", cells(row).join("|")));
}

// Clicks the link with a text in a grid or dialog.
function click(component, text) {
  const link = [...component.el.dom.querySelectorAll("a")].findLast((one) => one.textContent === text);
  link.dispatchEvent(new MouseEvent("click", { bubbles: true, cancelable: true }));
}

// A download is logged, with its invisible characters.
URL.createObjectURL = (parts) => log(parts.join("").replace("\ufeff", "(BOM)").replaceAll("\r", "(CR)"));
HTMLAnchorElement.prototype.click = function () { log(`saved: ${this.download}`); };

class Grid {
  constructor(config) {
    this.config = config;
    this.rows = [];
    this.emptyText = config.viewConfig.emptyText;
    this.el = { dom: document.body.appendChild(document.createElement("div")) };
    this.controls = config.dockedItems
      .flatMap((docked) => [docked, ...(docked.items ?? [])])
      .filter((item) => item.itemId)
      .map((item) => ({
        ...item,
        up: () => this,
        isValid: () => true,
        getValue() { return this.value; },
        setValue(value) { this.value = value; },
        suspendEvent() {},
        resumeEvent() {},
        setTooltip: (html) => html && show(`tooltip of ${item.itemId}`, html),
        setDisabled(disabled) { this.disabled = disabled; },
        setHidden(hidden) { this.hidden = hidden; },
        setHtml: (html) => html && show(item.itemId, html),
      }));
    config.listeners.afterrender(this);
  }

  down(selector) { return this.controls.find((control) => `#${control.itemId}` === selector); }
  setLoading() {}
  setEmptyText(text) { this.emptyText = text; }
  getStore() { return this; }
  getRange() { return this.rows.map((data) => ({ data })); }
  getSelection() { return this.selected ?? []; }
  getSelectionModel() { return this; }
  scrollTo() {}
  getView() { return this; }
  getNode() { return this.el.dom; }

  loadData(rows) {
    this.rows = rows;
    this.selected = [];
    this.el.dom.replaceChildren(...showRows(this.config.columns, this.rows));
  }

  select(index) {
    this.selected = [{ data: this.rows[index] }];
    this.config.listeners.selectionchange.call(this, undefined, this.selected);
    const { rowBody, rowBodyCls } = this.config.features[0].getAdditionalData({}, index, this.selected[0]);
    this.el.dom.append(show(`selected (${rowBodyCls.split(/ +/).slice(1).join(" ").trim()})`, rowBody));
    return new Promise((resolve) => setTimeout(resolve, 10)); // until the privileges are known
  }

  press(id) {
    const button = this.down(`#${id}`);
    return button.disabled ? log(`${id} is disabled`) : button.handler(button);
  }

  type(id, value) {
    const field = Object.assign(this.down(`#${id}`), { value });
    return field.listeners.change.fn(field);
  }
}

class Config {
  constructor(selected) {
    const ids = (this.ids = []);
    const root = {
      findChild: (field, id) => ({ id, nextSibling: ids[ids.indexOf(id) + 1] }),
      insertBefore: (node, next) => ids.splice(ids.indexOf(next), 0, ...ids.splice(ids.indexOf(node.id), 1)),
    };
    Object.assign(this, { pveSelNode: selected && { data: selected }, savedItems: {}, store: { getRoot: () => root } });
    this.insertNodes([{ itemId: "summary" }, { itemId: "options" }]);
  }

  insertNodes(items) {
    for (const item of items) {
      this.savedItems[item.itemId] = item;
      this.ids.push(item.itemId);
    }
  }

  open(id) { return new Grid(this.savedItems[id]); }
}

Object.assign(window, {
  Blob: function (parts) { return parts; },
  gettext: (text) => text,
  setInterval: (tick, tickMillis) => Object.assign(window, { tick, tickMillis }), // the test calls it
  click,
  SILENCE,
  choice,
  PVE: {
    panel: { Config },
    data: { ResourceStore: { getById: (id) => id === "qemu/100" && { data: { id, type: "qemu" } } } },
  },
  Ext: {
    state: {
      Manager: {
        get: () => ({ dc: { "Sys.Audit": 1 }, nodes: window.nodeRights ?? {} }),
        getProvider: () => ({ set: (name, { value }) => log(`state: ${name}=${value}`) }),
      },
    },
    Date: { format: (date) => date.toISOString().slice(0, 19).replace("T", " ") },
    Msg: { alert: (title, html) => show(title, html) },
    create(type, config) {
      dialogs.push(config);
      const el = (config.el = { dom: document.body.appendChild(document.createElement("div")) });
      const grid = config.items?.columns && config.items;
      const label = (box) => (box.disabled ? `${box.boxLabel} (disabled)` : box.boxLabel);
      const boxes = () => (config.items[0].hidden ? "" : config.items[0].items.map(label));
      const open = () =>
        grid
          ? el.dom.append(...showRows(grid.columns, grid.store.data))
          : show("dialog", config.upid ?? `${config.title}|${config.html ?? boxes()}`);
      const down = (selector) => ({
        setHtml: (html) => el.dom.append(show(selector, html)),
        setDisabled: (disabled) => disabled || log(`${selector} is enabled`),
      });
      return { el, show: open, down, close() {}, setLoading() {} };
    },
  },
  Proxmox: {
    NodeName: "node1",
    Utils: {
      format_task_description: (type, id) => `${type} ${id}`,
      API2Request({ method, url, params, timeout = 30000, success, failure }) {
        const reply = (result) =>
          result === SILENCE
            ? setTimeout(() => failure({ result: {}, status: 0, timedout: true }), timeout)
            : setTimeout(() => (result.status ? failure : success)({ result }));
        if (url === "/cluster/jpmxcfs/source") {
          const source = params.before > 2 ** 52 ? choice.continuing : (params.source ?? "node2");
          reply(choice.answer ?? { data: { source } });
          return;
        }
        log(`${method} ${url} ${new URLSearchParams(params)}`.trim());
        // An undo must go on although its announcement is refused, as by an older node.
        const isAnnouncement = method !== "GET" && url.startsWith("/cluster/jpmxcfs");
        reply(isAnnouncement ? { status: 501, message: "not implemented" } : answers.shift());
      },
    },
  },
});
