package org.jpmxcfs.fuse.cli.commands.node;

import com.fasterxml.jackson.annotation.JsonInclude;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeHistory;
import org.jpmxcfs.fuse.cli.options.PlanOptions;
import org.jpmxcfs.fuse.cli.options.RenumberOption;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.cli.text.ProgressLine;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionPlan;
import org.jpmxcfs.fuse.cluster.adoption.AdoptionPlan.AdoptedGuest;
import org.jpmxcfs.fuse.cluster.adoption.FormerGuest;
import org.jpmxcfs.fuse.cluster.adoption.FormerTree;
import org.jpmxcfs.fuse.data.NodeRecord;
import org.jpmxcfs.fuse.data.NodeRecord.Adoption;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.fuse.past.TimeText;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
        name = "adopt",
        description = {
            "Import the guests that this node had before it joined its cluster, for"
                    + " example by 'pvecm add'. It first shows what will change, and asks.",
            "They are found in the history, or in the dump that 'pvecm add' makes. Storages, pools,"
                    + " backup jobs and firewall rules that they need come along; nothing else of the"
                    + " cluster changes.",
            "An interrupted adoption can be run again."
        },
        footer = {
            "  jpmxcfs node adopt --dry-run",
            "  jpmxcfs node adopt --renumber=100:103,101:104",
            "  jpmxcfs node adopt --from=/var/lib/pve-cluster/backup/config-1766300000.sql.gz"
        })
final class NodeAdoptCommand extends PrintingCommand {
    @Option(
            names = "--from",
            paramLabel = "FILE",
            description = "Take the guests from this config.db, data directory, or dump (.sql.gz).")
    private Path from;

    @Option(
            names = "--at",
            paramLabel = "INDEX|TIME",
            description =
                    "Take them from the history after this entry, or at this time, "
                            + TimeText.EXAMPLES)
    private Moment at;

    @Mixin private RenumberOption renumber;

    @Option(
            names = "--skip",
            paramLabel = "ID",
            split = ",",
            description = "Leave these guests out.")
    private Set<Long> skipped = Set.of();

    @Option(
            names = "--forget",
            description = "Import none, and stop waiting for the guests of an earlier join.")
    private boolean isForgotten;

    @Mixin private TreeMountOption mountOption;
    @Mixin private PlanOptions options;

    @Override
    protected void run() throws IOException {
        if (from != null && at != null) {
            throw misuse("give either --from or --at");
        }
        LiveMount mount = mountOption.find();
        NodeRecord record = NodeRecord.of(mount.data());
        if (isForgotten) {
            if (!options.isDryRun()) {
                end(mount);
            }
            return;
        }
        Map<Long, Long> ids = renumber.ids();
        Set<Long> leftOut = new HashSet<>(skipped);
        boolean isOfJoin = from == null && at == null && record.hasPendingGuests();
        if (isOfJoin) {
            Adoption pending = record.adoption();
            from = mount.data().path().resolve(pending.from());
            ids = ids.isEmpty() ? pending.renumbering() : ids;
            for (long id : pending.skipped()) {
                if (!ids.containsKey(id)) {
                    leftOut.add(id);
                }
            }
        }
        String node = Names.ofText(mount.status().daemon().node());
        try (FormerTree former = former(mount, node)) {
            AdoptionPlan plan = AdoptionPlan.of(former.tree(), node, ids, leftOut, mount.files());
            if (plan.guests().isEmpty()) {
                throw new UserException(
                        "there is no guest of %s in %s; name another moment with --at, or another source with --from"
                                .formatted(Printable.name(node), former.place()));
            }
            show(plan, former);
            requireFreeIds(plan);
            if (options.isDryRun()) {
                return;
            }
            if (plan.edits().isEmpty()) {
                if (isOfJoin) {
                    end(mount);
                }
                return;
            }
            RenumberOption.requireStopped(
                    plan.guests().stream().map(AdoptedGuest::guest).toList(), options.root());
            options.confirm("These guests must not run on another machine.");
            plan.carryOut(edit -> {});
            if (isOfJoin) {
                end(mount);
            }
        }
        if (!options.json.isWanted()) {
            out.println("done");
        }
    }

    private static void end(LiveMount mount) throws IOException {
        NodeRecord.change(mount.data(), now -> now.withAdoption(null));
    }

    private FormerTree former(LiveMount mount, String node) throws IOException {
        try (ProgressLine progress = reading()) {
            if (from != null) {
                return FormerTree.in(from.toAbsolutePath().normalize());
            }
            return at != null
                    ? FormerTree.at(
                            NodeHistory.of(mount.data()).recording(),
                            NodeHistory.resolve(mount.data(), reading(), at),
                            progress)
                    : FormerTree.find(mount.data(), node, progress);
        }
    }

    private static void requireFreeIds(AdoptionPlan plan) throws UserException {
        if (!plan.taken().isEmpty()) {
            List<Long> ids = plan.taken().stream().map(taken -> taken.guest().id()).toList();
            throw new UserException(RenumberOption.refusal(ids, plan.offer()));
        }
        for (AdoptedGuest unclear : plan.unclear()) {
            throw new UserException(
                    "nothing was changed, as %s may be guest %d, or a copy of it with other disks: if it is the guest, add --skip=%2$d; if it is a copy, add --renumber=%2$d:%2$d"
                            .formatted(
                                    Printable.path(unclear.path().toString()),
                                    unclear.guest().formerPath().id()));
        }
    }

    /**
     * The plan, with {@code renumber} as the value of the option that gives taken ids free ones.
     */
    @JsonInclude
    private record Answer(
            String from,
            List<AdoptedFacts> guests,
            List<Change> changes,
            List<String> leftOut,
            List<String> warnings,
            String renumber) {}

    private record AdoptedFacts(
            long id, long formerId, String name, String state, String path, List<String> disks) {
        static AdoptedFacts of(AdoptedGuest adopted) {
            FormerGuest guest = adopted.guest();
            return new AdoptedFacts(
                    guest.id(),
                    guest.formerPath().id(),
                    ProxmoxText.decode(guest.config().name()),
                    adopted.state().name().toLowerCase(Locale.ROOT),
                    Names.toText(adopted.path().toString()),
                    guest.disks().stream().map(ProxmoxText::decode).toList());
        }
    }

    private record Change(String path, List<String> lines) {}

    private void show(AdoptionPlan plan, FormerTree former) {
        Facts.print(
                new Answer(
                        former.place(),
                        plan.guests().stream().map(AdoptedFacts::of).toList(),
                        plan.edits().stream()
                                .map(edit -> new Change(Names.toText(edit.path()), edit.lines()))
                                .toList(),
                        plan.leftOut(),
                        Stream.concat(former.warnings().stream(), plan.warnings().stream())
                                .toList(),
                        plan.taken().isEmpty() ? null : plan.offer()),
                options.json.isWanted(),
                out);
        if (!plan.leftOut().isEmpty() && !options.json.isWanted()) {
            out.println("what is left out stays in " + former.place());
        }
        out.flush();
    }
}
