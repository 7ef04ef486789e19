package org.jpmxcfs.fuse.cli.commands;

import java.io.IOException;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import org.jpmxcfs.fuse.cli.options.JsonOption;
import org.jpmxcfs.fuse.cli.options.LoginLink;
import org.jpmxcfs.fuse.cli.options.NodeMountOption;
import org.jpmxcfs.fuse.cli.options.TreeMountOption;
import org.jpmxcfs.fuse.cli.text.CommandGroup;
import org.jpmxcfs.fuse.cli.text.Facts;
import org.jpmxcfs.fuse.cli.text.PrintingCommand;
import org.jpmxcfs.fuse.http.access.AccessTokens;
import org.jpmxcfs.fuse.http.access.OpenSecrets;
import org.jpmxcfs.log.util.UserException;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

@Command(
        name = "web",
        description = {
            "Print a link that logs you in to the web UI.",
            "It works once, within 5 minutes. Run it as root, or as the user who started the daemon. The daemon needs --web."
        },
        subcommands = WebCommand.TokenCommand.class,
        footer = {"  jpmxcfs web", "  jpmxcfs web token add backup --read-only"})
public final class WebCommand extends PrintingCommand {
    @Mixin private NodeMountOption mountPoint;
    @Mixin private JsonOption json;

    private record Login(String url, long validSeconds) {}

    @Override
    protected void run() throws IOException {
        String link = LoginLink.of(mountPoint.path());
        if (json.isWanted()) {
            json.print(new Login(link, OpenSecrets.CODE_VALID.toSeconds()));
            return;
        }
        out.println(link);
        // Not on the output: scripts take that for the link.
        err.println(
                "open it within %s minutes; it works once, and gives full access to the web UI"
                        .formatted(OpenSecrets.CODE_VALID.toMinutes()));
    }

    @Command(
            name = "token",
            description = "Let programs use /api/v1 of all nodes of the cluster.",
            footer = {
                "  jpmxcfs web token add backup --read-only --valid=30d",
                "  curl -H \"Authorization: Bearer TOKEN\" http://127.0.0.1:5411/api/v1/status"
            })
    static final class TokenCommand extends CommandGroup {
        private record Tokens(List<AccessTokens.Known> tokens) {}

        private record Added(String name, boolean readOnly, String token) {}

        private record Removed(String removed) {}

        @Command(
                name = "add",
                description = {
                    "Create and print a token with which a program can use /api/v1 of all nodes.",
                    "The tree keeps only a hash of it: it cannot be shown again."
                },
                footer = "  jpmxcfs web token add backup --read-only --valid=30d")
        void add(
                @Parameters(paramLabel = "NAME", description = "Name of the token.") String name,
                @Option(names = "--read-only", description = "Allow no changes, and hide secrets.")
                        boolean isReadOnly,
                @Option(
                                names = "--valid",
                                paramLabel = "DURATION",
                                description =
                                        "Period of validity: 30m, 1h, 7d; up to 30d (default: until"
                                                + " removed).")
                        Duration valid,
                @Mixin TreeMountOption mount,
                @Mixin JsonOption json)
                throws IOException {
            if (!AccessTokens.NAME.matcher(name).matches()) {
                throw new UserException(
                        "'%s' cannot be the name of a token: use up to 41 letters, digits, hyphens and underscores"
                                .formatted(name));
            }
            Optional<Duration> validity = Optional.ofNullable(valid);
            String token = tokens(mount).add(name, isReadOnly, validity, new SecureRandom());
            if (json.isWanted()) {
                json.print(new Added(name, isReadOnly, token));
            } else {
                out().println(token);
            }
        }

        @Command(
                name = "list",
                description = "List the tokens of programs, without their secrets.",
                footer = "  jpmxcfs web token list --json")
        void list(@Mixin TreeMountOption mount, @Mixin JsonOption json) throws IOException {
            Tokens all = new Tokens(tokens(mount).list());
            if (json.isWanted()) {
                Facts.print(all, true, out());
            } else if (all.tokens.isEmpty()) {
                err().println("jpmxcfs: there is no token; 'jpmxcfs web token add NAME' makes one");
            } else {
                Facts.printTable(all.tokens, out(), "name", "readOnly", "expires");
            }
        }

        @Command(
                name = "remove",
                description = "Revoke a program's token, at once and on all nodes.",
                footer = "  jpmxcfs web token remove backup")
        void remove(
                @Parameters(paramLabel = "NAME", description = "Name of the token.") String name,
                @Mixin TreeMountOption mount,
                @Mixin JsonOption json)
                throws IOException {
            if (!tokens(mount).remove(name)) {
                throw new UserException(
                        "there is no token '%s'; 'jpmxcfs web token list' shows which there are"
                                .formatted(name));
            }
            json.print(new Removed(name));
        }

        private static AccessTokens tokens(TreeMountOption mount) throws UserException {
            return new AccessTokens(mount.find().files(), InstantSource.system());
        }
    }
}
