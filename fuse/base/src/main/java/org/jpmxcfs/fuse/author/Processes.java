package org.jpmxcfs.fuse.author;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.machine.ProcessArguments;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Mutation;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.transport.Authors;

/**
 * The processes of this machine as authors of changes. A process that sends requests is looked up
 * once; after that, each request only checks whether its id still stands for it.
 */
public final class Processes implements Authors, AutoCloseable {
    /** The name of the program in the list of processes. */
    private static final String PROGRAM = "jpmxcfs";

    /** The name of a daemon that was started in the place of the original. */
    private static final String ORIGINAL = "pmxcfs";

    /** Set by the launcher if it was called by another name than {@link #PROGRAM}. */
    private static final String NAME_PROPERTY = "jpmxcfs.name";

    private static final Path PROCESSES = Path.of("/proc");
    private static final int KNOWN_MAX = 256;

    /**
     * How far above a process its task or worker is searched: the task, a shell, and the program.
     */
    private static final int TASK_DEPTH_MAX = 4;

    private static final int PARENT_FIELD = 1; // in /proc/PID/stat, counted from behind the name
    private static final int SESSION_FIELD = 3;
    private static final int START_FIELD = 19;

    private final ConcurrentMap<Integer, KnownProcess> known = new ConcurrentHashMap<>();
    private volatile WorkerListener workers = (by, mutation, path, afterIndex) -> {};

    /** Receives the calls of {@link #workerChanged}. */
    @FunctionalInterface
    public interface WorkerListener {
        void changed(Author by, Mutation mutation, String path, long afterIndex);
    }

    /** This process, as the author of its own changes. */
    public static Author self() {
        try (KnownProcess self = lookUp((int) ProcessHandle.current().pid())) {
            return self.author;
        } catch (IOException e) {
            return Author.UNKNOWN; // without /proc
        }
    }

    /**
     * Names this process after the command that started it, for {@code ps}, {@code killall} and the
     * history. Without that, every Java program is called "java".
     */
    public static void nameSelf() {
        try {
            Files.writeString(
                    Path.of("/proc/self/comm"), System.getProperty(NAME_PROPERTY, PROGRAM));
        } catch (IOException withoutProc) {
            // It keeps the name of its Java.
        }
    }

    /** Whether a process has a name of this program. */
    public static boolean isOfThisProgram(long pid) {
        String name = nameOf(pid);
        return name.equals(PROGRAM) || name.equals(ORIGINAL);
    }

    /** Whether a process sees the same mounts as this one, and not those of a container. */
    public static boolean sharesMounts(long pid) {
        try {
            Path own = Files.readSymbolicLink(Path.of("/proc/self/ns/mnt"));
            return own.equals(Files.readSymbolicLink(Path.of("/proc/" + pid + "/ns/mnt")));
        } catch (IOException goneOrNotOurs) {
            return false;
        }
    }

    /** The system's name of a process; empty if it has ended. */
    public static String nameOf(long pid) {
        try {
            Path name = Path.of("/proc", Long.toString(pid), "comm");
            String line = new String(Files.readAllBytes(name), StandardCharsets.UTF_8);
            return line.substring(0, line.lastIndexOf('\n'));
        } catch (IOException gone) {
            return "";
        }
    }

    @Override
    public Author of(int uid, int pid, Supplier<String> path) {
        KnownProcess process = known(pid);
        if (process == null) {
            return Author.UNKNOWN;
        }
        Author author = process.author;
        if (!author.isKnown()) {
            return author;
        }
        Author asUser =
                author.uid() == uid
                        ? author
                        : new Author(
                                uid,
                                author.loginUid(),
                                author.pid(),
                                author.program(),
                                author.apiUser(),
                                author.apiRequest());
        ServedRequest request = process.request;
        return request == null ? asUser : request.authorOf(asUser, path);
    }

    /** Sets what looks for the users of the changes by workers of Proxmox's API. */
    public void passWorkersTo(WorkerListener listener) {
        workers = listener;
    }

    @Override
    public void workerChanged(Author by, Mutation mutation, String path, long afterIndex) {
        workers.changed(by, mutation, path, afterIndex);
    }

    @Override
    public void versionsRead(int pid) {
        KnownProcess process = known.get(pid);
        ServedRequest request = process == null ? null : process.request;
        if (request != null) {
            request.versionsRead();
        }
    }

