package org.jpmxcfs.fuse.history.git;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.files.Printable;
import org.jpmxcfs.log.model.Names;

/** Writes the format of git-fast-import(1): consecutive commits on a branch. */
public final class GitStream {
    static final String MAIN = "refs/heads/main";

    /** Git's own directory, and what Windows and macOS may take for it. */
    private static final Pattern OF_GIT =
            Pattern.compile("(?is)(?:\\.git|git~1)[. ]*(?:[:\\\\].*)?");

    private final OutputStream out;
    private final String branch;
    private String parent; // of the next commit, if it is not in this stream
    private boolean replaces; // whether the next commit has none of its files

    public GitStream(OutputStream out) {
        this(out, MAIN);
    }

    GitStream(OutputStream out, String branch) {
        this.out = out;
        this.branch = branch;
    }

    void begin() throws IOException {
        line("feature done");
    }

    /** Starts a stream for a repository that has the previous commits. */
    void continueBranch() throws IOException {
        begin();
        parent = branch + "^0";
    }

    /** Lets the next commit follow another one, with or without the files that this has. */
    GitStream after(String commit, boolean withItsFiles) {
        parent = commit;
        replaces = !withItsFiles;
        return this;
    }

    /** Whether git refuses a path because of one of its names. */
    public static boolean isForbidden(String path) {
        return Stream.of(path.split("/")).anyMatch(name -> OF_GIT.matcher(name).matches());
    }

    void commit(
            long mark,
            String author,
            String host,
            long seconds,
            String message,
            Set<String> removed,
            Map<String, byte[]> changed)
            throws IOException {
        line("commit " + branch);
        line("mark :" + mark);
        String name = plain(author);
        // A user of Proxmox's API has a realm already, such as alice@pve.
        String address = name.contains("@") ? name : name + "@" + plain(host);
        String person = name + " <" + address + "> " + seconds + " +0000";
        line("author " + person);
        line("committer " + person);
        data((message + "\n").getBytes(StandardCharsets.UTF_8));
        if (parent != null) {
            line("from " + parent);
            parent = null;
        }
        if (replaces) {
            line("deleteall");
            replaces = false;
        }
        for (String path : removed) {
            line("D " + quoted(path));
        }
        for (Map.Entry<String, byte[]> file : changed.entrySet()) {
            line("M 100644 inline " + quoted(file.getKey()));
            data(file.getValue());
        }
        line("");
    }

    /** Ends the stream; without this, git reports it as truncated. */
    void end() throws IOException {
        line("done");
        out.flush();
    }

    private static String plain(String name) {
        return name.replaceAll("[<>]|" + Printable.CONTROL.pattern(), "?");
    }

    private void data(byte[] bytes) throws IOException {
        line("data " + bytes.length);
        out.write(bytes);
        line("");
    }

    private void line(String text) throws IOException {
        out.write(text.getBytes(StandardCharsets.UTF_8));
        out.write('\n');
    }

    /** Quotes a path as in C, because names are bytes and may contain any except NUL and slash. */
    private static String quoted(String path) {
        StringBuilder text = new StringBuilder("\"");
        for (byte b : Names.toBytes(path)) {
            char c = (char) (b & 0xff);
            if (c == '"' || c == '\\') {
                text.append('\\').append(c);
            } else if (c < ' ' || c > '~') {
                text.append('\\').append(String.format("%03o", (int) c));
            } else {
                text.append(c);
            }
        }
        return text.append('"').toString();
    }
}
