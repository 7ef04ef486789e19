#!/usr/bin/perl
# Reads /etc/pve/probe every 10 ms around the shell command in the arguments, until reads have worked for two seconds
# after its end. Prints the number of failed reads, and the longest time without a successful one, in seconds.
use strict;
use warnings;
use POSIX qw(WNOHANG);

# Seconds, in steps of 10 ms. A minimal Debian has no Time::HiRes.
sub now {
    open(my $file, '<', '/proc/uptime') or die "/proc/uptime: $!\n";
    my ($seconds) = split ' ', <$file>;
    close($file);
    return $seconds;
}

sub can_read {
    open(my $file, '<', '/etc/pve/probe') or return 0;
    my $line = <$file>;
    close($file);
    return defined $line;
}

can_read() or die "/etc/pve/probe cannot be read\n";
my ($failed, $longest, $begin) = (0, 0, now());
my ($last_read, $good_since, $has_ended) = ($begin, $begin, 0);
my $child = fork // die "fork: $!\n";
exec('sh', '-c', "@ARGV") or die "sh: $!\n" if $child == 0;
until ($has_ended && $last_read - $good_since > 2) {
    if (can_read()) {
        $longest   = now() - $last_read if now() - $last_read > $longest;
        $last_read = now();
    } else {
        $failed++;
        $good_since = now();
        die "the mount has not come back\n" if now() - $last_read > 120;
    }
    if (!$has_ended && waitpid($child, WNOHANG) == $child) {
        die "@ARGV: failed\n" if $? != 0;
        ($has_ended, $good_since) = (1, now());
    }
    select(undef, undef, undef, 0.01);    ## no critic (ProhibitSleepViaSelect)
}
printf "%d %.2f\n", $failed, $longest;