    @Override
    public void announced(int pid, String user, String text) {
        KnownProcess process = known(pid);
        if (process != null && process.author.apiUser().isEmpty()) { // a task has its user already
            if (process.request == null) {
                process.request = new ServedRequest();
            }
            process.request.announced(user, text);
        }
    }

    @Override
    public void locked(int pid, String path) {
        KnownProcess process = known(pid);
        if (process != null && process.request != null) {
            process.request.locked(path);
        }
    }

    @Override
    public void unlocked(int pid, String path) {
        KnownProcess process = known(pid);
        if (process != null && process.request != null) {
            process.request.unlocked(path);
        }
    }

    /** A process with its own user; unknown if it cannot be seen or has ended. */
    public Author of(int pid, String path) {
        KnownProcess process = known(pid);
        return process == null ? Author.UNKNOWN : of(process.author.uid(), pid, () -> path);
    }

    /** The process behind an id; null if it cannot be seen or has ended. */
    private KnownProcess known(int pid) {
        if (pid <= 0) {
            return null; // the kernel's id for a process that this one cannot see
        }
        KnownProcess process = known.get(pid);
        if (process == null || !process.isStill()) {
            try {
                process = lookUp(pid);
            } catch (IOException gone) {
                return null; // killed while it waited for the answer
            }
            if (known.size() >= KNOWN_MAX) {
                forgetMost();
            }
            close(known.put(pid, process));
        }
        return process;
    }

    /** Keeps only those that serve a request, because nothing else names its user. */
    private void forgetMost() {
        for (Map.Entry<Integer, KnownProcess> entry : known.entrySet()) {
            KnownProcess process = entry.getValue();
            if ((process.request == null || !process.isStill())
                    && known.remove(entry.getKey(), process)) {
                process.close();
            }
        }
    }

    /** Closes the files of the known processes. A later request looks its process up again. */
    @Override
    public void close() {
        known.keySet().forEach(pid -> close(known.remove(pid)));
    }

    private static void close(KnownProcess process) {
        if (process != null) {
            process.close();
        }
    }

    /**
     * Looks up a process. Only data that the kernel itself keeps is read, except for the title of a
     * task: the command line is in the memory of the process, which may be waiting for this mount.
     *
     * @param thread id of the process, or of one of its threads
     * @throws IOException if it has ended
     */
    private static KnownProcess lookUp(int thread) throws IOException {
        Path status = PROCESSES.resolve(Integer.toString(thread)).resolve("status");
        String text = Files.readString(status, StandardCharsets.ISO_8859_1);
        int pid = Integer.parseInt(field(text, "Tgid"));
        int uid = Integer.parseUnsignedInt(field(text, "Uid").split("\t")[1]); // the effective one
        boolean isOfKernel = field(text, "PPid").equals("2"); // the parent of all kernel threads
        // One id for each namespace that it can be seen from, down to its own.
        boolean isInContainer = field(text, "NSpid").indexOf('\t') >= 0;
        return new KnownProcess(uid, pid, !isOfKernel && !isInContainer);
    }

    /**
     * A process as the author of changes for Proxmox's API. If it is a task, or a task has started
     * it, it works for the task's user. If a worker waits for it, it counts as that worker, whose
     * user the access log names.
     */
    private static Author forApi(Author process) throws IOException {
        int pid = process.pid();
        String session = "";
        boolean isBelowTask = false;
        for (int depth = 0; depth < TASK_DEPTH_MAX && pid > 1; depth++) {
            Path directory = PROCESSES.resolve(Integer.toString(pid));
            String stat = Files.readString(directory.resolve("stat"), StandardCharsets.ISO_8859_1);
            int nameEnd = stat.lastIndexOf(')');
            String name = stat.substring(stat.indexOf('(') + 1, nameEnd);
            String[] fields = stat.substring(nameEnd + 2).split(" ", START_FIELD + 2);
            int parent = Integer.parseInt(fields[PARENT_FIELD]);
            session = depth == 0 ? fields[SESSION_FIELD] : session;
            if (name.startsWith(WorkerTask.TITLE)) {
                Optional<WorkerTask> task =
                        WorkerTask.of(
                                ProcessArguments.of(pid).get(0),
                                pid,
                                Long.parseLong(fields[START_FIELD]));
                if (task.isPresent()) {
                    Author starter = renamed(process, process.pid(), Names.ofText(nameOf(parent)));
                    return (starter.isHa() ? starter : process)
                            .workingFor(task.get().user, task.get().request);
                }
                isBelowTask = true; // a copy of the task, which has its title
            } else if (name.startsWith(Author.API_WORKER)) {
                // A task has a session of its own, and outlives its request.
                boolean isOfRequest = !isBelowTask && session.equals(fields[SESSION_FIELD]);
                return isOfRequest ? renamed(process, pid, name) : process;
            }
            pid = parent;
        }
        return process;
    }

