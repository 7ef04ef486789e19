package org.jpmxcfs.fuse.files;

import java.io.IOException;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.LockTable;

/**
 * A lock of the whole cluster: a directory in {@code priv/lock}, as Proxmox's tools use it. It
 * expires if it is not renewed for 120 s, and another program can take it then.
 */
public final class ClusterLock {
    private static final long PAUSE_NANOS = Duration.ofMillis(500).toNanos();
    private static final int TRIES = 20; // 10 s; each try is a change that all nodes get
    private static final long RENEWAL_NANOS = Duration.ofSeconds(30).toNanos();

    private static final Pattern FIREWALL =
            Pattern.compile(
                    "(firewall/(cluster|(?<guest>\\d+))|nodes/(?<node>[\\w-]+)/host|sdn/firewall/(?<vnet>\\w+))\\.fw");
    private static final Pattern LOCKED_FILES =
            Pattern.compile(
                    "((ha|sdn|mapping|virtual-guest|priv(/acme)?)/)?[\\w-]+\\.(cfg|conf|cron)|sdn/([\\w-]+\\.json|\\.running-config)"
                            + "|virtual-guest/used-guest-ids");

    /** Each node that joins adds to these, and several may join at once. */
    private static final Set<String> SSH_FILES = Set.of("priv/authorized_keys", "priv/known_hosts");

    private final SharedFiles files;
    private final String subject;
    private final String path;
    private final LongConsumer pauseNanos;
    private final LongSupplier nanoClock;

    // Changed by the holder only.
    private volatile long inode; // identifies the lock that was taken
    private volatile long renewedNanos;

    @FunctionalInterface
    public interface Work<T> {
        /** The files renew the lock, and refuse an access once another program has it. */
        T run(SharedFiles files) throws IOException;
    }

    @FunctionalInterface
    private interface Check {
        void before(List<Object> arguments) throws IOException;
    }

    ClusterLock(
            SharedFiles files,
            String subject,
            String name,
            LongConsumer pauseNanos,
            LongSupplier nanoClock) {
        this.files = files;
        this.subject = subject;
        this.path = TreePaths.LOCKS + "/" + name;
        this.pauseNanos = pauseNanos;
        this.nanoClock = nanoClock;
    }

    /** A lock of this program, with a name that Proxmox does not use. */
    public static ClusterLock own(SharedFiles files, String subject, String name) {
        return new ClusterLock(files, subject, name, LockSupport::parkNanos, System::nanoTime);
    }

    /** The lock under which Proxmox's tools change the file at this path of the tree. */
    public static ClusterLock ofFile(SharedFiles files, String path, LongConsumer pauseNanos) {
        return new ClusterLock(files, path, nameFor(path), pauseNanos, System::nanoTime);
    }

    /**
     * Does some work under the locks that Proxmox's tools take to change these files. Most files
     * have none. Neither has a tree without {@code priv/lock}, where no such tool has ever run.
     */
    public static <T> T holdFor(SharedFiles files, List<String> paths, Work<T> work)
            throws IOException {
        SortedMap<String, String> pathsByLock = new TreeMap<>(); // one order for all writers
        for (String path : paths) {
            if (isUsedFor(path) && files.kind(TreePaths.LOCKS) == SharedFiles.Kind.DIRECTORY) {
                pathsByLock.put(nameFor(path), path);
            }
        }
        if (pathsByLock.isEmpty()) {
            return work.run(files);
        }
        Map<String, ClusterLock> held = new LinkedHashMap<>(); // by name, the oldest first
        try {
            for (Map.Entry<String, String> next : pathsByLock.entrySet()) {
                ClusterLock lock = ofFile(files, next.getValue(), LockSupport::parkNanos);
                lock.take();
                held.put(next.getKey(), lock);
                requireHeld(held, List.of());
            }
            return work.run(checked(files, arguments -> requireHeld(held, arguments)));
        } finally {
            held.values().forEach(ClusterLock::release);
        }
    }

    /**
     * An undo may hold thousands of locks. So an access checks only those of its own paths, and the
     * oldest one, which expires first. When that one is due, all are renewed.
     */
    private static void requireHeld(Map<String, ClusterLock> held, List<Object> arguments)
            throws IOException {
        ClusterLock oldest = held.values().iterator().next();
        if (oldest.isDue()) {
            for (ClusterLock lock : held.values()) {
                lock.renew();
            }
        }
        oldest.requireHeld();
        for (Object argument : arguments) {
            ClusterLock own = argument instanceof String path ? held.get(nameFor(path)) : null;
            if (own != null && !own.equals(oldest)) {
                own.requireHeld();
            }
        }
    }

