package org.jpmxcfs.fuse.cli.options;

import java.io.IOException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.Optional;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.http.access.Secret;
import org.jpmxcfs.fuse.machine.DemoDirectory;
import org.jpmxcfs.log.util.UserException;

/** Links that log a browser in to the web UI of a node. Each works once. */
public final class LoginLink {
    private LoginLink() {}

    /** Announces a new code to the daemon at a mount point, and returns the link with that code. */
    public static String of(Path mountPoint) throws IOException {
        LiveMount mount = LiveMount.at(mountPoint);
        if (mount.status().web() == null) {
            Optional<DemoDirectory> demo = DemoDirectory.ofMount(mountPoint);
            String remedy =
                    demo.isPresent()
                            ? "'%s --web'".formatted(demo.get().startCommand())
                            : mount.commands().restartWith("--web");
            throw new UserException(
                    "%s: its daemon serves no web UI; run %s".formatted(mountPoint, remedy));
        }
        String code = Secret.next(new SecureRandom());
        int self = (int) ProcessHandle.current().pid();
        return mount.ask(new Request.AllowLogin(Secret.hash(code), self)).url() + "/login#" + code;
    }
}
