package org.jpmxcfs.bench.schema;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jpmxcfs.fuse.status.JsonDefaults;
import org.jpmxcfs.log.util.UserException;

/**
 * What Proxmox's Perl modules say of themselves, as {@code schema.pl} prints it.
 *
 * @param settings by the path of their file
 * @param requests those that can change something
 */
record ProxmoxSchema(
        String release,
        List<String> cachedFiles,
        Map<String, List<Property>> settings,
        List<ApiMethod> requests) {
    /**
     * A setting, an option inside its value, or a parameter of a request.
     *
     * @param format such as {@code pve-node-list}; empty if it has none
     * @param sensitive whether Proxmox keeps it apart, as it does a password
     */
    record Property(
            String name,
            String type,
            String format,
            String description,
            boolean sensitive,
            List<Property> options) {}

    /**
     * A method and a path of the API.
     *
     * @param returns the type of its result; a task's id is a {@code string}
     */
    record ApiMethod(String method, String path, String returns, List<Property> parameters) {
        String text() {
            return method + " " + path;
        }
    }

    /** Loads the modules from these directories, or else the installed ones. */
    static ProxmoxSchema read(Path script, List<String> directories)
            throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of("perl"));
        directories.forEach(directory -> command.add("-I" + directory));
        command.add(script.toString());
        Process perl =
                new ProcessBuilder(command).redirectError(ProcessBuilder.Redirect.INHERIT).start();
        byte[] json = perl.getInputStream().readAllBytes();
        if (perl.waitFor() != 0) {
            throw new UserException(
                    "Proxmox's modules cannot be loaded, see above: run this on a node of Proxmox VE, or give the directories that hold PVE/");
        }
        return JsonDefaults.builder().build().readValue(json, ProxmoxSchema.class);
    }
}
