# A client of the mount, number $ARGV[0], that works until /run/enough exists. Each call must succeed, and must show
# what one daemon would show. The last line is the number of rounds, of locks taken, and the longest round in ms.
use strict;
use warnings;
use Errno;
use Fcntl;
use POSIX ();

my ($number, $clients) = @ARGV;
my $own = "client$number";
my ($round, $locks, $longest) = (0, 0, 0);
my (%seen, @old);

chdir '/etc/pve' or die "cd: $!";

sub must {
    my ($done, $what) = @_;
    $done or die "client $number, round $round: $what: $!\n";
}

sub content {
    my ($name) = @_;
    must(sysopen(my $file, $name, O_RDONLY), "open $name");
    must(defined sysread($file, my $text, 1 << 20), "read $name");
    return $text;
}

# Writes a new file over an old one, as Proxmox's tools do.
sub replace {
    my ($name, $text) = @_;
    must(sysopen(my $file, "$name.tmp", O_WRONLY | O_CREAT | O_EXCL), "create $name.tmp");
    must(syswrite($file, $text) == length $text, "write $name.tmp");
    must(close($file), "close $name.tmp");
    must(rename("$name.tmp", $name), "rename $name.tmp");
}

mkdir $own or die "mkdir: $!";
replace("$own/state", 0);
must(sysopen(my $log, "$own/log", O_WRONLY | O_CREAT | O_APPEND), 'open log');
must(sysopen(my $counted, "$own/counted", O_RDWR | O_CREAT), 'open counted');

my $is_last;
until ($is_last) {
    $is_last = -e '/run/enough'; # one whole round follows the last handover
    my $begin = (POSIX::times())[0];
    $round++;
    # A file that stays open.
    must(syswrite($log, "$round\n"), 'append');
    must(defined sysseek($counted, 0, 0) && syswrite($counted, sprintf '%9d', $round), 'overwrite');
    must(defined sysseek($counted, 0, 0) && sysread($counted, my $count, 9), 'read again');
    $count == $round or die "client $number: wrote $round and reads $count\n";

    # A file that is replaced while it is open keeps its content.
    must(sysopen(my $old, "$own/state", O_RDONLY), 'open the state');
    push @old, [$old, $round - 1];
    replace("$own/state", $round);
    content("$own/state") == $round or die "client $number: the state is not $round\n";
    if (@old > 5) {
        my ($file, $was) = @{shift @old};
        must(sysread($file, my $text, 100), 'read a replaced file');
        $text eq $was or die "client $number: a replaced file had $was, and has $text\n";
    }

    # What others write never goes back.
    my $other = int rand $clients;
    if (-e "client$other/state") {
        my $text = content("client$other/state");
        $text >= ($seen{$other} // 0) or die "client $number: client $other had $seen{$other}, and has $text\n";
        $seen{$other} = $text;
    }

    # A change that is made twice fails the second time.
    must(mkdir("$own/once"), 'mkdir');
    must(opendir(my $names, $own), 'open the directory');
    my @names = sort grep { !/^\./ } readdir $names;
    "@names" eq 'counted log once state' or die "client $number: the directory has @names\n";
    must(rmdir("$own/once"), 'rmdir');

    # One client at a time increases the counter.
    if (mkdir 'priv/lock/counter') {
        replace('counter', content('counter') + 1);
        $locks++;
        must(rmdir('priv/lock/counter'), 'unlock');
    } else {
        must($!{EEXIST}, 'lock');
    }
    my $took = 10 * ((POSIX::times())[0] - $begin);
    $longest = $took if $took > $longest;
    # Eight of them keep a call under way most of the time.
    select undef, undef, undef, -e '/run/slowly' ? 1 : 0.15 unless $is_last;
}
my $lines = () = content("$own/log") =~ /\n/g;
$lines == $round or die "client $number: appended $round lines, and finds $lines\n";
printf "%d %d %d\n", $round, $locks, $longest;
