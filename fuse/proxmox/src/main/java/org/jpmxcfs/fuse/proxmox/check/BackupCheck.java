package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.jpmxcfs.fuse.proxmox.CronJob;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.fuse.proxmox.UserFile;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds guests that no backup job covers. */
final class BackupCheck {
    private static final String JOBS = "jobs.cfg";
    private static final int LISTED_MAX = 10;

    private BackupCheck() {}

    static List<ConfigFault> of(ConfigFiles files) {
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
                        JOBS,
                        text,
                        unsaved.toString(),
                        ConfigFiles.oneOf(JOBS, CronJob.PATH, UserFile.PATH)
                                .or(path -> GuestPath.parse(path) != null)));
    }

    /** The properties of the enabled jobs. */
    private static List<Map<String, String>> jobs(ConfigFiles files) {
        List<Map<String, String>> jobs = new ArrayList<>();
        files.sections(JOBS).stream()
                .filter(job -> job.type().equals("vzdump") && !job.has("enabled", "0"))
                .forEach(job -> jobs.add(job.properties()));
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
