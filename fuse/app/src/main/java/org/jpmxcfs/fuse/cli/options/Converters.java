package org.jpmxcfs.fuse.cli.options;

import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Stack;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.backup.Part;
import org.jpmxcfs.fuse.cluster.separation.Obstacle.Risk;
import org.jpmxcfs.fuse.data.Engine;
import org.jpmxcfs.fuse.data.History;
import org.jpmxcfs.fuse.history.change.ChangeMark;
import org.jpmxcfs.fuse.history.syslog.ActionKind;
import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.fuse.mount.Binding;
import org.jpmxcfs.fuse.mount.ops.ChmodPolicy;
import org.jpmxcfs.fuse.past.DurationText;
import org.jpmxcfs.fuse.past.Moment;
import org.jpmxcfs.log.chronicle.WriteMethod;
import org.jpmxcfs.transport.Durability;
import picocli.CommandLine;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.TypeConversionException;

/**
 * Parses the values of options. Each converter refuses all other text, and lists the valid forms.
 */
public final class Converters {
    private static final Pattern LISTEN_ADDRESS =
            Pattern.compile("(?:\\[([0-9A-Fa-f:.%a-z]+)]:|([^:\\[\\]]*):)?([0-9]{1,5})");

    private Converters() {}

    /** Lets a command line read the types that options have in common. */
    public static CommandLine register(CommandLine line) {
        registerConstants(line, Binding.class);
        registerConstants(line, ChangeMark.class);
        registerConstants(line, ChmodPolicy.class);
        registerConstants(line, Durability.class);
        registerConstants(line, Part.class);
        registerConstants(line, Risk.class);
        registerConstants(line, WriteMethod.class);
        return line.registerConverter(Engine.class, word -> engine(word, Engine.values()))
                .registerConverter(Path.class, Converters::path)
                .registerConverter(Moment.class, Converters::moment)
                .registerConverter(History.class, Converters::history)
                .registerConverter(InetSocketAddress.class, Converters::listenAddress)
                .registerConverter(Duration.class, Converters::validity);
    }

    private static <E extends Enum<E>> void registerConstants(CommandLine line, Class<E> type) {
        line.registerConverter(type, word -> constant(word, type.getEnumConstants()));
    }

    /**
     * Expands the tilde that a shell leaves in {@code --data-dir=~/data}. A directory named "~"
     * would invite {@code rm -r ~}, but one that exists may hold data.
     */
    private static Path path(String word) {
        Path path = Path.of(word);
        return path.startsWith("~") && !Files.exists(Path.of("~"))
                ? Path.of(DaemonUser.home() + word.substring(1))
                : path;
    }

    /** Stored settings, such as those in a backup, may call the Raft engine "netty". */
    private static Engine engine(String word, Engine[] engines) {
        return word.equals("netty") ? Engine.NETTY : constant(word, engines);
    }

    /** The word that stands for the constant of an enum: in lower case, and with hyphens. */
    public static String word(Object constant) {
        return constant instanceof Engine engine
                ? engine.word()
                : constant.toString().toLowerCase(Locale.ROOT).replace('_', '-');
    }

    private static <E> E constant(String word, E[] constants) {
        List<String> words = Stream.of(constants).map(Converters::word).toList();
        if (!words.contains(word)) {
            throw new TypeConversionException(
                    "give one of '%s', not '%s'".formatted(String.join("', '", words), word));
        }
        return constants[words.indexOf(word)];
    }

    /** The engines of a cluster: reads them, and lists them for the completion. */
    public static final class ToClusterEngine implements ITypeConverter<Engine>, Iterable<String> {
        private static final Engine[] ENGINES = {Engine.COROSYNC, Engine.NETTY};

        @Override
        public Engine convert(String word) {
            return engine(word, ENGINES);
        }

        @Override
        public Iterator<String> iterator() {
            return Stream.of(ENGINES).map(Converters::word).iterator();
        }
    }

