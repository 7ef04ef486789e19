// A user's visit to the tab. TabScriptIT compares the log with visit.txt.
/* global PVE, SILENCE, answers, choice, click, dialogs, log, tick, tickMillis */
(async function () {
  const HTML = "<img alt=x>";
  const pass = (millis) => new Promise((resolve) => setTimeout(resolve, millis)); // of the browser's virtual time
  const answer = (...all) => answers.push(...all.map((data) => (data?.message || data === SILENCE ? data : { data })));
  const plain = ({ object: title, action, summary: description = action, guest }) => ({
    title,
    description,
    link: guest ? String(guest) : null,
    mentions: [],
  });
  const complete = (one) => ({ changeName: String(one.number), choices: [], display: plain(one), ...one });
  const page = (older, ...changes) => ({ source: "node2", older, changes: changes.map(complete) });
  const settings = [{ name: "description", before: HTML, after: "a & b" }, { name: "cores", after: "2" }];
  const row = { number: 7, time: 1, user: HTML, node: "n", object: `vm 100 ${HTML}`, action: "changed", settings };
  const undoable = { ...row, changeName: "kqzmtwbr", summary: `cores set to ${HTML}`, guest: 100 };
  const plan = {
    source: "node2",
    route: "/nodes/node1/qemu/100",
    digest: "d1",
    settings,
    requests: [{ delete: "net1" }, { cores: "2" }],
    forRoot: [{ name: "args", after: HTML }],
    command: "jpmxcfs undo 7",
    notes: [HTML],
  };
  const panel = (selected) => new PVE.panel.Config(selected);
  const step = async (title, answered, act) => {
    log(`--- ${title}`);
    answer(...answered);
    await act();
    await pass(4000);
  };
  let grid;

  await step("menus; the last panel makes the script fail", [], () => {
    for (const selected of [{ type: "lxc" }, { id: "root" }, { type: "node" }, { type: "storage" }, undefined]) {
      log(panel(selected).ids.join(" "));
    }
    window.nodeRights = { "Sys.Audit": 1 };
    const titles = ["lxc", "node"].map((type) => panel({ type }).savedItems["jpmxcfs-history"].title);
    log(titles.join(", "));
  });
  const starting = Array(9).fill({ status: 429, message: "starting" });
  await step("open, while the history starts", [...starting, page(7, undoable)], () => {
    grid = panel({ type: "qemu", vmid: 100 }).open("jpmxcfs-history");
  });
  const creation = { ...row, settings: [], action: "created" };
  await step("older changes", [page(5), page(0, creation)], () => grid.press("older"));
  await step("the end", [], async () => {
    grid.press("older");
    await grid.select(1);
    grid.press("undo");
  });
  await step("preview", [plan], async () => {
    await grid.select(0);
    grid.press("undo");
  });
  const task = ["UPID:node1:1", { status: "running" }, { status: "stopped", exitstatus: "OK" }];
  const pending = [{ key: "cores", pending: 2 }, { key: "memory", pending: 1 }];
  const undone = { status: 409, message: "any words", errors: { undone: 1 } };
  const confirm = dialogs[0].buttons[0].handler;
  await step("undo", [...task, { digest: "d2" }, null, undone, pending, page(0)], confirm);
  const undoneInWords = { status: 409, message: "change 7 is undone already" };
  await step("undo with an older node", [null, { digest: "d2" }, null, undoneInWords, [], page(0)], confirm);
  await step("undo without effect", [null, { digest: "d2" }, null, plan, [], page(0)], confirm);
  const late = { status: 409, message: "no answer in time" };
  await step("unchecked undo", [null, { digest: "d2" }, null, late, [], page(0)], confirm);
  await step("refused undo", [{ status: 403, message: HTML }, [], page(0)], confirm);
  const conflict = { status: 409, message: `cores was changed again, by ${HTML}` };
  await step("the whole change is refused", [page(0, { ...undoable, choices: ["cores", HTML, "net1"] })], () =>
    grid.press("reload"),
  );
  await step("its dialog", [conflict], async () => {
    await grid.select(0);
    grid.press("undo");
  });
  const choose = (index, isChecked) => dialogs[1].items[0].items[index].handler(undefined, isChecked);
  const part = { ...plan, settings: [{ name: "net1", before: "e1000" }], requests: [{ delete: "net1" }], forRoot: [] };
  await step("nothing is chosen, and earlier plans come late", [plan, plan], () => {
    [0, 1, 2].forEach((index) => choose(index, false));
  });
  await step("one setting is chosen", [part], () => choose(2, true));
  await step("undo of that setting", [null, undone, [], page(0)], dialogs[1].buttons[0].handler);
  const blame = [
    { name: HTML, value: HTML, number: 7, changeName: "kqzmtwbr", time: 1, user: HTML },
    { name: "cores", value: "2", number: 0, changeName: "", time: 0, user: "" },
  ];
  const removed = [{ ...blame[0], label: "Notes", shownValue: HTML }, { ...blame[0], name: "ha", value: "" }];
  await step("blame", [{ settings: blame, removed }], () => grid.press("blame"));
  await step("filter, without a daemon", Array(2).fill({ status: 503, message: HTML }), () => grid.type("user", "bob"));
  await step("without the package on the other node", Array(2).fill({ status: 501, message: "no" }), () =>
    grid.press("reload"),
  );
  const text = [{ name: "comment", before: 'a "b",\nGröße 🙂' }];
  const formulas = { ...undoable, user: "=1+1", node: "@n", object: " -2", summary: "\t+3", settings: text };
  Object.assign(formulas, { client: "via node1", inGap: true });
  await step("CSV of all pages", [page(7, formulas), page(5), page(0, creation)], () => grid.press("save"));
  await step("no CSV after an error", [page(7, formulas), { status: 503, message: "gone" }], () => grid.press("save"));
  await step("datacenter", [{ ...page(0, creation), notes: [HTML] }], () => {
    grid = panel({ id: "root" }).open("jpmxcfs-history");
  });
  await step("findings", [{ findings: [{ place: HTML, text: HTML }] }], () => grid.press("findings"));
  const grant = { ...row, number: 9, changeName: "bcdfghjk", user: "another user", object: "permission / bob@pve" };
  Object.assign(grant, { kind: "permission", summary: "granted", settings: [{ name: HTML, after: "propagate" }] });
  const slow = { status: 503, message: "jpmxcfs on node1 does not answer within 2 s" };
  const found = { ...page(0, grant, creation), hasUnsearched: true };
  await step("search, after a late answer", [slow, found], () => grid.type("search", "bob"));
  const rule = { ...grant, number: 12, changeName: "lmnpqrst", object: "firewall", kind: "firewall" };
  rule.settings = [{ name: "rules", before: "|IN DROP" }];
  grid.select(0);
  await step("a new change appears, and older rows stay", [page(9, rule, grant)], tick);
  await step("nothing is new", [page(9, rule, grant)], tick);
  await step("following fails", Array(2).fill({ status: 503, message: "gone" }), tick);
  await step("it works again", [page(9, rule, grant)], tick);
  const call = (method, route, parameters, rules) => ({
    request: { method, route, parameters, lists: [] },
    editsRules: !!rules,
    rules: rules ?? [],
  });
  const acl = (more) => call("SET", "/access/acl", { path: "/", ...more });
  const steps = [
    { text: "pool a#b: created", call: call("CREATE", "/pools", {}), back: [call("DELETE", "/pools/a#b", { x: 1 })] },
    { text: `${HTML} granted`, call: acl(), back: [acl({ delete: 1 })] },
    { text: "rule removed", call: call("DELETE", "/fw/rules/0", {}, [{ action: "DROP", enable: "1" }]), back: [] },
  ];
  const whole = { source: "node2", objects: [grant], steps, command: "jpmxcfs undo bcdfghjk" };
  await step("preview of the selected permission", [whole], () => grid.press("undo"));
  const send = dialogs.at(-1).buttons[0].handler;
  const rules = [{ pos: 0, enable: 1, action: "DROP", digest: "d3" }];
  const denied = { status: 403, message: "denied" };
  const finished = { ...whole, steps: [], undone: true };
  await step("its undo", [whole, null, null, rules, null, finished, page(0)], send);
  await step("the plan is out of date", [{ ...whole, steps: steps.slice(1) }, page(0)], send);
  await step("other rules", [whole, null, null, [...rules, ...rules], null, null, whole, page(0)], send);
  await step("a step cannot be set back", [whole, null, null, rules, denied, null, denied, page(0)], send);
  await step("no answer", [whole, null, { status: 596, message: "timeout" }, page(0, grant)], send);
  await step("only the shell can", [{ ...whole, steps: [] }], async () => {
    await grid.select(0);
    grid.press("undo");
  });
  const ofNode3 = { ...page(0, undoable), source: "node3" };
  const dead = { status: 503, message: "dead" };
  await step("the chosen node is dead, and another continues", [dead, page(2 ** 52 + 9), ofNode3], () => {
    grid = panel({ type: "qemu", vmid: 100 }).open("jpmxcfs-history");
  });
  const blamed = (user, remover) => ({ settings: [{ ...blame[1], user }], removed: [{ ...blame[1], user: remover }] });
  await step("blame from both", [blamed("", ""), blamed("bob", "carol")], () => grid.press("blame"));
  await step("undo on the node of the row", [conflict], async () => {
    await grid.select(0);
    grid.press("undo");
  });

  const display = (title, description, more) => ({ title, description, emphasis: "", link: null, mentions: [], ...more });
  const need = (setting, privilege, more) => ({ setting, path: "/vms/100", privileges: [privilege], ...more });
  const memory = { name: "memory", label: "Memory", before: "512", after: "1024", shownAfter: "1 GiB" };
  const edit = { ...undoable, kind: "vm", user: "bob@pve", client: "192.0.2.9", request: `PUT /${HTML}` };
  Object.assign(edit, {
    display: display(`VM 100 (${HTML})`, "Memory: a -> b, Tag cdfghjkl (undo of bcdfghjk)", { link: "100" }),
    task: { type: "qmconfig", id: "100", pid: 42 },
    settings: [memory, settings[1]],
    choices: ["memory", "cores"],
    needs: [need("memory", "VM.Config.Memory"), need("cores", "VM.Config.CPU")],
  });
  edit.display.mentions = ["bcdfghjk"];
  const granted = {
    ...grant,
    display: display("Permission /", "Role R granted", { emphasis: "grant", link: `/ "${HTML}` }),
    needs: [need("", "User.Modify", { path: "/access/groups", orBelow: true })],
  };
  const hidden = { ...edit, changeName: "dfghjklm", user: "", display: display("VM 101", "Created", { link: "101" }) };
  Object.assign(hidden, { task: null, needs: [] });
  const left = { ...hidden, changeName: "fghjklmn", inGap: true, display: display("VM 100 (earlier)", "Destroyed") };
  const gap = { number: 0, changeName: "", time: 60, gapEnd: 120, user: "", object: "history", settings: [] };
  gap.summary = "not recorded from 1 to 2";
  const start = { ...gap, time: 1, gapEnd: 0, display: display("Start of the history", "") };
  const day = page(0, edit, hidden, left, { ...gap, display: display("Gap", "") }, start);
  await step("rows for reading: links only to what is in the tree", [{ ...day, notes: [`no observer on ${HTML}`] }], () => {
    grid = panel({ id: "root" }).open("jpmxcfs-history");
  });
  await step("details without a user, and of a gap", [], async () => {
    for (const place of [1, 2, 3]) {
      await grid.select(place);
    }
    grid.press("undo");
    grid.press("notes");
  });
  await step("an object opens its page", [], () => click(grid, `VM 100 (${HTML})`));
  await step("an auditor cannot press Undo", [{ "/vms/100": { "VM.Audit": 1 } }], async () => {
    await grid.select(0);
    grid.press("undo");
  });
  const tasks = [41, 42].map((pid) => ({ upid: `UPID:${pid}`, id: "100", pid, endtime: 1 }));
  await step("a task opens its log", [tasks], () => click(grid, "qmconfig 100"));
  await step("no guess among tasks", [[tasks[0], tasks[0]]], () => click(grid, "qmconfig 100"));
  const ofMemory = { ...plan, settings: [memory], forRoot: [], notes: [] };
  await step("a user may undo a part", [{ "/vms/100": { "VM.Config.Memory": 0 } }, ofMemory], async () => {
    await grid.select(0);
    grid.press("undo");
  });
  const remedy = "'jpmxcfs undo kqzmtwbr --cascade' undoes both, or 'qm migrate 100 n' on node3 moves it; 'qm a;b' no";
  const refusal = { status: 409, message: `change kqzmtwbr cannot be undone: ${HTML} in change bcdfghjk; ${remedy}` };
  await step("a refusal has commands to copy", [{ status: 500, message: "unknown" }, refusal], async () => {
    await grid.select(0);
    grid.press("undo");
  });
  const ofOthers = { "/access/groups-x": { "User.Modify": 1 }, "/access/groups/ops": { "Sys.Audit": 1 } };
  const searched = [page(5, edit), {}, page(0, granted), {}, ofOthers]; // the selection is checked after each page
  await step("its name of a change leads to the row", searched, () => click(dialogs.at(-1), "bcdfghjk"));
  const items = { name: "vms", label: "Guest", before: "101", after: "102", byItems: true };
  const enabled = { name: "enabled", label: "Enabled", before: "0", shownBefore: "No" };
  const objects = [
    { title: "Permission /", kind: "permission", action: "removed", settings: [{ label: "Role R", before: "x" }] },
    { title: "Permission /vms", kind: "permission", action: "created", settings: [{ label: "Role R", after: "x" }] },
    { title: `Pool ${HTML}`, kind: "pool", action: "changed", settings: [items] },
    { title: "Job a", kind: "job", action: "changed", settings: [{ ...enabled, shownAfter: "default (Yes)" }] },
    { title: "Job of an older node", kind: "job", action: "changed", settings: [enabled] },
    { title: "Job b", kind: "job", action: "removed", settings: [enabled] },
    { title: "Job c", kind: "job", action: "created", settings: [{ label: "Comment", after: HTML }] },
  ];
  const ofGroup = { "/access/groups/ops": { "User.Modify": 1 } };
  await step("a preview says the direction", [ofGroup, { ...whole, objects }], async () => {
    await grid.select(1);
    grid.press("undo");
  });
  await step("the reason for the shell", [{ ...whole, steps: [], reason: HTML }], () => grid.press("undo"));
  await step("marked rows", [page(0)], () => grid.type("marked", true));
  await step("all rows again", [page(0)], () => grid.type("marked", false));
  await step("destroyed guests", [page(0)], () => grid.type("kind", "destroyed"));
  await step("closing the filters clears them", [page(0), page(0)], () => {
    grid.type("user", "bob");
    grid.press("filter");
  });
  await step("a list with older rows", [page(7, hidden)], () => grid.press("reload"));
  await step("they are loaded once, also during a refresh", [page(7, hidden), page(0, left)], () => {
    tick();
    grid.el.dom.dispatchEvent(new Event("scroll"));
    grid.el.dom.dispatchEvent(new Event("scroll"));
  });
  await step("an edit of a guest that was destroyed later", [], async () => {
    await grid.select(1);
    grid.press("undo");
  });
  const warning = `the history on node2 is not up to date: ${HTML}`;
  const warned = { ...page(7, hidden), warning, notes: [warning] };
  await step("the node stops recording", [warned], () => grid.press("reload"));
  await step("the warning stays with the older rows of another node", [page(0)], () => grid.press("older"));
  const logState = () => {
    const list = grid.rows.length ? `rows: ${grid.rows.length}` : `no rows, "${grid.emptyText ?? ""}"`;
    const banner = grid.down("#trouble").hidden ? "no banner" : "a banner";
    log(`${banner}; ${list}; Undo is ${grid.down("#undo").disabled ? "disabled" : "enabled"}`);
  };
  const state = async (title, answered, act) => {
    await step(title, answered, act);
    logState();
  };
  await state("no undo is offered meanwhile", [], () => grid.select(0));
  await state("it records again", [{ ...page(0, hidden), warning: "" }], tick);
  const stopped = Array(2).fill({ status: 503, message: "jpmxcfs on node2 is stopped" });
  await state("its daemon stops", stopped, tick);
  await state("the banner is the same after Reload", stopped, () => grid.press("reload"));
  await state("a list is empty only if a node says so", [page(0)], tick);
  const refused = { status: 409, message: "there is no guest 100" };
  await state("an error gets the name of its node", [refused, refused], tick);

  // The node begins to hang just after an answer.
  const hang = async () => {
    tick();
    await pass(10000 - tickMillis);
    log("10 s have passed");
    logState();
    await pass(30000);
  };
  const ofOne = async (title) => {
    await step(title, [page(0, hidden)], tick);
    await grid.select(0);
  };
  await ofOne("a row is selected");
  const absent = { status: 503, message: "jpmxcfs on node1 is stopped" };
  await state("the only node with a history hangs", [SILENCE, absent, SILENCE], hang);
  await state("it is only slow", [SILENCE, absent, page(0, hidden)], tick);
  choice.continuing = "node2";
  const untilGap = { ...page(2 ** 52 + 9, hidden), source: "node1" };
  await state("the browser's node has the newest changes, too", [SILENCE, untilGap], tick);
  await ofOne("the node answers again");
  choice.answer = SILENCE;
  await state("the browser's node hangs", [], hang);
  choice.answer = { status: 501, message: "not implemented" };
  await ofOne("a node with an older package does not say which node answers");
  choice.answer = { status: 500, message: "Unable to load access control list" };
  await state("Proxmox does not know the user's privileges", [], tick);
  log(`images: ${document.images.length}`);
})();
