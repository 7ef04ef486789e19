package org.jpmxcfs.transport.ipc;

import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Supplier;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.MalformedException;
import org.jpmxcfs.log.model.Mutation.LogMessage;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.model.TreePaths;
import org.jpmxcfs.transport.Authors;
import org.jpmxcfs.transport.broadcast.StatusEntries;
import org.jpmxcfs.transport.broadcast.StatusRefusal;

/**
 * Answers the requests of local clients. Never waits for the cluster: a value or log line is queued
 * when its client is answered. One thread at a time gives it requests.
 */
public final class IpcService {
    // The numbers of requests that are named more than once.
    private static final int SET_STATUS = 4;
    private static final int LOG = 7;
    private static final int PROPERTY = 11;
    private static final int PROPERTIES = 13;
    private static final Set<Integer> TREE_READS = Set.of(1, 3, 6, PROPERTY, 12, PROPERTIES);
    private static final int PRIORITY_MAX = 7;
    private static final int LOG_COUNT_DEFAULT = 50;
    private static final int LOG_RESERVED_BYTES = 12;
    private static final long GUEST_MIN = 100;
    private static final String TOKENS = "priv/token.cfg";
    // Enough for a journal on a slow disk, and a bearable delay for the clients that are served
    // next.
    private static final long LOG_WAIT_MILLIS_MAX = 20;

    private final String node;
    private final ClusterView view;
    private final StatusEntries status;
    private final LogOutbox outbox;
    private final Authors authors;
    private final GuestProperties properties;
    private final LongAdder answered = new LongAdder();
    private final LongAdder refused = new LongAdder();

    public IpcService(
            String node,
            ClusterView view,
            StatusEntries status,
            LogOutbox outbox,
            Authors authors) {
        this.node = node;
        this.view = view;
        this.status = status;
        this.outbox = outbox;
        this.authors = authors;
        this.properties = new GuestProperties(view);
    }

    /**
     * The answer to one message. A client that may only read gets {@code EPERM} for a request that
     * changes something, even if it is malformed.
     */
    public IpcResponse answer(Client client, byte[] message) {
        int number = RequestReader.number(message);
        IpcResponse answer;
        if (client.isReadOnly() && (number == SET_STATUS || number == LOG)) {
            answer = IpcResponse.refused(IpcErrno.EPERM);
        } else {
            try {
                answer = answer(client, number, new RequestReader(message));
            } catch (MalformedException e) {
                answer = IpcResponse.refused(IpcErrno.EINVAL);
            }
        }
        (answer.errno() == null ? answered : refused).increment();
        return answer;
    }

    private IpcResponse answer(Client client, int number, RequestReader in)
            throws MalformedException {
        if (TREE_READS.contains(number)) {
            view.awaitCurrent();
        }
        return switch (number) {
            case 1 ->
                    text(
                            in,
                            () -> {
                                authors.versionsRead(client.pid());
                                return view.versionText();
                            });
            case 2 -> text(in, view::membersText);
            case 3 -> text(in, view::guestListText);
            case SET_STATUS ->
                    status.set(in.name(), in.bytes(in.remaining()))
                            .map(refusal -> IpcResponse.refused(errno(refusal)))
                            .orElse(IpcResponse.done());
            case 5 -> {
                String key = in.name();
                yield found(status.get(in.name(), key));
            }
            case 6 -> readConfig(client, TreePaths.normalized(in.rest()));
            case LOG -> log(client, in);
            case 8 -> readLog(in);
            // Clients take the final NUL as the sign that there is an answer, also for an empty
            // dump.
            case 10 -> text(in, () -> Names.toBytes(status.samplesText() + '\0'));
            case PROPERTY, PROPERTIES -> properties(number, in);
            case 12 -> verifyToken(in);
            default -> IpcResponse.refused(IpcErrno.ECHRNG);
        };
    }

    public long answeredCount() {
        return answered.sum();
    }