    public static final class ToSyncWindow implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String word) {
            return time(word, Duration.ofMinutes(1), "1ms to 1m, such as 20ms, 5s or 30s");
        }
    }

    public static final class ToFlushDelay implements ITypeConverter<Duration> {
        @Override
        public Duration convert(String word) {
            return time(word, Duration.ofHours(1), "1ms to 1h, such as 200ms, 30s or 5m");
        }
    }

    private static Duration validity(String word) {
        return time(word, Duration.ofDays(30), "1s to 30d, such as 30m, 1h or 7d");
    }

    private static Duration time(String word, Duration max, String range) {
        return duration(word)
                .filter(length -> !length.isZero() && length.compareTo(max) <= 0)
                .orElseThrow(() ->
                        new TypeConversionException(
                                "give a time from " + range + ", not '" + word + "'"));
    }

    private static Optional<Duration> duration(String word) {
        try {
            return DurationText.parse(word).map(DurationText::length);
        } catch (IllegalArgumentException ambiguous) {
            throw new TypeConversionException(ambiguous.getMessage());
        }
    }

    /**
     * Reads an age, a size, or both: {@code 30d}, {@code 512MiB}, {@code 12h,1GiB}. One that is
     * missing stays as the data directory has it.
     */
    public static History history(String words) {
        History limits = History.DEFAULT;
        try {
            for (String word : words.split(",", -1)) {
                Optional<DurationText> length = DurationText.parse(word);
                if (length.isPresent()) {
                    limits = limits.withAge(length.get().length());
                } else {
                    limits = limits.withBytes(bytes(word));
                }
            }
            return limits;
        } catch (IllegalArgumentException malformedOrTooSmall) {
            throw new TypeConversionException(
                    "give an age, a size or both, such as 30d, 12h or 30d,1GiB (units min h d w months years MiB GiB, at least 1min and 1MiB), not '%s'"
                            .formatted(words));
        }
    }

    private static long bytes(String word) {
        if (!word.matches("\\d{1,6}[MG]iB")) {
            throw new IllegalArgumentException(word);
        }
        long count = Long.parseLong(word.substring(0, word.length() - 3));
        return count << (word.endsWith("MiB") ? 20 : 30);
    }

    private static Moment moment(String text) {
        try {
            return Moment.parse(text, InstantSource.system(), ZoneId.systemDefault());
        } catch (IllegalArgumentException neither) {
            throw new TypeConversionException(neither.getMessage());
        }
    }

    /**
     * Reads {@code ADDRESS:PORT}, {@code [IPV6-ADDRESS]:PORT} or only {@code PORT}, which means the
     * loopback address.
     */
    static InetSocketAddress listenAddress(String word) {
        Matcher form = LISTEN_ADDRESS.matcher(word);
        int port = form.matches() ? Integer.parseInt(form.group(3)) : 0;
        if (port < 1 || port > 65_535) {
            throw new TypeConversionException(
                    "give ADDRESS:PORT, such as 127.0.0.1:5412, not '" + word + "'");
        }
        String host = form.group(1) != null ? form.group(1) : form.group(2);
        InetSocketAddress address =
                new InetSocketAddress(host == null || host.isEmpty() ? "127.0.0.1" : host, port);
        if (address.isUnresolved()) {
            throw new TypeConversionException(
                    "'" + host + "' is no address and no known name; give ADDRESS:PORT");
        }
        return address;
    }

    /** Reads a time of day, such as {@code 6:30}. */
    public static final class ToTimeOfDay implements ITypeConverter<LocalTime> {
        private static final Pattern FORM = Pattern.compile("([01]?\\d|2[0-3]):([0-5]\\d)");

        @Override
        public LocalTime convert(String word) {
            Matcher form = FORM.matcher(word);
            if (!form.matches()) {
                throw new TypeConversionException(
                        "give a time of day, such as 06:00, not '%s'".formatted(word));
            }
            return LocalTime.of(Integer.parseInt(form.group(1)), Integer.parseInt(form.group(2)));
        }
    }

    /** The socket of a log server, and what it gets besides changes. */
    public record LogTarget(Path socket, List<ActionKind> actions) {}

    /** Reads {@code syslog}, followed by kinds of actions with commas, and by {@code :SOCKET}. */
    public static final class ToLogTarget implements ITypeConverter<LogTarget> {
        private static final Pattern FORM = Pattern.compile("syslog(?:,([^:]*))?(?::(/.{1,106}))?");

        @Override
        public LogTarget convert(String word) {
            Matcher form = FORM.matcher(word);
            if (!form.matches()) {
                throw new TypeConversionException(
                        "give 'syslog' or 'syslog:SOCKET' with an absolute path of up to 107 bytes, such as syslog:/run/audit.sock, not '%s'"
                                .formatted(word));
            }
            List<ActionKind> actions =
                    Stream.ofNullable(form.group(1))
                            .flatMap(kinds -> Stream.of(kinds.split(",", -1)))
                            .map(kind -> constant(kind, ActionKind.values()))
                            .toList();
            return new LogTarget(
                    Path.of(form.group(2) == null ? "/dev/log" : form.group(2)), actions);
        }
    }

    /**
     * Accepts the value of an option only after an equals sign, because the next word is the mount
     * point. Without one, the option has its fallback value.
     */
    public static final class AttachedValue implements IParameterPreprocessor {
        @Override
        public boolean preprocess(
                Stack<String> words,
                CommandSpec command,
                ArgSpec option,
                Map<String, Object> found) {
            if (!"=".equals(found.get("separator"))) {
                words.push(((OptionSpec) option).fallbackValue());
            }
            return false; // it goes on as with any value
        }
    }
}
