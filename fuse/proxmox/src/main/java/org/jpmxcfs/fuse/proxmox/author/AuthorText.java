package org.jpmxcfs.fuse.proxmox.author;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.author.UserNames;
import org.jpmxcfs.fuse.proxmox.ProxmoxText;
import org.jpmxcfs.fuse.proxmox.objects.Disclosure;
import org.jpmxcfs.log.model.Author;
import tools.jackson.databind.node.ObjectNode;

/** Formats the authors of changes. Any thread may use it. */
public final class AuthorText {
    public static final String UNKNOWN = "-";

    private final UserNames users = new UserNames();

    /**
     * An author as all interfaces print it: a user of Proxmox alone, and one of this machine with
     * the program, such as {@code anna (vim)}.
     */
    public String forPeople(Author by) {
        if (!by.isKnown()) {
            return UNKNOWN;
        }
        String user = user(by);
        boolean isTask = by.isTask() && !by.apiRequest().isEmpty();
        String program = isTask ? by.apiRequest().split(" ", 2)[0] : by.program();
        return user.equals(localUser(by))
                ? user + " (" + ProxmoxText.printable(program) + ")"
                : user;
    }

    /** The program in an author that {@link #forPeople} has printed; empty if it has none. */
    public static Optional<String> programIn(String printed) {
        int start = printed.indexOf(" (");
        return start >= 0 && printed.endsWith(")")
                ? Optional.of(printed.substring(start + 2, printed.length() - 1))
                : Optional.empty();
    }

    /** For entries of the journal: user, program and process, such as {@code anna/vim[4711]}. */
    public String withProcess(Author by) {
        return by.isKnown()
                ? user(by) + '/' + ProxmoxText.printable(by.program()) + '[' + by.pid() + ']'
                : UNKNOWN;
    }

    /**
     * The user behind a change: that of the login, else that of Proxmox's API, else that of the
     * program. A user of this machine is a name, or a number if this machine does not know it.
     * Proxmox's services run as root, who has not made their changes: they are "HA" and "API".
     */
    public String user(Author by) {
        if (by.isHa()) {
            return "HA";
        }
        if (isForApi(by)) {
            return by.apiUser().isEmpty() ? "API" : ProxmoxText.printable(by.apiUser());
        }
        return localUser(by);
    }

    private static boolean isForApi(Author by) {
        boolean isTask = !by.apiUser().isEmpty() || by.isTask();
        return by.isApiWorker() || (isTask && by.loginUid() == Author.NO_LOGIN);
    }

    private String localUser(Author by) {
        int person = by.person();
        return users.of(person).orElseGet(() -> Integer.toUnsignedString(person));
    }

    /** Whether a name is one of {@link #namesOf}, or the author as it is printed. */
    public boolean isOf(Author by, String name) {
        return namesOf(by).contains(name) || (name.endsWith(")") && name.equals(forPeople(by)));
    }

    /**
     * The names that select an author: the name or number of the user, the user of Proxmox's API
     * with and without realm and token, and the program.
     */
    public List<String> namesOf(Author by) {
        if (!by.isKnown()) {
            return List.of();
        }
        List<String> names = new ArrayList<>(List.of(user(by), ProxmoxText.decode(by.program())));
        if (!by.isHa() && !isForApi(by)) {
            names.add(Integer.toUnsignedString(by.person()));
        }
        if (!by.isHa()) {
            names.addAll(namesOfApiUser(ProxmoxText.decode(by.apiUser())));
        }
        return names;
    }

    /** Whether a name is that of a user or token of Proxmox, with or without realm and token. */
    public static boolean isUserNamed(String apiUser, String name) {
        return name.equals(apiUser) || namesOfApiUser(apiUser).contains(name);
    }

    /** Such as {@code ci@pve!tf}, {@code ci@pve} and {@code ci}. */
    private static List<String> namesOfApiUser(String apiUser) {
        List<String> names = new ArrayList<>();
        for (int end = apiUser.length(); end > 0; end--) {
            if (end == apiUser.length() || "!@".indexOf(apiUser.charAt(end)) >= 0) {
                names.add(apiUser.substring(0, end));
            }
        }
        return names;
    }

    /**
     * Adds the field {@code by} with {@code uid}, {@code loginUid} (null without a login), {@code
     * user}, {@code program} and {@code pid}, and with {@code apiUser} and {@code apiRequest} if
     * they are known. Nothing is added for an unknown author.
     */
    public void put(ObjectNode object, Author by) {
        if (!by.isKnown()) {
            return;
        }
        ObjectNode author = object.putObject("by").put("uid", Integer.toUnsignedLong(by.uid()));
        if (by.loginUid() == Author.NO_LOGIN) {
            author.putNull("loginUid");
        } else {
            author.put("loginUid", Integer.toUnsignedLong(by.loginUid()));
        }
        author.put("user", user(by)).put("program", ProxmoxText.decode(by.program()));
        author.put("pid", by.pid());
        if (!by.apiUser().isEmpty()) {
            author.put("apiUser", ProxmoxText.decode(by.apiUser()));
            String request = Disclosure.WITHOUT_SECRETS.ofRequest(by.apiRequest());
            author.put("apiRequest", ProxmoxText.decode(request));
        }
    }
}
