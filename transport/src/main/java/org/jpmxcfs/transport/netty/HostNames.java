package org.jpmxcfs.transport.netty;

import io.netty.util.NetUtil;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.jpmxcfs.log.DurableFiles;
import org.jpmxcfs.log.util.DaemonThreads;
import org.jpmxcfs.transport.RareWarnings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Resolves the host names of members, and remembers the address of each name across restarts.
 *
 * <p>The name server may be a guest of this cluster, so nothing waits for it once a name is known.
 * Each use of a name starts a lookup in the background, unless one is already running. The answer
 * may be wrong, for example if it comes from a fallback server with a wildcard record. An answer
 * that differs from the remembered address is therefore only a <i>candidate</i>. It is tried as
 * well, and replaces the remembered address only after a connection has worked with it. Trying a
 * wrong address is harmless, since the certificate proves who answers there.
 *
 * <p>Any thread may call this class. Lookups and writes of the file run on its own threads.
 */
final class HostNames implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(HostNames.class);

    /**
     * There are several threads, so that a hanging lookup does not delay a name from /etc/hosts.
     */
    private static final int THREADS = 8;

    private static final int WAITING_MAX = 1024;

    /** A name service. */
    @FunctionalInterface
    interface Lookup {
        InetAddress addressOf(String name) throws UnknownHostException;
    }

    final ExecutorService threads = DaemonThreads.pool("links-names", THREADS, WAITING_MAX);
    volatile Lookup service = InetAddress::getByName;

    private final RareWarnings log = new RareWarnings(LOG, System::nanoTime);
    private final Runnable onChange;
    private final Map<String, InetAddress> known = new ConcurrentHashMap<>();
    private final Map<String, InetAddress> candidates = new ConcurrentHashMap<>();

    /** The newest lookup of each name, which may still be running. */
    private final Map<String, CompletableFuture<InetAddress>> lookups = new ConcurrentHashMap<>();

    private Optional<Path> file = Optional.empty(); // guarded by this

    /** Calls {@code onChange} on any thread when a name has got a new address or candidate. */
    HostNames(Runnable onChange) {
        this.onChange = onChange;
    }

    static boolean isName(String host) {
        return NetUtil.createByteArrayFromIpAddressString(host) == null;
    }

    /**
     * The address of a host. The future is already complete, unless the host is a name whose
     * address is not known yet.
     */
    CompletableFuture<InetAddress> resolve(String host) {
        if (!isName(host)) {
            try {
                return CompletableFuture.completedFuture(InetAddress.getByName(host));
            } catch (UnknownHostException e) {
                return CompletableFuture.failedFuture(e);
            }
        }
        CompletableFuture<InetAddress> lookup =
                lookups.compute(
                        host, (name, last) -> last == null || last.isDone() ? start(name) : last);
        InetAddress last = known.get(host);
        return last == null ? lookup : CompletableFuture.completedFuture(last);
    }

    /** As {@link #resolve}, but without waiting; empty while the address is unknown. */
    Optional<InetAddress> resolveNow(String host) {
        return Optional.ofNullable(resolve(host).exceptionally(_ -> null).getNow(null));
    }

    /** The newest answer for a host, if it differs from the remembered address. */
    Optional<InetAddress> candidate(String host) {
        return Optional.ofNullable(candidates.get(host));
    }

    /**
     * Reports that a connection to a host has worked at this address. If the address is the host's
     * candidate, it becomes the remembered address.
     */
    void confirm(String host, InetAddress address) {
        if (candidates.remove(host, address)) {
            known.put(host, address);
            onChange.run();
            try {
                threads.execute(this::save);
            } catch (RejectedExecutionException e) {
                LOG.debug("the new address of {} is not saved", host, e);
            }
        }
    }

    private CompletableFuture<InetAddress> start(String name) {
        CompletableFuture<InetAddress> result = new CompletableFuture<>();
        try {
            threads.execute(() -> lookUp(name, result));
        } catch (RejectedExecutionException e) {
            result.completeExceptionally(
                    new IOException("too many host name lookups are pending", e));
        }
        return result;
    }

    private void lookUp(String name, CompletableFuture<InetAddress> result) {
        try {
            InetAddress address = service.addressOf(name);
            InetAddress remembered = known.putIfAbsent(name, address);
            if (remembered != null) {
                updateCandidate(name, remembered, address);
            }
            result.complete(address);
            if (remembered == null) {
                onChange.run();
                save();
            }
        } catch (UnknownHostException e) {
            String why = "cannot resolve the host name " + name;
            InetAddress last = known.get(name);
            log.warn(
                    name,
                    last == null
                            ? why + "; add it to /etc/hosts"
                            : why + "; using its last address, " + last.getHostAddress());
            result.completeExceptionally(new IOException(why, e));
        }
    }

    private void updateCandidate(String name, InetAddress remembered, InetAddress answer) {
        if (answer.equals(remembered)) {
            candidates.remove(name);
        } else if (!answer.equals(candidates.put(name, answer))) {
            log.warn(
                    name,
                    "the host name %s now resolves to %s; keeping %s until the new address has worked"
                            .formatted(name, answer.getHostAddress(), remembered.getHostAddress()));
            onChange.run();
        }
    }

    /**
     * Reads the addresses of an earlier start from a file like /etc/hosts, and updates it. {@code
     * jpmxcfs-quorumtool.pl} reads the file, too.
     */
    synchronized void keepIn(Path hosts) {
        file = Optional.of(hosts);
        try {
            for (String line : Files.readAllLines(hosts, StandardCharsets.ISO_8859_1)) {
                String[] fields = line.split(" ", -1);
                if (fields.length == 2 && !isName(fields[0])) {
                    known.putIfAbsent(fields[1], InetAddress.getByName(fields[0]));
                }
            }
        } catch (NoSuchFileException _) {
            LOG.debug("no host name was resolved before this start");
        } catch (IOException e) {
            LOG.warn("cannot read the last addresses of host names in {}: {}", hosts, e.toString());
        }
    }

    private synchronized void save() {
        if (file.isEmpty() || threads.isShutdown()) {
            return;
        }
        StringBuilder text = new StringBuilder();
        new TreeMap<>(known)
                .forEach((name, address) ->
                        text.append(address.getHostAddress() + " " + name + "\n"));
        try {
            DurableFiles.replace(file.get(), text.toString().getBytes(StandardCharsets.ISO_8859_1));
        } catch (IOException e) {
            LOG.warn("cannot save the addresses of host names in {}: {}", file.get(), e.toString());
        }
    }

    /** Waits for a write of the file, but not for lookups. */
    @Override
    public synchronized void close() {
        threads.shutdownNow();
    }
}
