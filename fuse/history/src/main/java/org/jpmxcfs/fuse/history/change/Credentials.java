package org.jpmxcfs.fuse.history.change;

import java.io.IOException;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.objects.ConfigObject;
import org.jpmxcfs.fuse.proxmox.objects.ObjectKey;
import org.jpmxcfs.fuse.proxmox.settings.ObjectKind;
import org.jpmxcfs.fuse.status.StatusJson;
import org.jpmxcfs.log.model.CredentialFile;
import org.jpmxcfs.log.util.Sha256;

/** The object that the history shows for a {@link CredentialFile}. */
public final class Credentials {
    /** The type of a token that is known to change nothing. */
    static final String READ_ONLY = "read-only";

    private static final String UNRESTRICTED = "rights of root";

    /** A secret setting, which stands for the whole content. */
    private static final String HASH = "token-hash";

    private Credentials() {}

    /** The credential that a file at this path is, if any. */
    public static Optional<ObjectKey> keyOf(String path) {
        String name = path.substring(path.lastIndexOf('/') + 1);
        return CredentialFile.at(path)
                .map(file -> new ObjectKey(kindOf(file), ProxmoxText.decode(name)));
    }

    private static ObjectKind kindOf(CredentialFile file) {
        return switch (file) {
            case WEB_TOKEN -> ObjectKind.WEB_TOKEN;
            case INVITATION -> ObjectKind.INVITATION;
        };
    }

    /** The object in a content of its file; none if that is empty. */
    public static Map<ObjectKey, ConfigObject> objectsIn(ObjectKey key, byte[] content) {
        if (content.length == 0) {
            return Map.of();
        }
        Map<String, String> settings = new LinkedHashMap<>();
        if (key.kind() == ObjectKind.WEB_TOKEN) {
            settings.put(ConfigObject.TYPE, isReadOnly(content) ? READ_ONLY : UNRESTRICTED);
        }
        settings.put(HASH, HexFormat.of().formatHex(Sha256.of(content)));
        return Map.of(key, new ConfigObject(key, settings));
    }

    /** In doubt it is not, so that no spelling of the file avoids an alert. */
    private static boolean isReadOnly(byte[] content) {
        try {
            return StatusJson.parse(content).path("readOnly").booleanValue(false);
        } catch (IOException unreadable) {
            return false;
        }
    }
}
