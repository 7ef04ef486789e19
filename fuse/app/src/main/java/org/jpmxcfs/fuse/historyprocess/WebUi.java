package org.jpmxcfs.fuse.historyprocess;

import java.io.IOException;
import java.net.InetSocketAddress;
import org.jpmxcfs.fuse.cluster.membership.ClusterAuthority;
import org.jpmxcfs.fuse.control.Request;
import org.jpmxcfs.fuse.http.RetriedServer;
import org.jpmxcfs.fuse.http.TlsIdentity;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.fuse.http.api.ApiContext;
import org.jpmxcfs.fuse.http.page.WebServer;
import org.jpmxcfs.log.model.Author;
import org.jpmxcfs.log.model.Names;
import org.jpmxcfs.log.util.RefusedException;
import org.jpmxcfs.log.util.UserException;
import org.jpmxcfs.materializer.tree.Attributes;
import org.jpmxcfs.materializer.tree.Tree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The web UI of a node: its server, its certificate, and the codes of login links. */
final class WebUi {
    private static final Logger LOG = LoggerFactory.getLogger(WebUi.class);

    private final InetSocketAddress address;
    private final ApiContext context;
    private final RetriedServer server;
    private final OpenSecrets<Author> codes = OpenSecrets.ofCodes();
    private TlsIdentity.Source issued; // null until it is needed
    private String damage = ""; // why the cluster's authority issued none, as last logged

    /** A web UI that is served once its {@link #server} has started. */
    WebUi(InetSocketAddress address, ApiContext context) {
        this.address = address;
        this.context = context;
        this.server = new RetriedServer("web-start", url(address), this::serve, LOG::warn);
    }

    RetriedServer server() {
        return server;
    }

    private Runnable serve() throws IOException {
        TlsIdentity identity = isSecure(address) ? identity() : null;
        return WebServer.start(address, identity, context, codes)::close;
    }

    private static String url(InetSocketAddress address) {
        return WebServer.url(address, isSecure(address));
    }

    private static boolean isSecure(InetSocketAddress address) {
        return !address.getAddress().isLoopbackAddress();
    }

    private TlsIdentity identity() throws IOException {
        if (certificate() == null) {
            throw new UserException(
                    "--web: anything but a loopback address needs a certificate, and there is"
                            + " neither "
                            + certificatePath()
                            + " nor an authority of a cluster in the tree; put one there, or"
                            + " serve on 127.0.0.1 and reach it by 'ssh -L'");
        }
        return new TlsIdentity(this::certificate);
    }

    /**
     * The certificate that Proxmox keeps for the node in the tree, otherwise one that the cluster's
     * authority issues for this process; null if there is neither.
     */
    private synchronized TlsIdentity.Source certificate() {
        Tree tree = context.tree().get();
        Attributes chain = tree.find(Names.ofText(certificatePath()));
        Attributes key = tree.find(Names.ofText("nodes/" + context.nodeName() + "/pve-ssl.key"));
        if (chain == null || key == null) {
            return issueCertificate();
        }
        return new TlsIdentity.Source(
                Math.max(chain.version(), key.version()),
                tree.content(chain.inode()).toBytes(),
                tree.content(key.inode()).toBytes(),
                certificatePath());
    }

    private String certificatePath() {
        return "nodes/" + context.nodeName() + "/pve-ssl.pem";
    }

    private TlsIdentity.Source issueCertificate() {
        if (issued == null && context.tree().get().find(ClusterAuthority.PATH) != null) {
            try {
                ClusterAuthority.ForServer made =
                        new ClusterAuthority(context.files()).certify(context.nodeName());
                issued =
                        new TlsIdentity.Source(
                                -1, made.chain(), made.key(), "the cluster's certificate");
            } catch (IOException damaged) {
                if (!damage.equals(damaged.getMessage())) {
                    damage = damaged.getMessage();
                    LOG.warn("no certificate for the web UI: {}", damage);
                }
            }
        }
        return issued;
    }

    /** Takes a code while the web UI is served: the link may lead to another program otherwise. */
    Request.WebAddress allowLogin(String codeHash, Author by) throws RefusedException {
        if (!server.isServing()) {
            throw new RefusedException(
                    "the web UI is not served: " + server.status().trouble(), "");
        }
        if (!codes.add(codeHash, by)) {
            throw new RefusedException(
                    "the hash of the code is malformed",
                    "send its SHA-256 as 64 hexadecimal digits");
        }
        return new Request.WebAddress(url(address));
    }
}