    public long refusedCount() {
        return refused.sum();
    }

    private static IpcResponse text(RequestReader in, Supplier<byte[]> text)
            throws MalformedException {
        RequestReader.require(in.remaining() == 0);
        return IpcResponse.of(text.get());
    }

    private static IpcResponse found(Optional<byte[]> data) {
        return data.map(IpcResponse::of).orElse(IpcResponse.refused(IpcErrno.ENOENT));
    }

    private IpcResponse readConfig(Client client, String path) {
        return client.isReadOnly() && TreePaths.isPrivate(path)
                ? IpcResponse.refused(IpcErrno.EPERM)
                : found(view.read(path));
    }

    private IpcResponse log(Client client, RequestReader in) throws MalformedException {
        int priority = in.u8();
        int userBytes = in.u8();
        int tagBytes = in.u8();
        RequestReader.require(priority <= PRIORITY_MAX);
        LogMessage message =
                new LogMessage(
                        priority,
                        client.pid(),
                        node,
                        LogText.name(in.terminated(userBytes)),
                        LogText.name(in.terminated(tagBytes)),
                        LogText.message(in.text()));
        Author by = authors.of(client.uid(), client.pid(), () -> null);
        authors.announced(client.pid(), message.user(), message.text());
        return outbox.offer(message, by, LOG_WAIT_MILLIS_MAX)
                ? IpcResponse.done()
                : IpcResponse.refused(IpcErrno.EAGAIN);
    }

    private IpcResponse readLog(RequestReader in) throws MalformedException {
        long count = in.u32();
        in.bytes(LOG_RESERVED_BYTES);
        int countMax = (int) Math.min(count == 0 ? LOG_COUNT_DEFAULT : count, Integer.MAX_VALUE);
        return IpcResponse.of(view.logText(countMax, in.rest()));
    }

    private IpcResponse verifyToken(RequestReader in) throws MalformedException {
        int size = in.remaining();
        String token = in.terminated(size);
        RequestReader.require(
                !token.isEmpty() && token.length() == size - 1 && token.indexOf('\n') < 0);
        byte[] asked = Names.toBytes(token);
        boolean isKnown = false;
        for (String line : view.read(TOKENS).map(Names::ofBytes).orElse("").split("\n")) {
            // Compared in constant time, so that timing does not leak a prefix of the secret.
            isKnown |= MessageDigest.isEqual(asked, Names.toBytes(line));
        }
        return isKnown ? IpcResponse.done() : IpcResponse.refused(IpcErrno.ENOENT);
    }

    /** Properties of a guest, or of all guests when its number is 0. */
    private IpcResponse properties(int request, RequestReader in) throws MalformedException {
        long guest = in.u32();
        RequestReader.require(guest == 0 || guest >= GUEST_MIN);
        List<String> names = request == PROPERTY ? List.of(in.rest()) : names(in);
        if (guest == 0) {
            return IpcResponse.of(properties.ofAll(names));
        }
        return view.hasGuest(guest)
                ? properties
                        .ofGuest(guest, names)
                        .map(IpcResponse::of)
                        .orElse(IpcResponse.refused(IpcErrno.EIO))
                : IpcResponse.refused(IpcErrno.ENOENT);
    }

    private static List<String> names(RequestReader in) throws MalformedException {
        List<String> names = new ArrayList<>();
        for (int left = in.u8(); left > 0; left--) {
            String name = in.next();
            RequestReader.require(
                    !name.isEmpty() && name.charAt(0) >= 'a' && name.charAt(0) <= 'z');
            names.add(name);
        }
        RequestReader.require(!names.isEmpty() && in.remaining() == 0);
        return names;
    }

    private static IpcErrno errno(StatusRefusal refusal) {
        return switch (refusal) {
            case TOO_LARGE -> IpcErrno.EFBIG;
            case TOO_MANY -> IpcErrno.ENOSPC;
            case INVALID -> IpcErrno.EINVAL;
        };
    }
}
