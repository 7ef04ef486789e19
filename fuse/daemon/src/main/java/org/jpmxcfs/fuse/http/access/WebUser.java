package org.jpmxcfs.fuse.http.access;

import org.jpmxcfs.fuse.machine.DaemonUser;
import org.jpmxcfs.log.model.Author;

/** A user of the web interface: {@code root} after a login, else {@code token:NAME}. */
public record WebUser(String name, boolean isReadOnly, Author by) {
    public static final String PAGE = "jpmxcfs-web";

    /** A user with a login link, which {@code asker} has requested through the daemon's socket. */
    public static WebUser loggedIn(Author asker) {
        return new WebUser("root", false, author(asker.loginUid(), PAGE));
    }

    /** A program that uses a token. */
    public static WebUser token(String name, boolean isReadOnly) {
        String title = "token:" + name;
        return new WebUser(title, isReadOnly, author(Author.NO_LOGIN, title));
    }

    private static Author author(int loginUid, String program) {
        return new Author(
                DaemonUser.CURRENT.uid(), loginUid, (int) ProcessHandle.current().pid(), program);
    }
}
