package org.jpmxcfs.fuse.cluster.ordering;

import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.jpmxcfs.log.Journal;
import org.jpmxcfs.log.JournalException;
import org.jpmxcfs.log.model.Entry;

/** Records the writes to a journal, and lets a test limit or hold them. */
public final class WatchedJournal {
    public final Journal journal;
    public final List<List<Entry>> writes = new CopyOnWriteArrayList<>();
    public volatile long lastIndexMax = Long.MAX_VALUE; // a write beyond it finds the disk full
    public volatile boolean isReadOnly; // as after a start on a disk that cannot be written
    public volatile int batchCountMax = Integer.MAX_VALUE;
    public volatile Runnable afterWrite = () -> {};
    private final Journal real;

    public WatchedJournal(Journal real) {
        this.real = real;
        this.journal =
                (Journal)
                        Proxy.newProxyInstance(
                                getClass().getClassLoader(),
                                new Class<?>[] {Journal.class},
                                (_, method, arguments) -> call(method, arguments));
    }

    public List<Integer> writeCounts() {
        return writes.stream().map(List::size).toList();
    }

    private Object call(Method method, Object[] arguments) throws Throwable {
        try {
            return switch (method.getName()) {
                case "append" -> write(List.of(arguments[0]));
                case "appendBatch" -> write((List<?>) arguments[0]);
                case "requireWritable" -> requireWritable();
                default -> method.invoke(real, arguments);
            };
        } catch (InvocationTargetException e) {
            throw e.getCause();
        }
    }

    private Object requireWritable() throws JournalException {
        if (isReadOnly) {
            throw new JournalException(JournalException.Reason.UNAVAILABLE, "test: read-only");
        }
        return null;
    }

    private int write(List<?> offered) throws JournalException {
        requireWritable();
        int count = Math.min(offered.size(), batchCountMax);
        boolean fits = real.lastIndex() + count <= lastIndexMax;
        List<Entry> entries =
                offered.stream().limit(fits ? count : 1).map(Entry.class::cast).toList();
        if (real.lastIndex() >= lastIndexMax) {
            throw new JournalException(JournalException.Reason.FULL, "test: full");
        }
        for (Entry entry : entries) {
            real.append(entry);
        }
        writes.add(entries);
        afterWrite.run();
        return entries.size();
    }
}
