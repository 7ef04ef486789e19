package org.jpmxcfs.fuse.proxmox;

import java.util.EnumMap;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jpmxcfs.fuse.proxmox.UserFile.Entry;
import org.jpmxcfs.fuse.proxmox.UserFile.EntryType;

/**
 * Finds what Proxmox drops of the well-formed lines of a {@link UserFile}, because of a name or of
 * their order. A role or token that no line defines is left to the check of references.
 */
final class UserRules {
    private static final List<String> ROLES =
            SectionFile.items(
                    """
                    Administrator NoAccess PVEAdmin PVEAuditor PVEDatastoreAdmin PVEDatastoreUser
                    PVEMappingAdmin PVEMappingUser PVEPoolAdmin PVEPoolUser PVESDNAdmin PVESDNUser
                    PVESysAdmin PVETemplateUser PVEUserAdmin PVEVMAdmin PVEVMUser
                    """);

    /** Those of Proxmox VE 8 and 9. */
    private static final List<String> PRIVILEGES =
            SectionFile.items(
                    """
                    Datastore.Allocate Datastore.AllocateSpace Datastore.AllocateTemplate
                    Datastore.Audit Group.Allocate Mapping.Audit Mapping.Modify Mapping.Use
                    Permissions.Modify Pool.Allocate Pool.Audit Realm.Allocate Realm.AllocateUser
                    SDN.Allocate SDN.Audit SDN.Use Sys.AccessNetwork Sys.Audit Sys.Console
                    Sys.Incoming Sys.Modify Sys.PowerMgmt Sys.Syslog User.Modify VM.Allocate
                    VM.Audit VM.Backup VM.Clone VM.Config.CDROM VM.Config.CPU VM.Config.Cloudinit
                    VM.Config.Disk VM.Config.HWType VM.Config.Memory VM.Config.Network
                    VM.Config.Options VM.Console VM.GuestAgent.Audit VM.GuestAgent.FileRead
                    VM.GuestAgent.FileSystemMgmt VM.GuestAgent.FileWrite VM.GuestAgent.Unrestricted
                    VM.Migrate VM.Monitor VM.PowerMgmt VM.Replicate VM.Snapshot VM.Snapshot.Rollback
                    """);

    /** The form that a privilege of a later Proxmox will have. */
    private static final Pattern PRIVILEGE = Pattern.compile("[A-Z]\\w*+\\.[\\w.-]++");

    private static final Pattern NAME = Pattern.compile("[\\w.-]+");
    private static final Pattern POOL = Pattern.compile("[\\w.-]++(/[\\w.-]++){0,2}");
    private static final Pattern TOKEN = Pattern.compile(".+![A-Za-z][\\w.-]+", Pattern.DOTALL);
    private static final Pattern NETWORK =
            Pattern.compile(
                    "vnet(/[^\\W_][\\w-]*+){2}(/([1-9]\\d{0,3}|\\*))?"
                            + "|(?!vnet(/|$))[^\\W_][\\w-]*+(?:/[^\\W_][\\w-]*+)*+(/\\*)?");
    private static final int USER_ID_BYTES_MAX = 64;
    private static final String CHARACTERS = "letters, digits, '.', '-' and '_'";

    /** The number of the first line that defines each name. */
    private final Map<EntryType, Map<String, Integer>> defined = new EnumMap<>(EntryType.class);

    private final Consumer<Diagnostic> diagnostics;

    /** The rules for a file with these entries, by the numbers of their lines, in order. */
    UserRules(Map<Integer, Entry> entries, Consumer<Diagnostic> diagnostics) {
        this.diagnostics = diagnostics;
        for (EntryType type : EntryType.values()) {
            defined.put(type, new HashMap<>());
        }
        entries.forEach(
                (number, entry) -> defined.get(entry.type()).putIfAbsent(entry.id(), number));
    }

    /** The built-in role of which a name is a misspelling. */
    static Optional<String> roleMeantBy(String name) {
        return Typos.meantBy(name, ROLES);
    }

