# shellcheck shell=bash
# The command `test` of a checkout: installs the tools of tests, runs Maven, and sums up its output. Uses the functions
# of prepare.sh, and the variables of its caller.
# shellcheck disable=SC2154

# --- the tools ----------------------------------------------------------------------------------

# Installs the tools that tests use, if it can. A test is skipped if its tool is missing.
install_for_tests() {
    local missing=()
    can_install || return 0
    find_missing_for_tests "$@"
    # A subshell, since a failure ends it: root may have no network.
    ((${#missing[@]} == 0)) || (install_packages "${missing[@]}") || say "going on without these packages"
}

# Adds to `missing` what the tests of the chosen tier need.
find_missing_for_tests() {
    command -v sqlite3 >/dev/null || missing+=('tests read the database with it|sqlite3')
    has_library libqb.so.100 || missing+=('tests of the IPC service|libqb100')
    has_library librrd.so.8 || missing+=('tests of the archive of samples|librrd8t64|librrd8')
    command -v rrdtool >/dev/null || missing+=('tests of the archive of samples|rrdtool')
    command -v rrdcached >/dev/null || missing+=('tests of the archive of samples|rrdcached')
    command -v openssl >/dev/null || missing+=('tests of certificates|openssl')
    has_library libfuse.so.2 || missing+=('to mount|libfuse2t64|libfuse2')
    command -v git >/dev/null || missing+=('tests of the history as git|git')
    command -v python3 >/dev/null || missing+=('tests of the mount|python3')
    # Bash has a kill of its own, other programs do not.
    type -P kill >/dev/null || missing+=('tests that stop a process|procps')
    command -v mkfs.ext4 >/dev/null || missing+=('tests of full disks|e2fsprogs')
    command -v mkfs.btrfs >/dev/null || missing+=('tests of full disks|btrfs-progs')
    command -v mkfs.xfs >/dev/null || missing+=('tests of power cuts|xfsprogs')
    command -v fusermount >/dev/null || missing+=('tests without root|fuse3')
    command -v strace >/dev/null || missing+=('tests of failing disks|strace')
    command -v cc >/dev/null || missing+=('tests of crashes|gcc')
    [[ -e /usr/include/stdio.h ]] || missing+=('tests of crashes|libc6-dev')
    command -v curl >/dev/null || missing+=('tests of the interface for programs|curl')
    [[ -e /etc/services ]] || missing+=('tests of firewall rules|netbase')
    [[ $tests == short || -s /etc/machine-id ]] || missing+=('tests of backups need /etc/machine-id|systemd')
    perl -MJSON::PP -MTime::HiRes -e 1 2>/dev/null || missing+=('tests of the History tab|perl')
    command -v patch >/dev/null || missing+=('tests of differences|patch')
    command -v killall >/dev/null || missing+=('tests that stop a process by its name|psmisc')
    command -v nsenter >/dev/null || missing+=('tests of a cluster|util-linux')
    command -v ip >/dev/null || missing+=('tests of a cluster|iproute2')
    command -v nft >/dev/null || missing+=('tests of a cluster|nftables')
    [[ $tests == short || " $* " == *' -DskipITs '* ]] || find_missing_for_whole_suite
}

find_missing_for_whole_suite() {
    command -v systemd-analyze >/dev/null || missing+=('tests of the service|systemd')
    command -v systemd-nspawn >/dev/null || missing+=('tests of the package|systemd-container')
    command -v debootstrap >/dev/null || missing+=('tests of the package|debootstrap')
    command -v apt-ftparchive >/dev/null || missing+=('tests of the repository|apt-utils')
    command -v gpg >/dev/null || missing+=('tests of the repository|gpg')
    command -v gpg-agent >/dev/null || missing+=('tests of the repository|gpg-agent')
    type -P corosync >/dev/null || missing+=('tests of the Corosync engine|corosync')
    command -v chromium >/dev/null || missing+=('tests of the page|chromium')
    command -v chromedriver >/dev/null || missing+=('tests of the page|chromium-driver')
}

# --- the tests ----------------------------------------------------------------------------------

# Reads the arguments of `test`, and sets for_maven to those that Maven gets. Sets tests to "short" if the tools of the
# quick tier are enough, else to "whole".
choose_tests() {
    local word last='' modules unit=none integration=none
    tests=short
    # To Maven, fuse is only the parent of these.
    modules=$(IFS=, && set -- fuse/{app,base,cluster,daemon,history,mount,proxmox,system-tests} && echo "$*")
    for_maven=()
    for word in "$@"; do
        if [[ $last =~ ^(-pl|--projects)$ || $word =~ ^(-pl|--projects)= ]]; then
            word=$(sed -E "s#(^|[=,])(fuse|(org.jpmxcfs)?:jpmxcfs-fuse)(,|\$)#\1$modules\4#" <<<"$word")
        fi
        [[ $last != --long || $word == -* ]] || word=--long=$word
        last=$word
        case $word in
            --all) tests=whole for_maven+=(-Pall) ;;
            --long) tests=whole for_maven+=(-Plong) ;;
            --long=*)
                require_subject "${word#*=}"
                tests=whole for_maven+=(-Plong -Dsubject="${word#*=}")
                ;;
            -Pall | -Plong) tests=whole for_maven+=("$word") ;;
            -Dit.test=*) tests=whole integration=${word#*=} ;;
            -Dtest=*) unit=${word#*=} ;;
            *) for_maven+=("$word") ;;
        esac
    done
    # Only the named tests run, in whichever module they are.
    [[ $unit == none && $integration == none ]] ||
        for_maven+=(-Dtest="$unit" -Dit.test="$integration" -D{surefire,failsafe}.failIfNoSpecifiedTests=false)
}