    private static boolean isUsedFor(String path) {
        return LOCKED_FILES.matcher(path).matches()
                || FIREWALL.matcher(path).matches()
                || SSH_FILES.contains(path);
    }

    /** The name of the lock of a file. Several files may share one. */
    public static String nameFor(String path) {
        Matcher firewall = FIREWALL.matcher(path);
        if (firewall.matches()) {
            if (firewall.group("guest") != null) {
                return "firewall-vm-" + firewall.group("guest");
            } else if (firewall.group("node") != null) {
                return "firewall-host-" + firewall.group("node");
            }
            String vnet = firewall.group("vnet");
            return vnet == null ? "firewall-cluster" : "firewall-vnet-" + vnet;
        }
        if (path.startsWith("ha/") || (path.startsWith("sdn/") && !path.endsWith(".json"))) {
            return "domain-" + path.substring(0, path.indexOf('/'));
        }
        return "file-" + path.replaceAll("[./]", "_");
    }

    /** Does some work under the lock; fails when that is not free within 10 s, or was lost. */
    public <T> T hold(Work<T> work) throws IOException {
        take();
        try {
            return work.run(
                    checked(files, arguments -> requireHeld(Map.of(path, this), List.of())));
        } finally {
            release();
        }
    }

    private void take() throws IOException {
        for (int i = 0; !tryTake(); i++) {
            if (i == TRIES) {
                throw new UserException(
                        "%s is being changed by somebody else, who holds %s; try it again in two minutes"
                                .formatted(subject, path));
            }
            pauseNanos.accept(PAUSE_NANOS);
        }
    }

    /** Takes the lock if it is free, or was not renewed for 120 s. */
    public boolean tryTake() throws IOException {
        long beganNanos = nanoClock.getAsLong();
        if (files.kind(TreePaths.LOCKS) == SharedFiles.Kind.NOTHING) {
            files.makeDirectory(TreePaths.PRIVATE);
            files.makeDirectory(TreePaths.LOCKS);
        }
        if (!files.makeDirectory(path)) {
            files.setLockTime(path, 0);
            if (files.kind(path) != SharedFiles.Kind.NOTHING || !files.makeDirectory(path)) {
                return false;
            }
        }
        long taken = files.inode(path);
        if (nanoClock.getAsLong() - beganNanos >= LockTable.LIFETIME_NANOS) {
            return false; // it may have expired, and another node may hold it
        }
        inode = taken;
        renewedNanos = beganNanos;
        return true;
    }

    private boolean isDue() {
        return nanoClock.getAsLong() - renewedNanos > RENEWAL_NANOS;
    }

    /** The check comes last, and so covers the time up to the renewal. */
    private void renew() throws IOException {
        long beganNanos = nanoClock.getAsLong();
        files.setLockTime(path, Instant.now().getEpochSecond());
        renewedNanos = beganNanos;
        requireHeld();
    }

    private void requireHeld() throws IOException {
        if (files.inode(path) != inode) {
            throw new UserException(
                    "%s: this command was held up for so long that its lock %s expired; run it again"
                            .formatted(subject, path));
        }
    }

    /** Releases the lock, also during a change of leader, unless another program has it now. */
    public void release() {
        for (int i = 0; i < TRIES; i++) {
            try {
                if (files.inode(path) == inode) {
                    files.delete(path);
                }
                return;
            } catch (IOException notNow) {
                pauseNanos.accept(PAUSE_NANOS);
            }
        }
    }

    /** The files for as long as some locks are held: each access runs their check first. */
    private static SharedFiles checked(SharedFiles files, Check check) {
        return (SharedFiles)
                Proxy.newProxyInstance(
                        SharedFiles.class.getClassLoader(),
                        new Class<?>[] {SharedFiles.class},
                        (proxy, method, arguments) -> {
                            if (method.isDefault()) {
                                return InvocationHandler.invokeDefault(proxy, method, arguments);
                            }
                            check.before(arguments == null ? List.of() : Arrays.asList(arguments));
                            try {
                                return method.invoke(files, arguments);
                            } catch (InvocationTargetException e) {
                                throw e.getCause();
                            }
                        });
    }
}