    void check(int number, Entry entry) {
        Optional<String> fault = faultOf(number, entry);
        if (fault.isPresent()) {
            diagnostics.accept(Diagnostic.ignored(number, fault.get()));
            return;
        }
        switch (entry.type()) {
            case USER, TOKEN -> {
                if (defined.get(entry.type()).get(entry.id()) < number) {
                    diagnostics.accept(Diagnostic.definedTwice(number, entry.id()));
                }
            }
            case ROLE -> entry.items("privileges").forEach(name -> checkPrivilege(number, name));
            case POOL -> entry.items("network").forEach(name -> checkNetwork(number, name));
            case ACL -> {
                entry.items("users").forEach(name -> checkOrder(number, EntryType.TOKEN, name));
                entry.items("roles").forEach(name -> checkRole(number, name));
            }
            case GROUP -> {} // a member counts also if its user is defined below
        }
    }

    /** Why Proxmox ignores the whole line. */
    private Optional<String> faultOf(int number, Entry entry) {
        String id = entry.id();
        return switch (entry.type()) {
            case USER ->
                    unless(
                            id.length() <= USER_ID_BYTES_MAX,
                            "a user's name with its realm has at most 64 bytes");
            case TOKEN -> faultOfToken(number, entry);
            case GROUP ->
                    unless(NAME.matcher(id).matches(), "a group's name has only " + CHARACTERS);
            case POOL ->
                    unless(
                            POOL.matcher(id).matches(),
                            "a pool's name has at most three levels, with only " + CHARACTERS);
            case ROLE ->
                    ROLES.contains(id)
                            ? Optional.of(id + " is a built-in role")
                            : unless(
                                    NAME.matcher(id).matches(),
                                    "a role's name has only " + CHARACTERS);
            case ACL ->
                    unless(
                            !entry.items("users").isEmpty() && !entry.items("roles").isEmpty(),
                            "an acl is acl:PROPAGATE:PATH:USERS:ROLES:");
        };
    }

    private Optional<String> faultOfToken(int number, Entry token) {
        if (!TOKEN.matcher(token.id()).matches() || !token.value("expire").matches("\\d*")) {
            return Optional.of(
                    "a token is token:USER@REALM!NAME:EXPIRY:, and NAME is a letter and one or more "
                            + CHARACTERS);
        }
        String owner = token.owner();
        return unless(
                owner.equals(UserFile.ROOT)
                        || defined.get(EntryType.USER).getOrDefault(owner, number) < number,
                "no line above it defines the user " + owner);
    }

    private static Optional<String> unless(boolean isValid, String reason) {
        return isValid ? Optional.empty() : Optional.of(reason);
    }

    private void checkPrivilege(int number, String name) {
        Optional<String> meant = Typos.meantBy(name, PRIVILEGES);
        if (meant.isPresent()) {
            ignore(number, "privilege " + name, "did you mean " + meant.get() + "?");
        } else if (!PRIVILEGE.matcher(name).matches()) {
            ignore(number, "privilege " + name, "a privilege has a name such as VM.Audit");
        }
    }

    private void checkNetwork(int number, String name) {
        if (!NETWORK.matcher(name).matches()) {
            ignore(number, "network " + name, "a VNet is vnet/ZONE/VNET, or vnet/ZONE/VNET/TAG");
        }
    }

    private void checkRole(int number, String name) {
        if (!defined.get(EntryType.ROLE).containsKey(name)) {
            roleMeantBy(name)
                    .ifPresent(it -> ignore(number, "role " + name, "did you mean " + it + "?"));
        } else if (!ROLES.contains(name)) {
            checkOrder(number, EntryType.ROLE, name);
        }
    }

    private void checkOrder(int number, EntryType type, String name) {
        if (defined.get(type).getOrDefault(name, 0) > number) {
            ignore(number, type.word() + " " + name, "it must be defined above this line");
        }
    }

    private void ignore(int number, String part, String reason) {
        diagnostics.accept(Diagnostic.ignoredPart(number, part, reason));
    }
}