# Ends the script unless $1 is a subject of the annotation LongTest.
require_subject() {
    local subjects
    subjects=$(sed -nE 's/^ +([A-Z]+),?$/\L\1/p' "$root/log/src/test/java/org/jpmxcfs/log/LongTest.java")
    grep -qixF -- "$1" <<<"$subjects" || die "no long test has the subject '$1': give one of ${subjects//$'\n'/, }" 2
}

# Runs `mvn verify` with these further arguments. A test that fails ends neither its module nor those behind it, and it
# does not run again.
run_tests() {
    local log=$root/target/test.log status=0 seed=1 # the default of the class TestSeed
    [[ ! " $* " =~ \ -Dseed=([^ ]*) ]] || seed=${BASH_REMATCH[1]}
    mkdir -p "$root/target" && : >"$log"
    [[ $tests == whole || $* == *-Dtest=* ]] || say "this is the quick tier; 'fuse/bin/jpmxcfs test --all' runs more"
    say "running the tests with Maven, Java $java_version and -Dseed=$seed; the whole output goes to $log"
    run_maven verify --fail-at-end -Dmaven.test.failure.ignore=true "$@" | show_tests "$log" || status=$?
    give_to_owner
    if [[ $status == 0 && $* == *-Dtest=* ]] && ! grep -q '\] Running ' "$log"; then
        die "no test has that name: give a class, or CLASS#METHOD, as -Dtest=NAME; if it ends with IT, as -Dit.test=NAME" 2
    fi
    summarize_tests "$log" "$status" "$seed"
}

# Prints Surefire's lines as they come, where Maven is, and the stacks of the threads of a test that hangs.
show_tests() {
    local line is_stack=
    while IFS= read -r line; do
        printf '%s\n' "$line" >>"$1"
        case $line in
            \"*RUNNABLE | \"*WAITING | \"*BLOCKED) is_stack=true ;;
            $'\tat '*) ;;
            *) is_stack= ;;
        esac
        case $line in
            *'Building jpmxcfs'* | *'Tests run:'* | '[ERROR]'* | *BENCH*) printf '%s\n' "$line" ;;
            *) [[ -z $is_stack ]] || printf '%s\n' "$line" ;;
        esac
    done
}

# Prints each reason for a skip in the log $1, with the classes that it concerns. SkipReporter writes these lines.
list_skipped() {
    sed -nE 's/.*\[SKIPPED\] ([^:]+): (.*)/\2\t\1/p' "$1" | LC_ALL=C sort -u | awk -F '\t' '
        $1 != reason { reason = $1; printf "%s  %s: %s", (NR > 1 ? "\n" : ""), reason, $2; next }
        { printf ", %s", $2 }
        END { if (NR > 0) print "" }'
}

# Prints the twenty classes in the log $1 that took longest, with their seconds.
list_slowest() {
    sed -nE 's/.*Tests run: .* Time elapsed: ([0-9]+)[0-9.]* s .*-- in .*\.([^.]+)$/\1 \2/p' "$1" |
        awk '$1 > 0 { sum[$2] += $1 } END { for (name in sum) printf "%6d s  %s\n", sum[name], name }' |
        sort -k 1,1nr -k 3 | sed -n 1,20p
}

# Says how it ended; fails where a test failed, or where Maven did with the status $2. $3 is the seed.
summarize_tests() {
    local line slowest skipped run=0 failed=0 names=() modules=
    while IFS= read -r line; do
        if [[ $line =~ Tests\ run:\ ([0-9]+),\ Failures:\ ([0-9]+),\ Errors:\ ([0-9]+),\ Skipped:\ ([0-9]+)$ ]]; then
            run=$((run + BASH_REMATCH[1] - BASH_REMATCH[4]))
            failed=$((failed + BASH_REMATCH[2] + BASH_REMATCH[3]))
        elif [[ $line =~ ^\[ERROR\]\ +([A-Za-z]+(Test|IT)[.:>$].*) ]]; then
            names+=("${BASH_REMATCH[1]:0:400}")
        elif [[ $line =~ ^\[INFO\]\ (jpmxcfs.*[a-z])\ \.+\ SKIPPED ]]; then
            modules+=", ${BASH_REMATCH[1]}"
        fi
    done <"$1"
    slowest=$(list_slowest "$1")
    [[ -z $slowest ]] || say "these classes took longest, beside other tests:"$'\n'"$slowest"
    skipped=$(list_skipped "$1")
    [[ -z $skipped ]] || say "skipped some or all tests of these classes:"$'\n'"$skipped"
    [[ -z $modules ]] || say "skipped these modules, since an earlier one failed: ${modules:2}"
    if ((failed == 0 && $2 == 0)); then
        say "$run tests passed in $SECONDS s${skipped:+; others were skipped, see above}"
        return 0
    fi
    say "FAILED after $SECONDS s: $failed of $run tests, with -Dseed=$3; the whole output is in $1"
    ((${#names[@]} == 0)) || printf '  %s\n' "${names[@]}" | sort -u >&2
    (($2 == 0)) || say "Maven itself failed with status $2: the first lines that begin with [ERROR] say why"
    return 1
}
