package org.jpmxcfs.log.model;

/**
 * The author of a mutation: the program, its user, and the user of Proxmox's API that the program
 * worked for. For the history; no state depends on it. Texts are empty if they are unknown.
 *
 * @param loginUid the user whose login it came from; {@link #NO_LOGIN} for services
 * @param pid process on the origin's machine; 0 if unknown
 * @param apiUser user or token, such as {@code alice@pve!ci}; empty if it is not certain
 * @param apiRequest what the API was asked for, such as {@code update VM 100: -cores 4}
 */
public record Author(
        int uid, int loginUid, int pid, String program, String apiUser, String apiRequest) {
    /** Stands for a user where there is none; the kernel's own mark for it. */
    public static final int NO_LOGIN = -1;

    /** The beginning of the name of a worker of Proxmox's API. */
    public static final String API_WORKER = "pvedaemon";

    /** Unknown: from an older journal, another kind of node, or a process that cannot be seen. */
    public static final Author UNKNOWN = new Author(NO_LOGIN, NO_LOGIN, 0, "");

    public Author {
        checkLength("name of a program", program, Limits.PROGRAM_BYTES_MAX);
        checkLength("name of a user", apiUser, Limits.API_TEXT_BYTES_MAX);
        checkLength("text of a request", apiRequest, Limits.API_TEXT_BYTES_MAX);
        if (apiUser.isEmpty() && !apiRequest.isEmpty()) {
            throw new IllegalArgumentException("request without a user: " + apiRequest);
        }
    }

    public Author(int uid, int loginUid, int pid, String program) {
        this(uid, loginUid, pid, program, "", "");
    }

    /** The same process, at work for a user of Proxmox's API. A longer request is cut off. */
    public Author workingFor(String user, String request) {
        int length = Math.min(request.length(), Limits.API_TEXT_BYTES_MAX);
        return new Author(uid, loginUid, pid, program, user, request.substring(0, length));
    }

    public Author withoutApiUser() {
        return apiUser.isEmpty() ? this : new Author(uid, loginUid, pid, program);
    }

    public boolean isKnown() {
        return pid != UNKNOWN.pid || !equals(UNKNOWN); // spares most calls the slow comparison
    }

    /** Whether it is a worker of Proxmox's API, which runs as root and serves all users in turn. */
    public boolean isApiWorker() {
        return program.startsWith(API_WORKER);
    }

    /** Whether it is a worker of Proxmox's API whose user is not known, at least not yet. */
    public boolean awaitsUser() {
        return isApiWorker() && apiUser.isEmpty();
    }

    /** Whether its process is a task of Proxmox. The kernel keeps only the start of its title. */
    public boolean isTask() {
        return program.startsWith("task UPID:");
    }

    /** Whether it is a service of Proxmox's HA, or a task of one, which Proxmox logs as root's. */
    public boolean isHa() {
        return program.startsWith("pve-ha-");
    }

    /** The user of this machine to show: that of the login, otherwise that of the program. */
    public int person() {
        return loginUid == NO_LOGIN ? uid : loginUid;
    }

    private static void checkLength(String name, String value, int bytesMax) {
        if (value.length() > bytesMax) {
            throw new IllegalArgumentException(name + " of " + value.length() + " bytes");
        }
    }
}
