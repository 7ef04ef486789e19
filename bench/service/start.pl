#!/usr/bin/perl
# Runs a daemon as jpmxcfs.service does, without systemd, for tests and benchmarks (as root):
#   bench/service/start.pl COMMAND...
# Some code runs only with NOTIFY_SOCKET, in a control group of that name. This process becomes the command. A second
# process, the supervisor, reads the socket, and removes the group when it is empty. It does not keep the mount's
# descriptor, so a kill ends the mount. Only modules of perl-base may be used.
use strict;
use warnings;
use Cwd qw(abs_path);
use POSIX qw(setsid);
use Socket qw(AF_UNIX SOCK_DGRAM pack_sockaddr_un);

my $UNIT = 'jpmxcfs.service';
my $SCRIPT = abs_path(__FILE__);

sub lines_of {
    my ($path) = @_;
    open(my $file, '<', $path) or die "$path: $!\n";
    my @lines = <$file>;
    close $file;
    chomp @lines;
    return @lines;
}

# Changes to the root of the unified hierarchy. In a container that is read-only or missing, so a short-lived mount
# namespace provides it. A new mount would reset the options of an existing hierarchy, hence the remount.
sub enter_hierarchy {
    my ($point) = map { $_->[1] } grep { $_->[2] eq 'cgroup2' } map { [split] } lines_of('/proc/self/mounts');
    if (defined $point && POSIX::access($point, POSIX::W_OK())) {
        chdir $point or die "$point: $!\n";
        return;
    }
    my @mount = defined $point ? ('-o', 'remount,bind,rw', $point) : ('-t', 'cgroup2', 'none', '/sys/fs/cgroup');
    my $script = 'mount "$@" && cd "$0" && echo mounted && exec sleep 600';
    my $pid = open(my $helper, '-|', 'unshare', '--mount', 'sh', '-c', $script, $mount[-1], @mount)
        or die "unshare: $!\n";
    my $is_entered = defined(readline $helper) && chdir "/proc/$pid/cwd";
    kill 'KILL', $pid;
    close $helper;
    die "$SCRIPT: control groups are not writable: run as root, in a container with CAP_SYS_ADMIN\n" if !$is_entered;
    return;
}

sub is_populated {
    my ($events) = @_;
    sysseek($events, 0, 0) && sysread($events, my $text, 4096) or return 0;
    return $text =~ /^populated 1$/m;
}

# Moves the daemon into its group, and discards its notifications until the group is empty.
sub serve {
    my ($name, $daemon) = @_;
    socket(my $socket, AF_UNIX, SOCK_DGRAM, 0) or die "socket: $!\n";
    # The module pads the address, and an abstract name ends only where the address does.
    bind($socket, substr(pack_sockaddr_un("\0$name"), 0, 3 + length $name)) or die "bind: $!\n";
    open(my $members, '>', "$name/$UNIT/cgroup.procs") or die "$name/$UNIT: $!\n";
    syswrite($members, $daemon) or die "$name/$UNIT: $!\n";
    close $members;
    open(my $events, '<', "$name/$UNIT/cgroup.events") or die "$name/$UNIT: $!\n";
    syswrite(STDOUT, "ready\n");
    while (is_populated($events)) {
        vec(my $readable = '', fileno $socket, 1) = 1;
        vec(my $changed = '', fileno $events, 1) = 1;
        next if select($readable, undef, $changed, undef) <= 0;
        recv($socket, my $message, 4096, 0) if vec($readable, fileno $socket, 1);
    }
    close $events;
    return;
}

sub supervise {
    my ($name, $daemon) = @_;
    local $SIG{PIPE} = 'IGNORE';    # the daemon may be killed at any moment
    enter_hierarchy();
    my $is_served = eval {
        mkdir $_ or die "control group $_: $!\n" for $name, "$name/$UNIT";
        serve($name, $daemon);
        1;
    };
    rmdir $_ for "$name/$UNIT", $name;
    die $@ if !$is_served;
    return;
}

# The supervisor must outlive the daemon, and not count as its child. So it has a session of its own, and lacks the
# variable TMPDIR, by which bench/run finds the processes to kill.
sub start_supervisor {
    my ($name) = @_;
    my $daemon = $$;
    my $pid = open(my $answer, '-|') // die "fork: $!\n";
    if ($pid == 0) {
        exit 0 if fork // die "fork: $!\n";
        setsid();
        delete $ENV{TMPDIR};
        exec $^X, $SCRIPT, '--supervise', $name, $daemon or die "$^X: $!\n";
    }
    my $is_ready = defined readline $answer;
    close $answer;
    return $is_ready;
}

die "usage: $SCRIPT COMMAND...\n" if !@ARGV;
if ($ARGV[0] eq '--supervise') {
    supervise(@ARGV[1, 2]);
    exit 0;
}
my $name = 'jpmxcfs-' . (lines_of('/proc/sys/kernel/random/uuid'))[0];
start_supervisor($name) or exit 1;
local $ENV{NOTIFY_SOCKET} = "\@$name";
# The daemon and the launcher must not reach the systemd of this machine.
local $ENV{PATH} = ($SCRIPT =~ s{[^/]+$}{bin}r) . ":$ENV{PATH}";
exec { $ARGV[0] } @ARGV or die "$ARGV[0]: $!\n";
