package org.jpmxcfs.fuse.cli.commands.node;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.backup.ArchiveReader;
import org.jpmxcfs.fuse.backup.ArchiveRotation;
import org.jpmxcfs.fuse.backup.ArchiveWriter;
import org.jpmxcfs.fuse.backup.BackupRecord;
import org.jpmxcfs.fuse.backup.Manifest;
import org.jpmxcfs.fuse.backup.NodeFiles;
import org.jpmxcfs.fuse.backup.PrivateDirectory;
import org.jpmxcfs.fuse.backup.StorageMounts;
import org.jpmxcfs.fuse.cli.commands.DbCommand;
import org.jpmxcfs.fuse.cli.options.ArchiveOption;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LiveMount;
import org.jpmxcfs.fuse.cli.options.NodeDirOption;
import org.jpmxcfs.fuse.cli.options.NodeNameOption;
import org.jpmxcfs.fuse.cli.options.OutputFile;
import org.jpmxcfs.fuse.cli.options.PassphraseOption;
import org.jpmxcfs.fuse.cli.options.RootOption;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.data.DataDirLock;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.machine.MountPoints;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.transport.pki.Pem;
import org.jpmxcfs.transport.pki.PkiException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import tools.jackson.databind.node.ObjectNode;

@Command(
        name = "backup",
        description = {
            "Write a backup from which this node can be restored on another machine: its tree, its"
                    + " membership, and its files in /etc.",
            "Works while the daemon runs, and reads the backup back to check it. 'openssl cms"
                    + " -decrypt' and tar open it, too."
        },
        footer = {
            "  jpmxcfs node backup /root/node1.cms",
            "  jpmxcfs node backup --cert=backup.crt --to=/mnt/nas --keep=30",
            "  jpmxcfs node backup --cert=backup.crt --exec='ssh backup \"cat >node1.cms\"'"
        })
final class NodeBackupCommand extends PrintingCommand {
    private static final String FSTAB = "etc/fstab";

    @Parameters(
            paramLabel = "FILE|-",
            arity = "0..1",
            description =
                    "The backup, or - for standard output. It replaces a backup of this node; one of"
                            + " another node is kept as FILE.before-ID.")
    private Path file;

    @Option(
            names = "--to",
            paramLabel = "DIR",
            description = "Write it to this directory instead, under a name with node and time.")
    private Path directory;

    @Option(
            names = "--keep",
            paramLabel = "COUNT",
            defaultValue = "14",
            description =
                    "With --to: how many backups of this node stay there; older ones are deleted (default:"
                            + " ${DEFAULT-VALUE}).")
    private int keptCount;

    @Option(
            names = "--exec",
            paramLabel = "COMMAND",
            description =
                    "Then run this shell command, with the backup as standard input, to copy it"
                            + " elsewhere.")
    private String command;

    @Option(
            names = "--cert",
            paramLabel = "FILE",
            description =
                    "Encrypt to this certificate, in PEM with an RSA key; can be given several"
                            + " times.")
    private List<Path> certificates = List.of();

    @Mixin private PassphraseOption passphrase;

    @Option(
            names = "--unencrypted",
            description = "Do not encrypt. The backup holds all keys and passwords of the node.")
    private boolean isPlain;

    @Option(
            names = "--include",
            paramLabel = "PATH",
            description = "Also save this file or directory; can be given several times.")
    private List<Path> included = List.of();

    @Option(
            names = "--with-history",
            description = "Also save the history of the tree, of up to some GiB.")
    private boolean withHistory;

    @Option(
            names = "--with-machine",
            description =
                    "Also save users, cron jobs, vzdump.conf, and the settings of the kernel, iSCSI,"
                            + " NVMe and multipath. 'node restore --with=machine' brings them back.")
    private boolean withMachine;

    @Option(
            names = "--warn-after",
            paramLabel = "DURATION",
            defaultValue = "2d",
            description =
                    "With --to or --exec: 'jpmxcfs health' warns when the last good backup is older"
                            + " (default: ${DEFAULT-VALUE}).")
    private Duration warnAfter;

    @Mixin private RootOption system;

    @Mixin private NodeDirOption dataDir;
    @Mixin private NodeNameOption node;
    @Mixin private JsonOption json;

    @Override
    protected void run() throws IOException {
        checkTarget();
        DataDirectory data = dataDir.withDatabase();
        if (isKept()) {
            file = OutputFile.of(file, "backup", ArchiveReader::isArchive, data);
        }
        ArchiveWriter writer = writer();
        Instant now = Instant.now();
        boolean isRegular = directory != null || command != null;
        Path recordFile = system.path().resolve(Path.of("/").relativize(BackupRecord.OF_SYSTEM));
        BackupRecord record = isRegular ? BackupRecord.begin(recordFile, now, warnAfter) : null;
        try (PrivateDirectory content = PrivateDirectory.in(data.path());
                PrivateDirectory streamed = PrivateDirectory.in(data.path())) {
            NodeFiles files = new NodeFiles(system.path(), content.path());
            String name = nodeName(data);
            Manifest manifest =
                    files.copy(
                            data,
                            name,
                            copy -> copyTree(data, copy, name),
                            new NodeFiles.Extras(included, withHistory, withMachine),
                            now);
            if (directory != null) {
                Files.createDirectories(directory);
            }
            ArchiveRotation rotation =
                    directory == null
                            ? null
                            : new ArchiveRotation(directory, name, record.machine());
            Path archive =
                    rotation == null
                            ? (isKept() ? file : streamed.path().resolve("archive"))
                            : rotation.next(now, writer.encryption() != null);
            writer.write(manifest, content.path(), archive).ifPresent(this::note);
            send(archive);
            String shared = null;
            if (rotation != null) {
                shared = rotation.isShared() ? directory.toString() : null;
                rotation.keep(keptCount, archive);
            }
            if (record != null) {
                record.end(recordFile, now, shared);
            }
            report(manifest, archive, files.leftOut());
            if (withHistory && !isRegular && manifest.kind() != Manifest.Kind.SINGLE) {
                note(
                        "a restored member of a cluster begins a new history; 'jpmxcfs node restore --into=DIR' unpacks this one");
            }
        }
    }

