package org.jpmxcfs.fuse.trial;

import java.util.List;
import java.util.Optional;

/**
 * A file that was changed during a trial, and what the end of the trial does to it.
 *
 * @param path as text
 * @param changedBy its authors since the trial began, for people; empty if they are unknown
 * @param reason why it is not reverted; empty if it is
 */
public record TrialChange(String path, List<String> changedBy, boolean reverted, String reason) {
    static TrialChange of(String path, List<String> changedBy, Optional<String> reasonToKeep) {
        return new TrialChange(path, changedBy, reasonToKeep.isEmpty(), reasonToKeep.orElse(""));
    }
}
