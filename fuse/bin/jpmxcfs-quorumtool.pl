# Stands in for corosync-quorumtool, which pvecm runs, after 'jpmxcfs service install --divert':
#   perl jpmxcfs-quorumtool.pl WORD...
# On a Raft member it reports the quorum of /etc/pve in the layout of the original. Otherwise the original runs.
# Monitors call it every minute, so it starts no Java.
use strict;
use warnings;
use Socket qw(getaddrinfo getnameinfo AI_NUMERICHOST NI_NUMERICHOST NIx_NOSERV);

my $ROOT = '';    # tests set it
my $NAME = 'corosync-quorumtool';
my $ORIGINAL = "$ROOT/usr/sbin/$NAME.distrib";
my $MOUNT = "$ROOT/etc/pve";
my $EXIT_NOT_QUORATE = 2;

# The numbers that the original takes as expected votes, votes and node ID.
my %RANGES = (e => [ 1, 2**31 - 1 ], v => [ 0, 2**31 - 1 ], n => [ 1, 2**32 - 1 ]);

# A member waits for a restart of its daemon. On other nodes, a mount that hangs must not delay the original for long.
my $MEMBER_SECONDS_MAX = 10;
my $OTHER_SECONDS_MAX = 1;

sub fail {
    my ($message) = @_;
    print {*STDERR} "$NAME: $message\n";
    exit 1;
}

sub run_original {
    exec {$ORIGINAL} $NAME, @ARGV or fail("$ORIGINAL: $!; install the package corosync");
}

# The content of a file; empty if it cannot be read.
sub content_of {
    my ($path) = @_;
    open(my $file, '<', $path) or return '';
    local $/ = undef;
    return <$file> // '';
}

