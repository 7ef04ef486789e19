package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.proxmox.CronJob;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.SectionFile.Section;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds guests that no backup job covers, and jobs that cannot store their backups. */
final class BackupCheck {
    private static final String JOBS = "jobs.cfg";
    private static final int LISTED_MAX = 10;

    private BackupCheck() {}

    static List<ConfigFault> of(ConfigFiles files, GuestContext context) {
        return Stream.concat(withoutStorage(files, context).stream(), uncovered(files).stream())
                .toList();
    }

    private static List<ConfigFault> withoutStorage(ConfigFiles files, GuestContext context) {
        FaultList faults = new FaultList();
        for (Section job : enabledJobs(files)) {
            String id = job.property("storage").orElse("");
            GuestContext.Storage storage = context.storages().get(id);
            if (storage != null && !storage.isFor("backup")) {
                faults.add(JOBS, FindingCode.STORAGE_WITHOUT_BACKUPS, () -> faultOf(job, id));
            }
        }
        return faults.toList();
    }

    private static ConfigFault faultOf(Section job, String storage) {
        return new ConfigFault(
                FindingCode.STORAGE_WITHOUT_BACKUPS,
                FaultPlace.of(JOBS, ProxmoxText.printable(job.id())),
                "uses storage %s, whose content lacks backup, so it fails"
                        .formatted(ProxmoxText.printable(storage)),
                job.id() + " " + storage,
                ConfigFiles.oneOf(JOBS, ConfigFiles.STORAGES));
    }

    private static List<ConfigFault> uncovered(ConfigFiles files) {
        Map<String, String> nodes = new HashMap<>(); // of the guests that no job covers, by id
        files.guests().forEach(guest -> nodes.put(guest.id(), guest.path().node()));
        Map<String, List<String>> pools = new HashMap<>(); // their guests, by name
        files.users(UserFile.EntryType.POOL)
                .forEach(pool -> pools.put(pool.id(), pool.items("vms")));
        for (Map<String, String> job : jobs(files)) {
            Set<String> excluded = Set.copyOf(SectionFile.items(job.getOrDefault("exclude", "")));
            // A list of exclusions implies all other guests.
            boolean isOfAll = !job.getOrDefault("all", excluded.isEmpty() ? "0" : "1").equals("0");
            List<String> chosen = new ArrayList<>(isOfAll ? nodes.keySet() : List.of());
            chosen.addAll(SectionFile.items(job.getOrDefault("vmid", "")));
            chosen.addAll(pools.getOrDefault(job.get("pool"), List.of()));
            for (String id : chosen) {
                if (!excluded.contains(id)) {
                    nodes.remove(id, job.getOrDefault("node", nodes.get(id)));
                }
            }
        }
        Set<String> unsaved = new TreeSet<>(nodes.keySet());
        if (unsaved.isEmpty()) {
            return List.of();
        }
        String listed = String.join(", ", unsaved.stream().limit(LISTED_MAX).toList());
        String rest = unsaved.size() > LISTED_MAX ? " and more" : "";
        String text =
                "no backup job covers %s: %s%s"
                        .formatted(Plural.of(unsaved.size(), "guest"), listed, rest);
        return List.of(
                new ConfigFault(
                        FindingCode.NO_BACKUP,
                        FaultPlace.of(JOBS),
                        text,
                        unsaved.toString(),
                        ConfigFiles.oneOf(JOBS, CronJob.PATH, UserFile.PATH)
                                .or(path -> GuestPath.parse(path) != null)));
    }

    private static List<Section> enabledJobs(ConfigFiles files) {
        return files.sections(JOBS).stream()
                .filter(job -> job.type().equals("vzdump") && !job.has("enabled", "0"))
                .toList();
    }

    /** The properties of the enabled jobs, also of those that cron starts. */
    private static List<Map<String, String>> jobs(ConfigFiles files) {
        List<Map<String, String>> jobs = new ArrayList<>();
        enabledJobs(files).forEach(job -> jobs.add(job.properties()));
        for (String line : files.text(CronJob.PATH).split("\n", -1)) {
            Optional<CronJob> job = CronJob.in(line).filter(CronJob::isEnabled);
            if (job.isPresent()) {
                Map<String, String> options = new HashMap<>();
                job.get().options().forEach(option -> options.put(option.name(), option.value()));
                jobs.add(options);
            }
        }
        return jobs;
    }
}
