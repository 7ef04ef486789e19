# shellcheck shell=bash
# For preparations: a node that pmxcfs serves, on which 'jpmxcfs observe --install' works.
# Without JPMXCFS_PEER, that command starts a mount of jpmxcfs, which stands for both programs.
mount -t tmpfs none /usr/local/lib
mkdir -p /run/systemd/system /etc/pve /var/lib/pve-cluster
install "${BASH_SOURCE[0]%/*}/observer-systemctl.sh" /root/fuse/bin/systemctl
unset -f systemctl

export DATA=/var/lib/pve-cluster # the directory with the history
if [[ -n ${JPMXCFS_PEER:-} ]]; then
    DATA=/var/lib/jpmxcfs/observed
    "$JPMXCFS_PEER" -l
fi

# The package has tests of its own.
apt() { :; }

# What the reader does at a terminal: answers a question, or ends a command.
jpmxcfs() {
    case $* in
        'history redact'*) command jpmxcfs "$@" --yes <<<MadeUpPassword ;;
        'observe --install'*) command jpmxcfs "$@" --yes ;;
        watch* | 'log --follow'*) timeout 5 jpmxcfs "$@" || (($? == 124)) ;;
        *) command jpmxcfs "$@" ;;
    esac
}

# Creates directories, and gives the observer time to watch them for writers.
make_directories() {
    mkdir -p "$@"
    sleep 2
}

# Runs the Perl code $4 in /etc/pve, as the task of the user $1 with the type $2 and the id $3. Like a real task, it
# saves by a rename, and lasts long enough for an observer to name it.
task() (
    cd /etc/pve || exit
    echo 4294967295 2>/dev/null >/proc/self/loginuid || true
    perl -e '
        use autodie;
        sub save { open(my $file, ">", "$_[0].tmp.$$"); print $file $_[1]; close $file; rename "$_[0].tmp.$$", $_[0] }
        sub edit { my $text = do { local (@ARGV, $/) = $_[0]; <> }; close ARGV; save($_[0], $text =~ s/$_[1]/$_[2]/r) }
        my ($user, $type, $id, $code) = @ARGV;
        open(my $stat, "<", "/proc/self/stat");
        my $start = (split / /, <$stat>)[21];
        $0 = sprintf("task UPID:node1:%08X:%08X:%08X:%s:%s:%s:", $$, $start, time, $type, $id, $user);
        eval "$code; sleep 1" or die $@;' "$@"
)