# Whether the service's data directory is that of a Raft member. This needs no daemon.
sub has_data_of_member {
    my ($data) = content_of("$ROOT/run/jpmxcfs.env") =~ /^\s*JPMXCFS_OPTIONS\s*=.*--data-dir[= ]([^\s"']+)/m;
    return -d $ROOT . ($data // '/var/lib/pve-cluster') . '/cluster';
}

# The status of the daemon that serves the mount, as JSON: '{}' for pmxcfs, and empty if nothing answers.
# A child reads it, because a read from a mount that hangs cannot be interrupted.
sub read_status {
    my ($seconds) = @_;
    pipe(my $reader, my $writer) or fail("no pipe: $!");
    my $child = fork // fail("no process: $!");
    if ($child == 0) {
        close $_ for \*STDIN, \*STDOUT, \*STDERR;
        my $is_pmxcfs = !-e "$MOUNT/.jpmxcfs" && $!{ENOENT} && -e "$MOUNT/.members";
        print {$writer} $is_pmxcfs ? '{}' : content_of("$MOUNT/.jpmxcfs");
        exit 0;
    }
    close $writer;
    my $json = eval {
        local $SIG{ALRM} = sub { die "no answer\n" };
        local $/ = undef;
        alarm $seconds;
        <$reader>;
    };
    alarm 0;
    kill 'KILL', $child;
    return $json // '';
}

# Who is present, and with how many votes. A standby has neither a vote nor a row.
sub membership {
    my ($status) = @_;
    my @members = sort { $a->{id} <=> $b->{id} } @{ $status->{members} // [] };

    # Without quorum, no other member is online. Those that have reported their state are still connected.
    my @present = grep { $_->{online} || (!$status->{quorate} && exists $_->{quorate}) } @members;
    my $is_witness = sub { $_->{voter} && ($_->{kind} // '') eq 'witness' };
    my ($self) = grep { $_->{self} } @members;
    return {
        nodes => [ grep { !$_->{kind} } @present ],
        own_id => $self ? $self->{id} : 0,
        expected_votes => scalar(grep { $_->{voter} } @members),
        total_votes => scalar(grep { $_->{voter} } @present),
        has_witness => scalar(grep { $is_witness->() } @members),
        witness_votes => scalar(grep { $is_witness->() } @present),
    };
}

# The IP address that the daemon remembers for each host name. Only root can read the file.
sub remembered_addresses {
    my ($status) = @_;
    return { reverse content_of("$ROOT$status->{dataDir}/cluster/hosts") =~ /^(\S+) (\S+)$/mg };
}

# The IP address of a host in its usual notation, or else its name. Nothing is looked up: the name server may be down.
sub ip_of {
    my ($host, $remembered) = @_;
    my (undef, $found) = getaddrinfo($remembered->{$host} // $host, '', { flags => AI_NUMERICHOST });
    return $found ? (getnameinfo($found->{addr}, NI_NUMERICHOST, NIx_NOSERV))[1] : $host;
}

# The column 'Name': the node's name or first address, and with -a the addresses of its other links.
sub name_text {
    my ($node, $options, $remembered) = @_;
    my @links = sort { $a->{link} <=> $b->{link} } grep { $_->{address} } @{ $node->{links} // [] };
    my @others = $options->{a} ? grep { $_ ne $node->{address} } map { $_->{address} } @links : ();
    return join ', ', $node->{name}, @others if !$options->{i};
    return join ', ', map { ip_of($_, $remembered) } $node->{address}, @others;
}

sub id_text {
    my ($id, $options) = @_;
    return $options->{H} ? sprintf('0x%08x', $id) : $id;
}

sub heading {
    my ($title) = @_;
    return "$title\n" . '-' x length($title) . "\n";
}

sub facts {
    my (@facts) = @_;
    return join '', map { sprintf "%-17s %s\n", "$_->[0]:", $_->[1] } @facts;
}

# The term stands for the number of Corosync's ring.
sub quorum_text {
    my ($status, $membership, $options) = @_;
    my $is_quorate = $status->{quorate};
    my @nodes = @{ $membership->{nodes} };
    my $expected = $membership->{expected_votes};
    my $quorum = facts(
        [ 'Date', scalar localtime ],
        [ 'Quorum provider', 'jpmxcfs' ],
        [ 'Nodes', scalar @nodes ],
        [ 'Node ID', id_text($membership->{own_id}, $options) ],
        [ 'Ring ID', sprintf '%x.%x', @nodes ? $nodes[0]{id} : 0, $status->{cluster}{term} ],
        [ 'Quorate', $is_quorate ? 'Yes' : 'No' ],
    );
    my $votes = facts(
        [ 'Expected votes', $expected ],
        [ 'Highest expected', $expected ],
        [ 'Total votes', $membership->{total_votes} ],
        [ 'Quorum', int($expected / 2) + 1 . ($is_quorate ? '  ' : ' Activity blocked') ],
        [ 'Flags', ($is_quorate ? 'Quorate ' : '') . ($membership->{has_witness} ? 'Qdevice ' : '') ],
    );
    return heading('Quorum information') . "$quorum\n" . heading('Votequorum information') . $votes;
}

# A witness appears as a QDevice does, without an address: scripts log in to each address of this list.
sub nodes_text {
    my ($status, $membership, $options) = @_;
    my $row = sub {
        my ($id, $votes, $device, $name) = @_;
        my @columns = ($id, $votes, $membership->{has_witness} || $options->{p} ? $device : ());
        return join('', map { sprintf '%10s ', $_ } @columns) . "$name\n";
    };
    my $witness_votes = $membership->{witness_votes};
    my $text = "\n" . heading('Membership information') . $row->(qw(Nodeid Votes Qdevice Name));
    my $device = !$membership->{has_witness} ? 'NR' : $witness_votes ? 'A,V,NMW' : 'A,NV,NMW';
    my $remembered = remembered_addresses($status);
    my @nodes = @{ $membership->{nodes} };
    my %names = map { $_->{id} => name_text($_, $options, $remembered) } @nodes;
    @nodes = sort { $names{ $a->{id} } cmp $names{ $b->{id} } } @nodes if $options->{order} =~ /^n/;
    for my $node (@nodes) {
        my $name = $names{ $node->{id} } . ($node->{self} ? ' (local)' : '');
        $text .= $row->(id_text($node->{id}, $options), $node->{voter} ? 1 : 0, $device, $name);
    }
    if ($membership->{has_witness}) {
        $text .= $row->(id_text(0, $options), $witness_votes, '', $witness_votes ? 'Qdevice' : 'Qdevice (votes 1)');
    }
    return $text;
}

# Whether the original takes this value of an option.
sub is_valid {
    my ($letter, $value) = @_;
    return $value =~ /^[ain]\z/ if $letter eq 'o';
    my ($min, $max) = @{ $RANGES{$letter} };
    return $value =~ /^\s*[-+]?[0-9]+\z/ && $value >= $min && $value <= $max;
}

# The letters of the options as the original reads them, with the last command and the order of the list.
# Nothing if the original only prints its help, its version or a mistake.
sub parse_options {
    my (@words) = @_;
    my %options = (command => 's', order => 'a');
    while ((my $word = shift @words // '--') ne '--') {
        next if $word !~ /^-./s;
        my ($flags, $letter, $value) = $word =~ /^-([slmfapiH]*)(?:([evno])(.*))?\z/s or return;
        if ($letter) {
            $value = shift @words // return if $value eq '';
            return if !is_valid($letter, $value);
            $options{order} = $value if $letter eq 'o';
        }
        for my $option (split //, $flags . ($letter // '')) {
            $options{$option} = 1;
            $options{command} = $option if $option =~ /[slmfev]/;
        }
    }
    return \%options;
}

# The commands -f and -v change Corosync's QDevice and votes, and report no quorum.
my $options = parse_options(@ARGV);
run_original() if !$options || $options->{command} =~ /[fv]/;

my $is_member = has_data_of_member();
if (!eval { require JSON::PP }) {
    run_original() if !$is_member;
    fail("the quorum of a Raft member cannot be read without the module JSON::PP; run 'apt install perl'");
}
my $json = read_status($is_member ? $MEMBER_SECONDS_MAX : $OTHER_SECONDS_MAX);
my $status = eval { JSON::PP::decode_json($json) };
run_original() if $status ? ($status->{mode} // '') ne 'cluster' : !$is_member;

if ($options->{command} eq 'e') {
    fail("the expected votes of a Raft cluster cannot be set; if a majority is lost permanently, see 'jpmxcfs cluster recover --help'");
}
if ($options->{command} eq 'm') {
    fail("-m cannot monitor the quorum of a Raft cluster; run 'watch $NAME -s', or '$NAME.distrib -m' for Corosync's own");
}
$status or fail("the quorum is unknown, because this Raft member's status cannot be read from $MOUNT; run 'jpmxcfs health' as root");

# The text is written at once, because a reader may close the pipe at the line 'Quorate'.
my $membership = membership($status);
my $lists_only_nodes = $options->{command} eq 'l';
my $text = $lists_only_nodes ? '' : quorum_text($status, $membership, $options);
$text .= nodes_text($status, $membership, $options);
syswrite(STDOUT, $text) // fail("standard output: $!");
exit($lists_only_nodes || $status->{quorate} ? 0 : $EXIT_NOT_QUORATE);
