# What Proxmox's HA and statistics do in the mount every 5 s, until /run/enough exists. Each call must succeed. The last
# line is the number of rounds, and the longest time between two renewals of the lock in ms: after 60 s without one, the
# watchdog resets the node.
use strict;
use warnings;
use POSIX ();

my $node = (POSIX::uname())[1];
my ($rounds, $longest, $renewed) = (0, 0, 0);

chdir '/etc/pve' or die "cd: $!";

sub must {
    my ($done, $what) = @_;
    $done or die "HA, round $rounds: $what: $!\n";
}

sub content {
    my ($name) = @_;
    must(open(my $file, '<', $name), "open $name");
    local $/;
    my $text = <$file>;
    must(close($file), "read $name");
    return $text // '';
}

sub replace {
    my ($name, $text) = @_;
    my $fresh = "$name.tmp.$$";
    must(open(my $file, '>', $fresh), "create $fresh");
    must(print($file $text) && close($file), "write $fresh");
    must(rename($fresh, $name), "rename $fresh");
}

mkdir 'ha';
mkdir 'nodes';
mkdir "nodes/$node";
my $lock = "priv/lock/ha_agent_${node}_lock";
my $manager = 'priv/lock/ha_manager_lock';
must(mkdir($lock), 'lock');
my $manages = mkdir $manager; # one of the nodes does

my $is_last;
until ($is_last) {
    $is_last = $rounds > 0 && -e '/run/enough'; # one renewal follows the last handover
    $rounds++;
    must(utime(0, time, $lock), 'renew the lock');
    my $now = 10 * (POSIX::times())[0];
    $longest = $now - $renewed if $renewed && $now - $renewed > $longest;
    $renewed = $now;

    my $state = qq({"mode":"active","results":{},"state":"active","timestamp":$rounds}\n);
    replace("nodes/$node/lrm_status", $state);
    content("nodes/$node/lrm_status") eq $state or die "HA, round $rounds: the state is another one\n";
    if ($manages) {
        must(utime(0, time, $manager), 'renew the lock of the manager');
        replace('ha/manager_status', $state);
    }

    content($_) for '.version', '.members', '.vmlist', '.rrd';
    must(opendir(my $nodes, 'nodes'), 'list the nodes');
    for my $each (grep { !/^\./ } readdir $nodes) {
        must(-d "nodes/$each", "look at $each");
        content($_) for glob "nodes/$each/qemu-server/*.conf";
    }
    -e '/run/enough' or select undef, undef, undef, 0.25 for 1 .. 20;
}
rmdir $lock;
rmdir $manager if $manages;
printf "%d %d\n", $rounds, $longest;
