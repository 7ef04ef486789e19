package org.jpmxcfs.materializer.tree;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jpmxcfs.log.util.FailureText;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Notifies several listeners. One that throws is removed, because the change is already applied and
 * must reach the other listeners. {@link #firstFailure} then reports it.
 */
public final class TreeListeners {
    private static final Logger LOG = LoggerFactory.getLogger(TreeListeners.class);

    private final List<TreeListener> all = new CopyOnWriteArrayList<>();
    private final AtomicReference<String> firstFailure = new AtomicReference<>();

    TreeListeners() {}

    public void add(TreeListener listener) {
        all.add(listener);
    }

    public void remove(TreeListener listener) {
        all.remove(listener);
    }

    public void forEach(Consumer<TreeListener> notification) {
        for (TreeListener listener : all) {
            try {
                notification.accept(listener);
            } catch (RuntimeException e) {
                all.remove(listener);
                String name = listener.getClass().getName();
                firstFailure.compareAndSet(null, name + ": " + FailureText.of(e));
                LOG.error("{} failed, and hears of no change any more", listener, e);
            }
        }
    }

    /** The class of the first listener that was removed for a failure, and the reason. */
    public Optional<String> firstFailure() {
        return Optional.ofNullable(firstFailure.get());
    }
}
