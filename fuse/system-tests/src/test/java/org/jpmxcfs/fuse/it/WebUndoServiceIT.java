package org.jpmxcfs.fuse.it;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jpmxcfs.fuse.testing.Workplace;
import org.jpmxcfs.log.LongTest;
import org.jpmxcfs.log.LongTest.Subject;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** An undo in the web UI of the service, in a booted system. A script stands in for pvesh. */
@LongTest(Subject.WEB)
class WebUndoServiceIT {
    /** Like a hotplug, it changes a network device, which the unit's sandbox forbids. */
    private static final String INSTALL_PVESH =
            """
            cat >/usr/bin/pvesh <<'EOF'
            #!/bin/sh
            [ "$1" = set ] || { echo '{"status":"running"}'; exit; }
            echo "$*" >/run/request
            ip link set lo alias hotplugged
            EOF
            chmod +x /usr/bin/pvesh
            """;

    private static final String CHANGE_A_GUEST =
            """
            mkdir -p "/etc/pve/nodes/$HOSTNAME/qemu-server"
            echo 'args: -name ${HOME}' >/etc/pve/qemu-server/100.conf
            sleep 2.5 # saves within two seconds are one change
            echo 'args: -name web' >/etc/pve/qemu-server/100.conf
            """;

    private static final String POST_UNDO =
            """
            body="{\\"change\\":$(jpmxcfs history 100 | awk '/-name web/ { print $1 }')}"
            token=$(jpmxcfs web token add test)
            exec 3<>/dev/tcp/127.0.0.1/5411
            printf '%s\\r\\n' 'POST /api/v1/undo HTTP/1.1' 'Host: 127.0.0.1:5411' 'Connection: close' \\
                "Authorization: Bearer $token" 'Content-Type: application/json' \\
                "Content-Length: ${#body}" '' >&3
            printf %s "$body" >&3
            cat <&3
            """;

    @AutoClose private BootedSystem system;

    @Test
    void shouldRunPveshOutsideTheSandboxWithUnchangedArguments() throws IOException {
        Path root = Workplace.fresh(WebUndoServiceIT.class);
        Path shared = Files.createDirectory(root.resolve("shared"));
        system = BootedSystem.bootInstalled(shared, root.resolve("boot.log"));
        system.sh(INSTALL_PVESH);
        system.sh("jpmxcfs service install --yes --with=--web && systemctl restart jpmxcfs");
        system.sh(CHANGE_A_GUEST);

        String answer = system.sh(POST_UNDO);

        assertEquals("hotplugged\n", system.sh("cat /sys/class/net/lo/ifalias"), answer);
        String request = system.sh("cat /run/request");
        assertTrue(request.contains("-name ${HOME}"), request);
    }
}
