package org.jpmxcfs.fuse.machine.logging;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.LoggerContext;
import ch.qos.logback.classic.PatternLayout;
import ch.qos.logback.classic.spi.Configurator;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.classic.spi.IThrowableProxy;
import ch.qos.logback.classic.spi.ThrowableProxyUtil;
import ch.qos.logback.classic.util.LevelToSyslogSeverity;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.AppenderBase;
import ch.qos.logback.core.ConsoleAppender;
import ch.qos.logback.core.LayoutBase;
import ch.qos.logback.core.encoder.LayoutWrappingEncoder;
import ch.qos.logback.core.spi.ContextAwareBase;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.machine.libc.Libc;
import org.slf4j.LoggerFactory;

/**
 * Configures logging. Code starts faster than a configuration file. Logback finds this class as a
 * service and calls it before the first message, which makes commands log warnings to standard
 * error.
 */
public final class LogSetup extends ContextAwareBase implements Configurator {
    // Loggers of this project; libraries keep their own, quieter level.
    private static final String OWN_LOGGERS = "org.jpmxcfs";

    private static final String STDERR_PATTERN = "%d{HH:mm:ss.SSS} %-5level %logger{0}: %msg%n";
    // The system log adds the time, the name and the process id itself.
    private static final String SYSLOG_PATTERN = "%logger{0}: %msg%n%nopex";

    @Override
    public ExecutionStatus configure(LoggerContext context) {
        logTo(context, standardError(context));
        context.getLogger(OWN_LOGGERS).setLevel(Level.WARN);
        return ExecutionStatus.DO_NOT_INVOKE_NEXT_IF_ANY;
    }

    public static boolean isDebug() {
        return ownLoggers().isDebugEnabled();
    }

    /** Turns debug messages on or off, also while the process runs. Any thread. */
    public static void setDebug(boolean debug) {
        ownLoggers().setLevel(debug ? Level.DEBUG : Level.INFO);
    }

    private static Logger ownLoggers() {
        return (Logger) LoggerFactory.getLogger(OWN_LOGGERS);
    }

    /** Whether {@link #useSystemLog} was called. */
    public static boolean usesSystemLog() {
        Logger root = (Logger) LoggerFactory.getLogger(Logger.ROOT_LOGGER_NAME);
        return root.iteratorForAppenders().next() instanceof SyslogAppender;
    }

    /** Redirects the log of a daemon in the background to the system log. */
    public static void useSystemLog() {
        LoggerContext context = (LoggerContext) LoggerFactory.getILoggerFactory();
        SyslogAppender appender = new SyslogAppender(layout(context, SYSLOG_PATTERN));
        appender.setContext(context);
        appender.start();
        logTo(context, appender);
    }

    private static Appender<ILoggingEvent> standardError(LoggerContext context) {
        LayoutWrappingEncoder<ILoggingEvent> encoder = new LayoutWrappingEncoder<>();
        encoder.setContext(context);
        encoder.setLayout(
                JournalStream.isStandardError()
                        ? new PriorityLayout(layout(context, SYSLOG_PATTERN))
                        : layout(context, STDERR_PATTERN));
        encoder.start();
        ConsoleAppender<ILoggingEvent> appender = new ConsoleAppender<>();
        appender.setContext(context);
        appender.setTarget("System.err");
        appender.setEncoder(encoder);
        appender.start();
        return appender;
    }

    private static PatternLayout layout(LoggerContext context, String pattern) {
        PatternLayout layout = new PatternLayout();
        layout.setContext(context);
        layout.setPattern(pattern);
        layout.start();
        return layout;
    }

    private static void logTo(LoggerContext context, Appender<ILoggingEvent> appender) {
        Logger root = context.getLogger(Logger.ROOT_LOGGER_NAME);
        root.detachAndStopAllAppenders();
        root.setLevel(Level.WARN);
        root.addAppender(appender);
        // It warns about normal conditions, such as a read-only queue without its table.
        context.getLogger("net.openhft").setLevel(Level.ERROR);
    }

    /** Lines for systemd's journal: each has its priority, also those of a stack trace. */
    static final class PriorityLayout extends LayoutBase<ILoggingEvent> {
        private final PatternLayout message;

        PriorityLayout(PatternLayout message) {
            this.message = message;
        }

        @Override
        public String doLayout(ILoggingEvent event) {
            int severity = LevelToSyslogSeverity.convert(event);
            return lines(message, event)
                    .map(line -> JournalStream.prefixed(severity, line) + System.lineSeparator())
                    .collect(Collectors.joining());
        }
    }

    /**
     * Writes to the system log by syslog(3), which reaches systemd's journal and any syslog daemon
     * through /dev/log. That is a datagram socket, which Java cannot open.
     */
    private static final class SyslogAppender extends AppenderBase<ILoggingEvent> {
        private final PatternLayout layout;
        private boolean isOpen; // guarded by this, as is each append

        SyslogAppender(PatternLayout layout) {
            this.layout = layout;
        }

        @Override
        protected void append(ILoggingEvent event) {
            if (!isOpen) { // late, as the binding of libc costs a quiet process several MiB
                Libc.openSyslog("jpmxcfs", Libc.FACILITY_DAEMON);
                isOpen = true;
            }
            int severity = LevelToSyslogSeverity.convert(event);
            lines(layout, event).forEach(line -> Libc.syslog(severity, line));
        }
    }

    /** A record for each line: a stack trace in one would be cut, or joined by escapes. */
    private static Stream<String> lines(PatternLayout layout, ILoggingEvent event) {
        IThrowableProxy thrown = event.getThrowableProxy();
        String trace = thrown == null ? "" : ThrowableProxyUtil.asString(thrown);
        return Stream.concat(layout.doLayout(event).lines(), trace.replace("\t", "    ").lines());
    }
}
