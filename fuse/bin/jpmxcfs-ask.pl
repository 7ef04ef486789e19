# Lets the history process of a daemon run a command that only reads, which spares a start of Java:
#   perl jpmxcfs-ask.pl LAUNCHER BUILD-ID WORD...
# If no daemon takes the command in time, the launcher runs it in Java, which also explains each failure of the node.
# It does so too on a machine that has only perl-base, which lacks MIME::Base64.
use strict;

my $SOCKETS = '/run/jpmxcfs';
my $SECONDS_MAX = 2;    # a little more than the daemon gives a command

# Constants of Linux. The module Socket would take three times as long to load as Perl to start.
my ($AF_UNIX, $SOCK_STREAM, $SOL_SOCKET, $SO_PEERCRED, $TIOCGWINSZ) = (1, 1, 1, 17, 0x5413);

my ($launcher, $build, @words) = @ARGV;
my $directory = readlink('/proc/self/cwd') // '/';
my $prober;             # the process that asks the mount

# Tries while the history process starts. On a disk that hangs it never does, which health has to report in time.
# On a busy machine its low priority makes the start slow, and log needs no view.
my $TRIES_MAX = $words[0] =~ /^(?:health|log)\z/ ? 2 : 10;

# The sockets of all daemons by their mount points, named as DaemonSockets does.
sub sockets {
    opendir(my $entries, $SOCKETS) or return;
    my %sockets;
    for my $name (readdir $entries) {
        my ($escaped) = $name =~ /^([^@].*)\.socket$/ or next;
        $sockets{ "/$escaped" =~ tr{-}{/}r =~ s/%(..)/chr hex $1/ger } = "$SOCKETS/$name";
    }
    return %sockets;
}

# The mount point of the daemon that has the directory of --data-dir; none without that option.
sub point_of_data_dir {
    my ($data) = join("\0", '', @words) =~ /\0--data-dir[=\0]([^\0]+)/ or return;
    open(my $note, '<', "$data/.lockfile") or die "no daemon\n";
    chomp(my (undef, $point) = <$note>);
    close $note;
    return $point // die "no daemon\n";
}

# The socket of the demo's node that holds a path, by its mount point, as DemoDirectory names it.
sub demo_socket {
    my ($path) = @_;
    my ($demo, $node) = $path =~ m{^(.*?)/(node[1-3])(?:/|\z)} or return;
    return if $demo =~ m{/nodes\z};    # inside a mount, which may be stuck
    my $owner = (lstat "$demo/.jpmxcfs-demo")[4] // return;
    return $owner == 0 ? ("$demo/$node" => "$demo/.jpmxcfs-demo/$node.socket") : ();
}

# A reply names the pager to run, and another user may have exchanged a directory on the way to a demo's socket.
sub is_of_this_user {
    my ($daemon) = @_;
    my (undef, $uid) = unpack('iI', getsockopt($daemon, $SOL_SOCKET, $SO_PEERCRED) // '');
    return defined $uid && $uid == $>;
}

# Connects to the daemon that is most likely meant. It refuses a command about another node.
sub connect_to_daemon {
    my @points = point_of_data_dir();
    my @paths = ((map { m{^/} ? $_ : "$directory/$_" } map { s/^--mount=//r } @words), $directory);
    my %sockets = map { demo_socket($_) } @points, @paths;
    %sockets = sockets() if !%sockets;
    if (!@points) {
        for my $path (@paths, '/etc/pve') {
            push @points, grep { index("$path/", "$_/") == 0 } sort keys %sockets;
        }
        push @points, sort keys %sockets;
    }
    for my $point (grep { $sockets{$_} } @points) {
        socket(my $daemon, $AF_UNIX, $SOCK_STREAM, 0) or last;
        connect($daemon, pack('S Z*', $AF_UNIX, $sockets{$point})) or next;
        return ($daemon, $point) if is_of_this_user($daemon);
    }
    die "no daemon\n";
}

# The width of the terminal that gets the output; 0 if something else does.
sub columns {
    ioctl(STDOUT, $TIOCGWINSZ, my $size = "\0" x 8) or return 0;
    return (unpack('SS', $size))[1] || 80;
}

# Whether systemd's journal reads standard error, by the rule of the class JournalStream.
sub has_journal {
    my ($device, $inode) = stat STDERR or return 0;
    return ($ENV{JOURNAL_STREAM} // '') eq "$device:$inode";
}

sub json_string {
    my ($text) = @_;
    return '"' . $text =~ s/([\x00-\x1f"\\])/sprintf '\u%04x', ord $1/ger . '"';
}

sub request {
    my $columns = columns();
    my $colours = $columns && !length $ENV{NO_COLOR} && ($ENV{TERM} // '') ne 'dumb';
    return sprintf
        qq({"request":"run","words":[%s],"directory":%s,"columns":%d,"colours":%s,"journal":%s,"build":%s}\n),
        join(',', map { json_string($_) } @words), json_string($directory), $columns, $colours ? 'true' : 'false',
        has_journal() ? 'true' : 'false', json_string($build);
}

# Requires that the mount is there and answers. A child asks: only its end frees it from a mount that is stuck.
sub require_mount {
    my ($point) = @_;
    $prober = fork // die "no process\n";
    if ($prober == 0) {
        close $_ for \*STDIN, \*STDOUT, \*STDERR;
        exit(open(my $status, '<', "$point/.jpmxcfs") ? 0 : 1);
    }
    waitpid($prober, 0);
    undef $prober;
    $? == 0 or die "not mounted\n";
    return;
}

# The fields of the daemon's result; dies if there is none.
sub ask {
    local $SIG{ALRM} = sub { die "no answer\n" };
    local $SIG{PIPE} = 'IGNORE';
    require MIME::Base64;
    my ($reply, $point);
    for (1 .. $TRIES_MAX) {
        alarm $SECONDS_MAX;
        (my $daemon, $point) = connect_to_daemon();
        syswrite($daemon, request());
        $reply = <$daemon> // '';
        last if $reply !~ /^\{"refusal":.*"retry":true\}\}\n\z/;
    }
    $reply =~ /^\{"result":\{.*\}\}\n\z/ or die "refused\n";
    my %result = (
        $reply =~ /"(exitStatus|hasMount)":(\w+)/g,
        $reply =~ /"(out|err)":"([^"]*)"/g,
        $reply =~ /"(pager)":"((?:[^"\\]|\\.)*)"/
    );
    require_mount($point) if $result{hasMount} eq 'true';
    alarm 0;
    return %result;
}

my %result = eval { ask() };
if (!%result) {
    alarm 0;
    kill 'KILL', $prober if $prober;
    local $ENV{JPMXCFS_IN_JAVA} = 1;
    exec {$launcher} $launcher, @words or die "jpmxcfs: $launcher: $!\n";
}

local $SIG{PIPE} = sub { };    # the reader may have seen enough
binmode $_ for \*STDOUT, \*STDERR;
print {*STDERR} MIME::Base64::decode_base64($result{err});
my $out = \*STDOUT;
if (length $result{pager} && open(my $pager, '|-', '/bin/sh', '-c', $result{pager} =~ s/\\(.)/$1/gr)) {
    binmode $pager;
    $out = $pager;
}
print {$out} MIME::Base64::decode_base64($result{out});
close $out;
exit $result{exitStatus};
