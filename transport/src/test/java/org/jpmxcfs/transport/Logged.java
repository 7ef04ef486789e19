package org.jpmxcfs.transport;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.slf4j.LoggerFactory;

/** Collects what a class logs, on any thread, until it is closed. */
public final class Logged implements AutoCloseable {
    private final Logger logger;
    private final ListAppender<ILoggingEvent> events = new ListAppender<>();

    private final Level formerLevel;

    private Logged(Logger logger) {
        this.logger = logger;
        formerLevel = logger.getLevel();
        events.list = new CopyOnWriteArrayList<>();
        events.start();
        logger.addAppender(events);
    }

    public static Logged by(Class<?> source) {
        return new Logged((Logger) LoggerFactory.getLogger(source));
    }

    /** The same with the level INFO, which tests otherwise suppress. */
    public static Logged withInfoBy(Class<?> source) {
        Logged logged = by(source);
        logged.logger.setLevel(Level.INFO);
        return logged;
    }

    /** The messages of all levels, oldest first. */
    public List<String> messages() {
        return events.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    }

    public List<String> warnings() {
        return events.list.stream()
                .filter(event -> event.getLevel() == Level.WARN)
                .map(ILoggingEvent::getFormattedMessage)
                .toList();
    }

    @Override
    public void close() {
        logger.detachAppender(events);
        logger.setLevel(formerLevel);
    }
}
