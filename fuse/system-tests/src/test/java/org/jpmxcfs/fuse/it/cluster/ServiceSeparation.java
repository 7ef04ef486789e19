package org.jpmxcfs.fuse.it.cluster;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jpmxcfs.fuse.it.Daemon;
import org.jpmxcfs.fuse.testing.CommandRun;
import org.jpmxcfs.fuse.testing.Until;

/**
 * Runs {@code node separate} on a member as if its daemon were the machine's service.
 *
 * <p>The command gets a private /etc, /var/lib and /run, and a systemctl that asks this class to
 * stop the daemon. The daemon is not started again.
 *
 * @param service stops the daemon when it is closed
 */
public record ServiceSeparation(Member member, AutoCloseable service) {
    private static final String MACHINE =
            """
            set -e
            export MOUNT=$1 STOP_REQUEST=$2
            # A copy of a mount would keep its daemon from ending.
            findmnt -ln -o TARGET -t fuse,fuse.jpmxcfs | grep -vxF "$MOUNT" |
                xargs -r -d '\\n' umount -c --lazy || true
            mount -t tmpfs none /run
            mount --mkdir --bind "$3" /run/data
            for directory in /etc /var/lib; do
                mkdir -p /run/{upper,work}$directory
                mount -t overlay none $directory \\
                    -o lowerdir=$directory,upperdir=/run/upper$directory,workdir=/run/work$directory
            done
            mount --mkdir --bind /run/data /var/lib/pve-cluster
            mkdir -p /run/bin /{run,etc}/systemd/system
            touch /etc/systemd/system/jpmxcfs.service
            cat >/run/bin/systemctl <<'END'
            #!/bin/sh
            if [ "$*" = 'stop jpmxcfs.service' ] && umount -c --lazy "$MOUNT"; then
                touch "$STOP_REQUEST"
                while [ -e "$STOP_REQUEST" ]; do sleep 0.1; done
            fi
            END
            chmod +x /run/bin/systemctl
            PATH=/run/bin:$PATH exec "${@:4}"
            """;

    /** Runs the command to its end. */
    public CommandRun run(String... options) throws Exception {
        return runUntil(() -> false, options);
    }

    /** Runs the command, and kills it as soon as the condition holds. */
    public CommandRun runUntil(Callable<Boolean> shouldKill, String... options) throws Exception {
        Process command = start(options);
        try {
            Until.holds(
                    "'node separate' ends",
                    () -> {
                        if (Files.exists(stopRequest())) {
                            service.close();
                            Files.delete(stopRequest());
                        }
                        return !command.isAlive() || shouldKill.call();
                    });
        } finally {
            List<ProcessHandle> children = command.descendants().toList();
            command.destroyForcibly();
            children.forEach(ProcessHandle::destroyForcibly);
        }
        int status = command.waitFor();
        Files.deleteIfExists(stopRequest());
        return new CommandRun(status, Files.readString(file("out")), Files.readString(file("err")));
    }

    private Process start(String... options) throws IOException {
        List<String> words = new ArrayList<>(member.host().entering());
        words.addAll(List.of("unshare", "--mount", "bash", "-c", MACHINE, "machine"));
        for (Path path :
                List.of(
                        member.path(""),
                        stopRequest(),
                        member.daemon().data(),
                        Daemon.launcher())) {
            words.add(path.toString());
        }
        words.addAll(List.of("node", "separate", "--yes", "--node=" + member.name()));
        words.addAll(List.of(options));
        return new ProcessBuilder(words)
                .redirectOutput(file("out").toFile())
                .redirectError(file("err").toFile())
                .start();
    }

    private Path stopRequest() {
        return file("stop");
    }

    private Path file(String extension) {
        return member.daemon().beside("separation." + extension);
    }
}
