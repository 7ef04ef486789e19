package org.jpmxcfs.fuse.backup;

import com.fasterxml.jackson.annotation.JsonInclude;
import com.fasterxml.jackson.annotation.JsonValue;
import com.fasterxml.jackson.annotation.Nulls;
import java.io.IOException;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.util.Plural;
import org.jpmxcfs.log.util.UserException;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedMember;
import tools.jackson.databind.introspect.JacksonAnnotationIntrospector;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.node.ObjectNode;

/**
 * The first file of an archive: where it is from, and what follows.
 *
 * @param time as in ISO 8601
 * @param node name of the node in its cluster; mostly that of the host
 * @param cluster null for a single node
 * @param address by which other machines know the node; null for none
 * @param files all files that follow, in this order
 * @param directories those of the machine that hold them; older archives have none
 * @param origin the id of the {@link BackupOrigin}; null in older archives
 */
public record Manifest(
        int format,
        String program,
        String time,
        String host,
        String node,
        Kind kind,
        String cluster,
        List<String> otherNodes,
        String address,
        TreeFacts tree,
        List<String> packages,
        List<StoredFile> files,
        List<StoredDirectory> directories,
        String origin) {
    public static final String NAME = "manifest.json";

    public static final String DATABASE = "config.db";

    /** Directory of the files that make the node a member of a cluster of this program. */
    static final String MEMBER = "member/";

    /** Directory of the machine's files, below which they have their own paths. */
    static final String SYSTEM = "root/";

    /** The journal with the history, if that was wanted. */
    static final String JOURNAL = "journal/";

    /** The state that the journal begins with. */
    static final String BASE = "base.db";

    /** The limits of that history, under a name that earlier versions accept. */
    static final String LIMITS = JOURNAL + ".history-limits";

    static final int FORMAT = 2;
    static final int BYTES_MAX = 64 << 20;

    private static final Pattern SUM = Pattern.compile("[0-9a-f]{64}");
    private static final JsonMapper JSON =
            JsonDefaults.builder()
                    .disable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
                    .enable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
                    .annotationIntrospector(new RequiredPrimitives())
                    .changeDefaultNullHandling(nulls -> nulls.withContentNulls(Nulls.FAIL))
                    .changeDefaultPropertyInclusion(unused ->
                            JsonInclude.Value.construct(
                                    JsonInclude.Include.ALWAYS, JsonInclude.Include.ALWAYS))
                    .build();

    /**
     * A missing number is damage: as 0, it would restore a file for root or without permissions.
     */
    private static final class RequiredPrimitives extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        @Override
        public Boolean hasRequiredMarker(MapperConfig<?> config, AnnotatedMember member) {
            return member.getRawType().isPrimitive();
        }
    }

    /** How a node orders the changes of its tree. */
    public enum Kind {
        SINGLE,
        COROSYNC,
        /** In a cluster of this program's own. */
        MEMBER;

        @JsonValue
        public String word() {
            return name().toLowerCase(Locale.ROOT);
        }
    }

    public record TreeFacts(long version, int files, int guests) {
        /** For people: {@code 4 files and 1 guest}. */
        public String inWords() {
            return Plural.of(files, "file") + " and " + Plural.of(guests, "guest");
        }
    }

    /**
     * A file of the archive.
     *
     * @param name its path in the archive, with {@code /} between names
     * @param sha256 in hexadecimal
     * @param mode as in chmod(2)
     */
    public record StoredFile(
            String name, Part part, long bytes, String sha256, int mode, int owner, int group) {
        /** Its absolute path on the machine; empty if it is not one of the machine's own files. */
        public Optional<String> systemPath() {
            return name.startsWith(SYSTEM)
                    ? Optional.of(name.substring(SYSTEM.length() - 1))
                    : Optional.empty();
        }

        private boolean isValid() {
            return name != null
                    && part != null
                    && bytes >= 0
                    && sha256 != null
                    && SUM.matcher(sha256).matches()
                    && Path.of(name).normalize().toString().equals(name) // no way out by ..
                    && (name.equals(DATABASE)
                            || name.equals(BASE)
                            || name.startsWith(JOURNAL)
                            || name.startsWith(MEMBER)
                            || name.startsWith(SYSTEM));
        }
    }

    /** A directory of the machine, which is restored only if it is missing. */
    public record StoredDirectory(String path, int mode, int owner, int group) {}

    /** Makes a manifest; one of an older version names no directories. */
    public Manifest {
        directories = directories == null ? List.of() : directories;
    }

    byte[] toBytes() {
        return JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(this);
    }

    public ObjectNode toJson() {
        return JSON.valueToTree(this);
    }

    /** Reads the file; an {@link IOException} other than a {@link UserException} means damage. */
    static Manifest read(String origin, byte[] bytes) throws IOException {
        JsonNode json = StatusJson.parse(bytes);
        int format = json.path("format").asInt(0);
        if (format > FORMAT) {
            throw new UserException(
                    "%s: it is a backup by a newer version (format %d, written by jpmxcfs %s): use that version"
                            .formatted(origin, format, json.path("program").asString("unknown")));
        }
        String damaged = "its " + NAME + " is damaged";
        try {
            Manifest manifest = JSON.treeToValue(json, Manifest.class);
            if (format < 1 || !manifest.isValid()) {
                throw new IOException(damaged);
            }
            return manifest;
        } catch (JacksonException e) {
            throw new IOException(damaged, e);
        } catch (InvalidPathException e) {
            throw new IOException("a name in it is no path here: " + e.getReason(), e);
        }
    }

    private boolean isValid() {
        Set<String> names = new HashSet<>();
        return node != null
                && host != null
                && kind != null
                && tree != null
                && otherNodes != null
                && packages != null
                && files != null
                && (kind == Kind.SINGLE || cluster != null)
                && files.stream().allMatch(file -> file.isValid() && names.add(file.name()))
                && names.contains(DATABASE);
    }
}
