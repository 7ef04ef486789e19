package org.jpmxcfs.fuse.node;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.health.Health;
import org.jpmxcfs.fuse.status.ProgramVersion;
import org.jpmxcfs.fuse.status.StatusJson;

/**
 * Runs {@code health [MOUNTPOINT] [--json]} in the daemon, as monitoring calls it. Like other
 * commands, it would otherwise start the history process, or keep it for ever.
 */
record HealthShortcut(NodeConfig config, Supplier<Health> health) {
    /** Empty for another command, another mount, further options, or an output in colours. */
    Optional<Request.Output> answer(Request.Run run) {
        List<String> words = new ArrayList<>(run.words());
        if (words.isEmpty() || !words.removeFirst().equals("health")) {
            return Optional.empty();
        }
        boolean asJson = words.remove("--json");
        boolean isOwn =
                words.remove(config.place().toString())
                        || config.place().equals(NodeConfig.Mount.POINT_OF_SYSTEM);
        if (!isOwn
                || !words.isEmpty()
                || run.colours()
                || !run.build().equals(ProgramVersion.build())) {
            return Optional.empty();
        }
        Health verdict = health.get();
        String activity = Health.activity(config.observed().isPresent());
        String text =
                asJson
                        ? StatusJson.tree(verdict).toPrettyString()
                        : verdict.level() + ": " + verdict.text(activity);
        return Optional.of(
                new Request.Output(
                        verdict.level().exitStatus(),
                        (text + '\n').getBytes(StandardCharsets.UTF_8),
                        new byte[0],
                        "",
                        config.mount().isPresent()));
    }
}
