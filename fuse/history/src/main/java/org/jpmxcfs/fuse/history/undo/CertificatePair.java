package org.jpmxcfs.fuse.history.undo;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.transport.pki.KeyMatch;

/** The paths of a certificate and its private key. Neither is of use without the other. */
record CertificatePair(String certificate, String key) {
    /** The pairs that a draft changes, and leaves with a certificate that lacks its key. */
    static List<CertificatePair> splitBy(Draft draft) throws IOException {
        List<CertificatePair> split = new ArrayList<>();
        for (String path : draft.paths()) {
            Optional<CertificatePair> found = of(path);
            if (found.isEmpty() || split.contains(found.get())) {
                continue;
            }
            CertificatePair pair = found.get();
            Optional<byte[]> key = draft.content(pair.key);
            // A certificate may never have had a key here, such as that of a foreign CA.
            boolean hasKey =
                    key.isPresent()
                            || draft.present(pair.key).isPresent()
                            || pair.key.matches(".*/(pve-root-ca|pve-ssl|pveproxy-ssl)\\.key");
            if (hasKey
                    && isSplit(draft.content(pair.certificate), key)
                    && !isSplit(draft.present(pair.certificate), draft.present(pair.key))) {
                split.add(pair);
            }
        }
        return split;
    }

    String finding() {
        return "%s: the certificate would not match its key %s, so undo the change of the other file too"
                .formatted(Printable.path(certificate), Printable.path(key));
    }

    RefusedException refusal() {
        return new RefusedException(
                "%s and %s can only be reverted together"
                        .formatted(Printable.path(certificate), Printable.path(key)),
                "");
    }

    /** A key has the name of its certificate; that of one in the root directory is in priv. */
    private static Optional<CertificatePair> of(String path) {
        if (!path.endsWith(".pem") && !path.endsWith(".key")) {
            return Optional.empty();
        }
        String stem = path.substring(0, path.lastIndexOf('.')).replaceFirst("^priv/(?=[^/]+$)", "");
        return Optional.of(
                new CertificatePair(
                        stem + ".pem", (stem.contains("/") ? "" : "priv/") + stem + ".key"));
    }

    private static boolean isSplit(Optional<byte[]> certificate, Optional<byte[]> key) {
        return certificate.isPresent()
                && KeyMatch.isMismatch(certificate.get(), key.orElse(new byte[0]));
    }
}
