package org.jpmxcfs.transport.rrd;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * The data sources of a file of the archive. Newer versions of Proxmox VE only add columns at the
 * end, so a sample with fewer columns is filled up with unknown values, and one with more is cut.
 */
public enum RrdSchema {
    NODE(
            "pve-node-9.0",
            2,
            "loadavg maxcpu cpu iowait memtotal memused swaptotal swapused roottotal rootused"
                    + " netin+ netout+ memavailable arcsize pressurecpusome pressureiosome"
                    + " pressureiofull pressurememorysome pressurememoryfull"),
    GUEST(
            "pve-vm-9.0",
            4,
            "maxcpu cpu maxmem mem maxdisk disk netin+ netout+ diskread+ diskwrite+ memhost"
                    + " pressurecpusome pressurecpufull pressureiosome pressureiofull"
                    + " pressurememorysome pressurememoryfull"),
    STORAGE("pve-storage-9.0", 0, "total used"),
    NODE_8("pve2-node", NODE, 12),
    GUEST_8("pve2-vm", GUEST, 10),
    STORAGE_8("pve2-storage", STORAGE, 2);

    public static final int STEP_SECONDS = 60;

    private static final String UNKNOWN = "U";
    private static final String COUNTER_MARK = "+";
    private static final Pattern TIME = Pattern.compile("[0-9]{1,12}");

    /** Only the characters of numbers: the value becomes part of a command to rrdcached. */
    private static final Pattern VALUE = Pattern.compile("U|[0-9+.eE-]*");

    private final String directory;
    private final int liveColumns;
    private final List<String> sources;
    private final List<String> archives; // STEPS:ROWS

    /**
     * @param liveColumns how many columns in front are shown but not archived
     * @param sources names of the data sources; a counter, which only grows, ends in a plus sign
     */
    RrdSchema(String directory, int liveColumns, String sources) {
        this.directory = directory;
        this.liveColumns = liveColumns;
        this.sources = List.of(sources.split(" "));
        this.archives = List.of("1:1440", "30:1440", "360:1440", "10080:570");
    }

    /** A schema of Proxmox VE 8, which has the first data sources of its successor. */
    RrdSchema(String directory, RrdSchema successor, int sourceCount) {
        this.directory = directory;
        this.liveColumns = successor.liveColumns;
        this.sources = successor.sources.subList(0, sourceCount);
        this.archives = List.of("1:70", "30:70", "180:70", "720:70", "10080:70");
    }

    /** The schema in which Proxmox VE 8 expects the same samples. */
    RrdSchema ofRelease8() {
        return switch (this) {
            case NODE, NODE_8 -> NODE_8;
            case GUEST, GUEST_8 -> GUEST_8;
            case STORAGE, STORAGE_8 -> STORAGE_8;
        };
    }

    String directory() {
        return directory;
    }

    /** The data sources and archives of a new file, as {@code rrdtool create} takes them. */
    public List<String> definition() {
        List<String> definition = new ArrayList<>();
        for (String source : sources) {
            boolean counter = source.endsWith(COUNTER_MARK);
            String name = counter ? source.substring(0, source.length() - 1) : source;
            definition.add("DS:" + name + (counter ? ":DERIVE" : ":GAUGE") + ":120:0:U");
        }
        for (String kind : List.of("AVERAGE", "MAX")) {
            archives.forEach(rows -> definition.add("RRA:" + kind + ":0.5:" + rows));
        }
        return definition;
    }

    /**
     * The archived part of a sample: its time and one value for each data source, as {@code rrdtool
     * update} takes it.
     *
     * @return empty when the sample has no time, or a column that is no number
     */
    Optional<String> archived(String sample) {
        String[] columns = sample.split(":", -1);
        if (columns.length <= liveColumns || !TIME.matcher(columns[liveColumns]).matches()) {
            return Optional.empty();
        }
        StringBuilder archived = new StringBuilder(columns[liveColumns]);
        for (int i = 0; i < sources.size(); i++) {
            int at = liveColumns + 1 + i;
            String value = at < columns.length && !columns[at].isEmpty() ? columns[at] : UNKNOWN;
            if (!VALUE.matcher(value).matches()) {
                return Optional.empty();
            }
            archived.append(':').append(value);
        }
        return Optional.of(archived.toString());
    }
}
