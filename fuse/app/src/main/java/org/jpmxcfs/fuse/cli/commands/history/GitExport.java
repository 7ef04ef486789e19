package org.jpmxcfs.fuse.cli.commands.history;

import java.io.BufferedOutputStream;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.fuse.history.git.ExportScope;
import org.jpmxcfs.fuse.history.git.FastExport;
import org.jpmxcfs.fuse.history.git.GitStream;
import org.jpmxcfs.fuse.history.git.ImportingRepository;
import org.jpmxcfs.fuse.past.OpenPast;
import org.jpmxcfs.materializer.history.ProgressListener;

/**
 * Writes the stream of {@code history --fast-export} to standard output.
 *
 * @param since the entry to continue after; by default, where the importing repository ends
 * @param notes receives warnings
 */
public record GitExport(
        DataDirectory data, ExportScope scope, OptionalLong since, Consumer<String> notes) {
    public FastExport.Exported write(ProgressListener progress) throws IOException {
        Optional<ImportingRepository> target = ImportingRepository.behind(ProcessHandle.current());
        if (target.isPresent()) {
            target.get().closeToOthers(notes);
        }
        if (target.isPresent() && !scope.withSecrets()) {
            for (String secret : target.get().secrets()) {
                notes.accept(
                        "an earlier export has left the secret %s in the repository"
                                .formatted(Printable.path(secret)));
            }
        }
        try (OpenPast past = OpenPast.of(data);
                OutputStream out =
                        new BufferedOutputStream(new FileOutputStream(FileDescriptor.out))) {
            OptionalLong reached =
                    since.isEmpty() && target.isPresent() ? target.get().reached(past) : since;
            return new FastExport(past.timeline(), scope, new GitStream(out))
                    .write(reached, System.currentTimeMillis(), progress);
        }
    }
}
