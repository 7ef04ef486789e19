// A user's visit to the tab. TabScriptIT compares the log with visit.txt.
/* global PVE, answers, dialogs, log */
(async function () {
  const HTML = "<img alt=x>";
  const settled = () => new Promise((resolve) => setTimeout(resolve, 4000)); // of the browser's virtual time
  const answer = (...all) => answers.push(...all.map((data) => (data?.message ? data : { data })));
  const page = (older, ...changes) => ({ source: "node2", older, changes });
  const settings = [{ name: "description", before: HTML, after: "a & b" }, { name: "cores", after: "2" }];
  const row = { number: 7, time: 0, user: HTML, node: "n", object: `vm 100 ${HTML}`, action: "changed", settings };
  const undoable = { ...row, guest: 100 };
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
    await settled();
  };
  let grid;

  await step("menus; the last panel makes the script fail", [], () => {
    for (const selected of [{ type: "lxc" }, { id: "root" }, { type: "node" }, { type: "storage" }, undefined]) {
      log(panel(selected).ids.join(" "));
    }
  });
  await step("open, while the daemon is busy at first", [{ status: 429, message: "busy" }, page(7, undoable)], () => {
    grid = panel({ type: "qemu", vmid: 100 }).open("jpmxcfs-history");
  });
  const creation = { ...row, settings: [], action: "created" };
  await step("older changes", [page(5), page(0, creation)], () => grid.press("older"));
  await step("the end", [], () => {
    grid.press("older");
    grid.select(1);
    grid.press("undo");
  });
  await step("preview", [plan], () => {
    grid.select(0);
    grid.press("undo");
  });
  const task = ["UPID:node1:1", { status: "running" }, { status: "stopped", exitstatus: "OK" }];
  const pending = [{ key: "cores", pending: 2 }, { key: "memory", pending: 1 }];
  await step("undo", [...task, { digest: "d2" }, null, pending, page(0)], dialogs[0].buttons[0].handler);
  await step("refused undo", [{ status: 403, message: HTML }, [], page(0)], dialogs[0].buttons[0].handler);
  await step("filter, without a daemon", [{ status: 503, message: HTML }], () => grid.type("user", "bob"));
  await step("without the package on the other node", [{ status: 501, message: "no" }], () => grid.press("reload"));
  await step("datacenter", [page(0, creation)], () => {
    grid = panel({ id: "root" }).open("jpmxcfs-history");
  });
  await step("findings", [{ findings: [{ place: HTML, text: HTML }] }], () => grid.press("findings"));
  log(`images: ${document.images.length}`);
})();