    private void checkTarget() throws IOException {
        warnWithout("--keep", "--to");
        warnWithout("--warn-after", "--to", "--exec");
        if (file != null ? directory != null : directory == null && command == null) {
            throw misuse("give either FILE, - or --to=DIR, or --exec=COMMAND alone");
        }
        if (keptCount < 1) {
            throw misuse("--keep: give a number from 1");
        }
        if (directory != null) {
            directory = OutputFile.ofDirectory(directory);
            MountPoints.requireMounted(directory, system.path().resolve(FSTAB));
        }
        if (isKept()) {
            MountPoints.requireMounted(
                    file.toAbsolutePath().normalize(), system.path().resolve(FSTAB));
        }
    }

    private boolean isKept() {
        return file != null && !isStandardOutput();
    }

    private boolean isStandardOutput() {
        return file != null && file.equals(ArchiveOption.STANDARD_STREAM);
    }

    private ArchiveWriter writer() throws IOException {
        Optional<char[]> given = passphrase.given();
        if (isPlain) {
            if (!certificates.isEmpty() || passphrase.file().isPresent()) {
                throw misuse(
                        "--unencrypted: leave out --cert and --passphrase-file, or this option");
            }
            return ArchiveWriter.unencrypted();
        }
        if (given.isEmpty() && certificates.isEmpty()) {
            given = PassphraseOption.ask(true);
            if (given.isEmpty()) {
                throw new UserException(
                        "the backup would not be encrypted: give --cert=FILE or --passphrase-file=FILE, or --unencrypted if that is what you want");
            }
        }
        List<X509Certificate> recipients = new ArrayList<>();
        try {
            for (Path certificate : certificates) {
                recipients.add(
                        Pem.certificate(certificate.toString(), Files.readString(certificate)));
            }
            return ArchiveWriter.encrypted(recipients, given.orElse(null));
        } catch (PkiException e) {
            throw new UserException(
                    "--cert: %s; make one with 'openssl req -x509 -newkey rsa:3072 -days 36500 -subj /CN=backup -noenc -keyout backup.key -out backup.crt'"
                            .formatted(e.getMessage()),
                    e);
        }
    }

    private String nodeName(DataDirectory data) throws UserException {
        Optional<Path> mount = DataDirLock.mountPoint(data);
        return mount.isPresent()
                ? LiveMount.at(mount.get()).status().daemon().node()
                : node.orStoredIn(data);
    }

    private void copyTree(DataDirectory data, Path copy, String nodeName) throws IOException {
        DbCommand.write(data, copy, err);
        Path target = directory != null ? directory : file;
        if (target != null && !isStandardOutput()) {
            MountPoints.requireMounted(target, StorageMounts.in(copy, nodeName));
        }
    }

    private void send(Path archive) throws IOException {
        if (isStandardOutput()) {
            try (FileOutputStream out = new FileOutputStream(FileDescriptor.out)) {
                Files.copy(archive, out);
            }
        }
        if (command == null) {
            return;
        }
        int status =
                run(
                        new ProcessBuilder("sh", "-c", "{ " + command + "\n} >&2")
                                .inheritIO()
                                .redirectInput(archive.toFile()));
        if (status != 0) {
            throw new UserException(
                    "--exec: the command exited with status %d, so the backup may not have arrived; correct the command"
                            .formatted(status));
        }
    }

    private void report(Manifest manifest, Path archive, List<String> leftOut) throws IOException {
        // The archive itself may be on standard output.
        PrintWriter messages = isStandardOutput() ? err : out;
        long bytes = Files.size(archive);
        String kept = directory != null || isKept() ? archive.toString() : null;
        if (json.isWanted()) {
            ObjectNode object = manifest.toJson().put("archive", kept).put("archiveBytes", bytes);
            leftOut.forEach(object.putArray("leftOut")::add);
            Facts.print(object, true, messages);
            return;
        }
        messages.printf(
                "%s is backed up%s: %s, %s; the backup was read back and is intact%n",
                manifest.node(),
                kept == null ? "" : " to " + kept,
                manifest.tree().inWords(),
                Facts.size(bytes));
        leftOut.forEach(line -> messages.println("left out: " + line));
        boolean isRegular = directory != null || command != null; // its output is rarely read
        if (!isRegular) {
            if (!withHistory) {
                messages.println("--with-history adds the history of the tree");
            }
            if (!withMachine) {
                messages.println(
                        "--with-machine adds users, cron jobs and other settings of the machine");
            }
        }
    }
}
