package org.jpmxcfs.fuse.proxmox.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.Reference;
import org.jpmxcfs.fuse.proxmox.SectionFile;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.materializer.views.GuestPath;

/** Finds guests that no backup job covers. */
final class BackupCheck {
    private static final String JOBS = "jobs.cfg";
    private static final String CRON = "vzdump.cron";
    private static final int LISTED_MAX = 10;

    /** A job of older versions. Proxmox disables one with a {@code #} before the command. */
    private static final Pattern CRON_JOB =
            Pattern.compile("[^#]*\\svzdump(" + Reference.CRON_GUEST + "*+)(\\s.*|)");

    private static final Pattern CRON_OPTION =
            Pattern.compile("\\s--?(\\w+)(?:[ =]([^-\\s]\\S*))?");

    private BackupCheck() {}

    static List<ConfigFault> of(ConfigFiles files) {
        Set<String> unsaved = new TreeSet<>();
        files.guests().keySet().forEach(guest -> unsaved.add(Long.toString(guest.id())));
        Map<String, String> pools = new HashMap<>(); // their guests, by name
        files.userLines("pool").forEach(it -> pools.put(it.get(0), it.size() > 2 ? it.get(2) : ""));
        for (Map<String, String> job : jobs(files)) {
            Set<String> chosen = new HashSet<>(SectionFile.items(job.getOrDefault("vmid", "")));
            chosen.addAll(SectionFile.items(pools.getOrDefault(job.get("pool"), "")));
            List<String> excluded = SectionFile.items(job.getOrDefault("exclude", ""));
            // A list of exclusions implies all other guests.
            boolean isOfAll = !job.getOrDefault("all", excluded.isEmpty() ? "0" : "1").equals("0");
            for (GuestPath guest : files.guests().keySet()) {
                String id = Long.toString(guest.id());
                if ((isOfAll || chosen.contains(id))
                        && !excluded.contains(id)
                        && job.getOrDefault("node", guest.node()).equals(guest.node())) {
                    unsaved.remove(id);
                }
            }
        }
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
                        ConfigFiles.oneOf(JOBS, CRON, ConfigFiles.USERS)
                                .or(path -> GuestPath.parse(path) != null)));
    }

    /** The properties of the enabled jobs. */
    private static List<Map<String, String>> jobs(ConfigFiles files) {
        List<Map<String, String>> jobs = new ArrayList<>();
        files.sections(JOBS).stream()
                .filter(job -> job.type().equals("vzdump") && !job.has("enabled", "0"))
                .forEach(job -> jobs.add(job.properties()));
        for (String line : files.text(CRON).lines().toList()) {
            Matcher job = CRON_JOB.matcher(line);
            if (job.matches()) {
                Map<String, String> options = new HashMap<>(Map.of("vmid", job.group(1)));
                CRON_OPTION
                        .matcher(job.group(2))
                        .results()
                        .forEach(
                                it ->
                                        options.put(
                                                it.group(1),
                                                it.group(2) == null ? "1" : it.group(2)));
                jobs.add(options);
            }
        }
        return jobs;
    }
}
