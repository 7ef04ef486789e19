package org.jpmxcfs.fuse.http.access;

import org.jpmxcfs.log.model.Author;

/** A user of the web interface: {@code root} after a login, else {@code token:NAME}. */
public record WebUser(String name, boolean isReadOnly, Author by) {
    public static final String PAGE = "jpmxcfs-web";

    private static final int ROOT = 0;

    /** A user with a login link, which only root can create; {@code asker} has requested it. */
    public static WebUser loggedIn(Author asker) {
        return new WebUser("root", false, author(asker.loginUid(), PAGE));
    }

    /** A program that uses a token. */
    public static WebUser token(String name, boolean isReadOnly) {
        String title = "token:" + name;
        return new WebUser(title, isReadOnly, author(Author.NO_LOGIN, title));
    }

    private static Author author(int loginUid, String program) {
        return new Author(ROOT, loginUid, (int) ProcessHandle.current().pid(), program);
    }
}