    private static Author renamed(Author process, int pid, String program) {
        return new Author(process.uid(), process.loginUid(), pid, program);
    }

    private static String field(String status, String name) {
        int at = status.indexOf("\n" + name + ":\t");
        int from = at + name.length() + 3;
        return at < 0 ? "" : status.substring(from, status.indexOf('\n', from));
    }

    /**
     * A process that sent a request. Its name is read from a file of {@code /proc} that stays open.
     * The file belongs to the process and not to its id, so one read shows whether the id still
     * stands for the same process and program.
     */
    private static final class KnownProcess implements AutoCloseable {
        private static final int NAME_BYTES_MAX = 16; // with its line feed

        /** No process can start another program within this time: 50 µs. */
        private static final long SAME_PROGRAM_NANOS = 50_000;

        private final Author author;
        private final FileChannel nameFile;
        private final ByteBuffer name = ByteBuffer.allocateDirect(NAME_BYTES_MAX);
        private final ByteBuffer nameNow = ByteBuffer.allocateDirect(NAME_BYTES_MAX);
        private long checkedNanos = System.nanoTime(); // guarded by this
        private volatile ServedRequest request; // null until its calls reveal one

        KnownProcess(int uid, int pid, boolean isNamed) throws IOException {
            Path directory = PROCESSES.resolve(Integer.toString(pid));
            nameFile = FileChannel.open(directory.resolve("comm"));
            nameFile.read(name, 0);
            name.flip();
            author = isNamed ? author(uid, pid, directory) : Author.UNKNOWN;
        }

        private Author author(int uid, int pid, Path directory) throws IOException {
            byte[] program = new byte[Math.max(0, name.remaining() - 1)];
            name.get(0, program);
            Path login = directory.resolve("loginuid"); // missing in a kernel without auditing
            int loginUid =
                    Files.exists(login)
                            ? Integer.parseUnsignedInt(Files.readString(login).strip())
                            : Author.NO_LOGIN;
            Author author = new Author(uid, loginUid, pid, Names.ofBytes(program));
            boolean canBeTask =
                    loginUid == Author.NO_LOGIN || author.program().startsWith(WorkerTask.TITLE);
            return canBeTask ? forApi(author) : author;
        }

        /** Whether its id still belongs to this process, and it runs the same program. */
        synchronized boolean isStill() {
            long now = System.nanoTime();
            if (now - checkedNanos < SAME_PROGRAM_NANOS) {
                return true;
            }
            try {
                nameFile.read(nameNow.clear(), 0);
                checkedNanos = now;
                return nameNow.flip().equals(name);
            } catch (IOException gone) {
                return false;
            }
        }

        @Override
        public void close() {
            try {
                nameFile.close();
            } catch (IOException e) {
                // It was open for reading: nothing can be lost.
            }
        }
    }

    /**
     * A task of Proxmox's API, which runs in a process of its own. The title of the process names
     * it: {@code task UPID:NODE:PID:START:TIME:TYPE:ID:USER:}, with three hexadecimal numbers.
     *
     * @param user user or token of the API, such as {@code alice@pve}
     * @param request type and id of the task, such as {@code qmstart 100}
     */
    private record WorkerTask(String user, String request) {
        /** The beginning of the title, as much as the kernel keeps of it as the program's name. */
        static final String TITLE = "task UPID:";

        /**
         * The task that a title names; empty if it is that of another process.
         *
         * @param title the process's command line, without what follows its first NUL
         * @param pid the process
         * @param startTicks when it started, as the kernel counts
         */
        static Optional<WorkerTask> of(String title, int pid, long startTicks) {
            String text = title.strip();
            return Upid.atStartOf(text.substring(text.indexOf(' ') + 1))
                    .filter(upid -> text.equals("task " + upid.text()))
                    .filter(upid -> upid.pid() == pid && upid.startTicks() == startTicks)
                    .map(upid -> new WorkerTask(upid.user(), upid.request()));
        }
    }
}
