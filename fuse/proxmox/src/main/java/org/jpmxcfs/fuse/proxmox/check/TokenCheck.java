package org.jpmxcfs.fuse.proxmox.check;

import java.time.Instant;
import java.util.List;
import org.jpmxcfs.fuse.proxmox.OptionsFile;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.TokenPolicy;
import org.jpmxcfs.fuse.proxmox.UserFile;

/** Finds the API tokens that violate the {@link TokenPolicy}. They may be older than it. */
final class TokenCheck {
    private static final FindingCode CODE = FindingCode.TOKEN_VIOLATES_POLICY;

    private TokenCheck() {}

    static List<ConfigFault> of(ConfigFiles files, Instant now) {
        TokenPolicy policy = TokenPolicy.in(files.content(OptionsFile.OF_DATACENTER));
        FaultList faults = new FaultList();
        for (UserFile.Entry token : files.users(UserFile.EntryType.TOKEN)) {
            policy.violation(token, now)
                    .ifPresent(text -> faults.add(UserFile.PATH, CODE, () -> faultOf(token, text)));
        }
        return faults.toList();
    }

    private static ConfigFault faultOf(UserFile.Entry token, String text) {
        return new ConfigFault(
                CODE,
                FaultPlace.of(UserFile.PATH, "token " + ProxmoxText.printable(token.id())),
                text,
                token.id(),
                ConfigFiles.oneOf(UserFile.PATH, OptionsFile.OF_DATACENTER));
    }
}
