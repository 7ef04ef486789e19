package org.jpmxcfs.fuse.cli.options;

import java.util.Optional;
import org.jpmxcfs.fuse.history.undo.plan.RestorationTarget;
import org.jpmxcfs.fuse.proxmox.ProxmoxApi;
import org.jpmxcfs.fuse.proxmox.settings.ProxmoxRelease;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Option;

/** Whether guests are changed through Proxmox's API, where its tools are installed. */
public final class ApiOption {
    @Option(
            names = "--without-api",
            description =
                    "Write the files of guests directly, for example if their node is off. A"
                            + " running guest then gets no hotplug and no pending changes.")
    private boolean isWithout;

    public RestorationTarget target(LiveMount mount) throws UserException {
        Optional<ProxmoxApi> api = ProxmoxApi.of(mount.point());
        return new RestorationTarget(
                mount.files(),
                isWithout ? Optional.empty() : api,
                ProxmoxRelease.installed(),
                isWithout && api.isPresent());
    }
}
