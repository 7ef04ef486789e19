package Jpmxcfs::Daemon;

# Asks the daemon of jpmxcfs on this node. pvedaemon has three workers, and each login needs one: so only one request
# is open at a time, and it has two seconds in all. No signal or timer of pvedaemon is touched.

use strict;
use warnings;

use Fcntl qw(:flock O_CREAT O_WRONLY);
use IO::Handle;
use IO::Select;
use JSON::PP ();
use Socket qw(AF_UNIX MSG_NOSIGNAL SOCK_STREAM pack_sockaddr_un);
use Time::HiRes qw(CLOCK_MONOTONIC clock_gettime);

use PVE::Cluster;
use PVE::Exception;
use PVE::INotify;

our $DIRECTORY = '/run/jpmxcfs';

# A node that has a history says so under this key of the cluster's status, with the time.
our $STATUS_KEY = 'jpmxcfs-history';

# The versions of the tree whose steps it has, as "covers AFTER-LAST@END ...". An orderly stop removes the key.
our $PERIODS_KEY = 'jpmxcfs-periods';

our $REFUSED = 409;

my $SECONDS_MAX = 2;
my $LOCK_SECONDS_MAX = 0.2;
my $LOCK_SECONDS_STEP = 0.02;
my $REPLY_BYTES_MAX = 4 << 20;
my ($BUSY, $UNAVAILABLE) = (429, 503);

sub socket_path { return "$DIRECTORY/etc-pve.socket" }

sub is_here { return -S socket_path() }

sub now { return clock_gettime(CLOCK_MONOTONIC) }

# The message becomes the status line of HTTP.
sub fail {
    my ($status, $message, %details) = @_;
    die PVE::Exception->new(($message =~ s/[^ -~]/?/gr) . "\n", code => $status, %details);
}

sub unavailable {
    my ($reason) = @_;
    my $node = PVE::INotify::nodename();
    return fail($UNAVAILABLE, "jpmxcfs on $node $reason; see 'jpmxcfs health' there");
}

# The lock lasts as long as the handle. Whoever can open the file can lock it.
sub take_turn {
    sysopen(my $lock, "$DIRECTORY/history-tab.lock", O_WRONLY | O_CREAT, oct 600)
        or unavailable("has no lock file: $!");
    my $deadline = now() + $LOCK_SECONDS_MAX;
    until (flock($lock, LOCK_EX | LOCK_NB)) {
        fail($BUSY, 'the history is busy with another request; try again') if now() > $deadline;
        Time::HiRes::sleep($LOCK_SECONDS_STEP);
    }
    return $lock;
}

sub seconds_until {
    my ($deadline) = @_;
    my $seconds = $deadline - now();
    return $seconds > 0 ? $seconds : unavailable("does not answer within $SECONDS_MAX s");
}

sub exchange {
    my ($line, $deadline) = @_;
    socket(my $daemon, AF_UNIX, SOCK_STREAM, 0) or unavailable("cannot be asked: $!");
    $daemon->blocking(0);
    connect($daemon, pack_sockaddr_un(socket_path())) or unavailable("does not run: $!");
    my $ready = IO::Select->new($daemon);
    while (length $line) {
        $ready->can_write(seconds_until($deadline)) or next;
        my $sent = send($daemon, $line, MSG_NOSIGNAL) // unavailable("took no request: $!");
        substr($line, 0, $sent, '');
    }
    my $reply = '';
    while (substr($reply, -1) ne "\n") {
        $ready->can_read(seconds_until($deadline)) or next;
        sysread($daemon, $reply, 1 << 16, length $reply) or unavailable('has closed the connection');
        fail($REFUSED, 'the answer is too large; set a filter') if length $reply > $REPLY_BYTES_MAX;
    }
    return $reply;
}

# An announcement outlasts its daemon, so it tells a stopped daemon from none.
sub why_absent {
    my $times = PVE::Cluster::get_node_kv($STATUS_KEY);
    my $here = PVE::INotify::nodename();
    my $members = PVE::Cluster::get_members() // {};
    my @nodes = exists $times->{$here} ? $here : sort keys %$times;
    my $stopped = join ', ', grep { $_ eq $here || ($members->{$_} // {})->{online} } @nodes;
    return "jpmxcfs on $stopped is stopped; start it there, an observer with 'systemctl start jpmxcfs-observe'"
        if $stopped;
    my $offline = join ', ', @nodes;
    return "the history is on $offline, which $here cannot reach; see 'pvecm status'" if $offline;
    return 'no node records a history; install the packages jpmxcfs and jpmxcfs-proxmox-ui,'
        . " and run 'jpmxcfs observe --install'";
}

# Returns the result of a request. Each failure is an exception of Proxmox's API.
sub ask {
    my ($request) = @_;
    fail($UNAVAILABLE, why_absent()) if !is_here();
    my $deadline = now() + $SECONDS_MAX;
    my $lock = take_turn();
    my $reply = JSON::PP::decode_json(exchange(JSON::PP::encode_json($request) . "\n", $deadline));
    close $lock;
    my $refusal = $reply->{refusal} or return $reply->{result};
    return fail($refusal->{retry} ? $BUSY : $REFUSED, join('; ', grep { length } @$refusal{qw(reason remedy)}));
}

1;
