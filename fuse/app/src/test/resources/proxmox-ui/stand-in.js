// As little of ExtJS and of Proxmox's interface as the tab calls. Like ExtJS, it takes titles and cells for HTML.
const log = (text) => document.getElementById("log").append(`${text}\n`);
const answers = []; // of the API, in the order of the requests
const dialogs = [];

function show(kind, html) {
  const element = document.body.appendChild(document.createElement("div"));
  element.innerHTML = html;
  log(`${kind}: ${element.textContent}`);
}

function showRows(columns, rows) {
  for (const row of rows) {
    show("row", columns.map((column) => column.renderer(undefined, {}, { data: row })).join("|"));
  }
}

// A download is logged, with its invisible characters.
URL.createObjectURL = (parts) => log(parts.join("").replace("\ufeff", "(BOM)").replaceAll("\r", "(CR)"));
HTMLAnchorElement.prototype.click = function () { log(`saved: ${this.download}`); };

class Grid {
  constructor(config) {
    this.config = config;
    this.rows = [];
    this.controls = config.dockedItems
      .flatMap((docked) => docked.items ?? [docked])
      .filter((item) => item.itemId)
      .map((item) => ({
        ...item,
        up: () => this,
        isValid: () => true,
        getValue() { return this.value; },
        setDisabled(disabled) { this.disabled = disabled; },
        setHidden(hidden) { this.hidden = hidden; },
        setHtml: (html) => html && show(item.itemId, html),
      }));
    config.listeners.afterrender(this);
  }

  down(selector) { return this.controls.find((control) => `#${control.itemId}` === selector); }
  setLoading() {}
  getStore() { return this; }
  getRange() { return this.rows.map((data) => ({ data })); }
  getSelection() { return this.selected ?? []; }
  getSelectionModel() { return this; }

  loadData(rows) {
    this.rows = rows;
    this.selected = [];
    showRows(this.config.columns, this.rows);
  }

  select(index) {
    this.selected = [{ data: this.rows[index] }];
    this.config.listeners.selectionchange.call(this, undefined, this.selected);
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
  setInterval: (tick) => (window.tick = tick), // the test calls it
  PVE: { panel: { Config } },
  Ext: {
    state: { Manager: { get: () => ({ dc: { "Sys.Audit": 1 }, nodes: {} }) } },
    Date: { format: (date) => date.toISOString().slice(0, 10) },
    Msg: { alert: (title, html) => show(title, html) },
    create(type, config) {
      dialogs.push(config);
      const grid = config.items?.columns && config.items;
      const open = () =>
        grid ? showRows(grid.columns, grid.store.data) : show("dialog", `${config.title}|${config.html ?? boxes()}`);
      const boxes = () => (config.items[0].hidden ? "" : config.items[0].items.map((box) => box.boxLabel));
      const down = (selector) => ({
        setHtml: (html) => show(selector, html),
        setDisabled: (disabled) => disabled || log(`${selector} is enabled`),
      });
      return { show: open, down, close() {}, setLoading() {} };
    },
  },
  Proxmox: {
    NodeName: "node1",
    Utils: {
      API2Request({ method, url, params, success, failure }) {
        log(`${method} ${url} ${new URLSearchParams(params)}`.trim());
        // An undo must go on although its announcement is refused, as by an older node.
        const isAnnouncement = method !== "GET" && url.startsWith("/cluster/jpmxcfs");
        const result = isAnnouncement ? { status: 501, message: "not implemented" } : answers.shift();
        setTimeout(() => (result.status ? failure : success)({ result }));
      },
    },
  },
});
