package org.jpmxcfs.fuse.http.api;

import java.time.InstantSource;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.http.WebRequest;
import org.jpmxcfs.fuse.http.access.WebUser;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.model.Location;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.materializer.history.PathChange;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An authorized request. Its parameters are validated when they are read.
 *
 * @param treePath turns a typed path into the path in the tree
 */
record ApiRequest(WebRequest web, WebUser caller, UnaryOperator<String> treePath) {
    static final int PATH_LENGTH_MAX = 4_096;
    static final String WITH_PRIVATE = "withPrivate";

    private static final Logger LOG = LoggerFactory.getLogger(ApiRequest.class);
    private static final int MOMENT_LENGTH_MAX = 100;
    private static final int PAGE_DEFAULT = 100;
    private static final int PAGE_MAX = 1_000;
    private static final Pattern DOTS = Pattern.compile("(^|/)\\.\\.?(/|$)");
    private static final String DIGITS = "\\d{1,18}";

    /** The requested path, which this user may see; by default the root. */
    String path() throws Problem {
        return path(text("path", PATH_LENGTH_MAX).orElse(""));
    }

    /** Validates a path that is not a parameter. */
    String path(String given) throws Problem {
        String path = Names.ofText(treePath.apply(given));
        boolean isPath = Location.isNormal(path) && !DOTS.matcher(path).find();
        if (given.length() > PATH_LENGTH_MAX || !isPath) {
            throw Problem.of(
                    400,
                    "path: write names with a slash between them, from the root, such as"
                            + " nodes/node1/qemu-server/100.conf");
        }
        Optional<String> ambiguity = Printable.whyAmbiguous(given);
        if (ambiguity.isPresent()) {
            throw Problem.of(400, ambiguity.get());
        }
        requireVisible(path);
        return path;
    }

    void requireVisible(String path) throws Problem {
        if (!maySee(path)) {
            throw Problem.of(
                    403,
                    Printable.path(path)
                            + ": a read-only token may not see keys and what is below priv/; log in"
                            + " with 'jpmxcfs web'");
        }
    }

    boolean maySee(String path) {
        return !caller.isReadOnly() || !TreePaths.isSecret(path);
    }

    boolean maySee(PathChange change) {
        return maySee(change.path()) && (change.target() == null || maySee(change.target()));
    }

    /** Whether the parameter {@code withPrivate} asks for secrets. */
    boolean asksForSecrets(boolean byDefault) throws Problem {
        if (text(WITH_PRIVATE, MOMENT_LENGTH_MAX).isEmpty()) {
            return byDefault && !caller.isReadOnly();
        }
        boolean isAsked = flag(WITH_PRIVATE);
        if (isAsked && caller.isReadOnly()) {
            throw Problem.of(
                    403, "a read-only token may not see secrets; leave out " + WITH_PRIVATE);
        }
        return isAsked;
    }

    /** Notes in the log that this user reads the secrets at or below a path. */
    void logReading(String path) {
        LOG.info("{} reads {} in the web UI", caller.name(), Printable.path(path));
    }

    Optional<Moment> moment(String name) throws Problem {
        Optional<String> text = text(name, MOMENT_LENGTH_MAX);
        return text.isEmpty() ? Optional.empty() : Optional.of(moment(name, text.get()));
    }

    static Moment moment(String name, String text) throws Problem {
        try {
            return Moment.parse(text, InstantSource.system(), ZoneId.systemDefault());
        } catch (IllegalArgumentException neither) {
            throw Problem.of(400, name + ": " + neither.getMessage());
        }
    }

    int limit() throws Problem {
        long limit = number("limit").orElse(PAGE_DEFAULT);
        if (limit < 1 || limit > PAGE_MAX) {
            throw Problem.of(400, "limit: give a number from 1 to " + PAGE_MAX);
        }
        return (int) limit;
    }

    /** A number that is not negative, if given. */
    OptionalLong number(String name) throws Problem {
        Optional<String> text = text(name, MOMENT_LENGTH_MAX);
        if (text.isEmpty()) {
            return OptionalLong.empty();
        }
        if (!text.get().matches(DIGITS)) {
            throw Problem.of(400, name + ": give a number");
        }
        return OptionalLong.of(Long.parseLong(text.get()));
    }

    /** Whether a parameter is true; it is false if it is not given. */
    boolean flag(String name) throws Problem {
        String text = text(name, MOMENT_LENGTH_MAX).orElse("false");
        if (!text.equals("true") && !text.equals("false")) {
            throw Problem.of(400, name + ": give true or false");
        }
        return text.equals("true");
    }

    Optional<String> text(String name, int lengthMax) throws Problem {
        List<String> values = web.parameters().getOrDefault(name, List.of());
        if (values.size() > 1) {
            throw Problem.of(400, name + ": give it once");
        }
        if (values.isEmpty() || values.get(0).isEmpty()) {
            return Optional.empty();
        }
        if (values.get(0).length() > lengthMax) {
            throw Problem.of(400, name + ": at most " + lengthMax + " characters");
        }
        return Optional.of(values.get(0));
    }
}
