package org.jpmxcfs.fuse.cluster.stopped;

import java.io.IOException;
import java.nio.file.Path;
import org.jpmxcfs.fuse.data.DataDirectory;
import org.jpmxcfs.fuse.data.Examination;
import org.jpmxcfs.fuse.data.StartDecision;
import org.jpmxcfs.fuse.data.StartFacts.Conf;
import org.jpmxcfs.materializer.history.ProgressListener;

/** What the next start of a node would decide. */
public final class PredictedStart {
    private PredictedStart() {}

    public static StartDecision of(DataDirectory data, String nodeName, Path hostConfig)
            throws IOException {
        Conf host = Conf.ofHost(hostConfig);
        return NextStart.predict(
                        data, nodeName, host, Examination.Depth.PREDICTION, ProgressListener.NONE)
                .decision();
    }
}
