package org.jpmxcfs.fuse.cli.options;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.Stream;
import org.jpmxcfs.fuse.cli.options.CallingProgram.Ancestor;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Each case lists the ancestors of a command, the parent first. */
class CallingProgramTest {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "bash < sshd",
                "bash --login < login < perl /usr/bin/pvedaemon",
                "bash --rcfile mine -o vi < tmux",
                "bash --norc +o history -ic line < bash test.sh",
                "sudo jpmxcfs < sudo jpmxcfs < zsh",
                "bash --login -c jpmxcfs < sudo -i jpmxcfs < bash",
                "timeout 60 jpmxcfs < bash",
                "some-future-wrapper jpmxcfs < fish",
                "bash -c jpmxcfs < sshd < systemd",
                "systemd"
            })
    void shouldTakeTheCallerForAPersonWithoutEvidenceOfAScript(String ancestors) {
        assertFalse(CallingProgram.isScript(parse(ancestors)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "bash restore.sh < bash",
                "dash -e ./restore.sh -i < bash",
                "bash -euo pipefail restore.sh < bash",
                "sudo jpmxcfs < bash restore.sh < bash",
                "dash -c jpmxcfs < python3.11 restore.py < bash",
                "dash -c jpmxcfs < make < bash",
                "dash /var/lib/dpkg/info/jpmxcfs.prerm remove < dpkg < apt < bash"
            })
    void shouldRecognizeAScriptAlsoBehindAWrapper(String ancestors) {
        assertTrue(CallingProgram.isScript(parse(ancestors)));
    }

    private static List<Ancestor> parse(String ancestors) {
        return Stream.of(ancestors.split(" < "))
                .map(line -> List.of(line.split(" ")))
                .map(words -> new Ancestor(words.get(0), words.subList(1, words.size())))
                .toList();
    }
}
