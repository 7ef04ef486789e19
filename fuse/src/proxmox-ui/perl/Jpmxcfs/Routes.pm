package Jpmxcfs::Routes;

# The routes below /cluster/jpmxcfs. They change no configuration. Proxmox checks the login and forwards the request;
# the daemon decides what the user may see, from the privileges that are passed on here.

use strict;
use warnings;

use JSON::PP ();
use List::Util qw(any first max none);

use PVE::Cluster;
use PVE::INotify;
use PVE::RESTHandler;
use PVE::RPCEnvironment;

use Jpmxcfs::Daemon;

use base 'PVE::RESTHandler';

# A daemon renews its key each minute.
my $STALE_SECONDS = 180;

# A value of 'older' above this names a version of the tree, at which another node continues the list.
my $VERSION_MARK = 1 << 52;

# One of them lets a user read the permissions on a guest. Sys.Audit on /access does that for all guests.
my @TO_GRANT_ON_GUEST = qw(VM.Allocate Permissions.Modify);

sub optional {
    my ($type, $description, %limits) = @_;
    return { type => $type, description => $description, optional => 1, %limits };
}

my %GUEST = (vmid => { type => 'integer', minimum => 1, maximum => 999_999_999, description => 'The guest.' });
my %CHANGE = (change => { type => 'integer', minimum => 1, maximum => 1 << 53, description => 'Its number.' });
my %ONLY = (only => optional('string', 'Only these settings, with commas.', pattern => '[^,]+(,[^,]+)*'));
my %NODE = (node => { type => 'string', format => 'pve-node', description => 'The node.' });
my %SOURCE = (source => optional('string', 'The node whose history is asked.', format => 'pve-node'));
my %FILTERS = (
    user => optional('string', 'A part of the name of the user.', maxLength => 128),
    setting => optional('string', 'A part of the name of a setting.', maxLength => 128),
    search => optional('string', 'Words in the object, summary, name, user or settings.', maxLength => 128),
    kind => optional('string', 'Only these kinds of objects, with commas.', pattern => '[a-z,-]{1,256}'),
    marked => optional('boolean', 'Only rows with a mark: grants, removals, weakened protection, secrets.'),
    since => optional('integer', 'The earliest time, in seconds since 1970.', minimum => 0, maximum => 1 << 40),
    until => optional('integer', 'The latest time, in seconds since 1970.', minimum => 0, maximum => 1 << 40),
    before => optional('integer', "The value 'older' of the page before.", minimum => 0, maximum => 1 << 53),
    limit => optional('integer', 'How many changes.', minimum => 1, maximum => 200, default => 50),
);

# The nodes that have lately announced a history, by name.
sub recording_nodes {
    my $members = PVE::Cluster::get_members() // {};
    my $times = PVE::Cluster::get_node_kv($Jpmxcfs::Daemon::STATUS_KEY);
    my @nodes = grep { $members->{$_} && $members->{$_}{online} && $times->{$_} =~ /\A\d+\z/ } sort keys %$times;
    my $newest = max(0, @$times{@nodes});
    my $here = PVE::INotify::nodename();
    return grep { $times->{$_} > $newest - $STALE_SECONDS && ($_ ne $here || Jpmxcfs::Daemon::is_here()) } @nodes;
}

# The periods of some nodes, each with its node, in the order of their starts.
sub periods_of {
    my (@nodes) = @_;
    my $announced = PVE::Cluster::get_node_kv($Jpmxcfs::Daemon::PERIODS_KEY);
    my @periods;
    for my $node (grep { defined $announced->{$_} } @nodes) {
        while ($announced->{$node} =~ / (\d{1,18})-(\d{1,19})@(\d{1,18})/g) {
            push @periods, { node => $node, after => 0 + $1, last => 0 + $2, endMillis => 0 + $3 };
        }
    }
    @periods = sort { $a->{after} <=> $b->{after} || $a->{node} cmp $b->{node} } @periods;
    return @periods;
}

# Merges the periods that overlap or touch, given in the order of their starts. All of them may exceed a request's size.
sub merged {
    my (@periods) = @_;
    my @merged;
    for my $period (@periods) {
        if (!@merged || $period->{after} > $merged[-1]{last}) {
            push @merged, { %$period{qw(after last endMillis)} };
        } elsif ($period->{last} > $merged[-1]{last}) {
            $merged[-1]{$_} = $period->{$_} for qw(last endMillis);
        }
    }
    return @merged;
}

# Whether another node may have chosen this one. A daemon that was stopped has left its announcement.
sub has_or_had_daemon {
    my $times = PVE::Cluster::get_node_kv($Jpmxcfs::Daemon::STATUS_KEY);
    return Jpmxcfs::Daemon::is_here() || exists $times->{ PVE::INotify::nodename() };
}

sub is_from_other_node {
    my $client = (PVE::RPCEnvironment::get()->get_client_ip() // '') =~ s/\A::ffff://r;
    my $members = PVE::Cluster::get_members() // {};
    return any { $_ ne PVE::INotify::nodename() && ($members->{$_}{ip} // '-') eq $client } keys %$members;
}

# The node that answers. Unless one is named, each node chooses the same: that whose period reaches furthest back from
# the wanted version. An older daemon announces no periods, and answers for its own node.
sub source_node {
    my ($parameters, $may_be_forwarded) = @_;
    my $version = ($parameters->{before} // 0) =~ /\A(\d+)\z/ ? $1 - $VERSION_MARK : -1;
    if ($version < 0 && defined(my $named = $parameters->{source})) {
        return (first { $_ eq $named } @{ PVE::Cluster::get_nodelist() })
            // Jpmxcfs::Daemon::fail(400, 'the source is no node of this cluster');
    }
    my ($here, $has_daemon, @nodes) = (PVE::INotify::nodename(), !!has_or_had_daemon(), recording_nodes());
    my $is_older = (any { $_ eq $here } @nodes) && !PVE::Cluster::get_node_kv($Jpmxcfs::Daemon::PERIODS_KEY)->{$here};
    return 'localhost' if $has_daemon && ($is_older || $may_be_forwarded);
    # The source of the last page lacks this version, even if it has not announced its gap yet.
    @nodes = grep { $_ ne ($parameters->{source} // '') } @nodes if $version >= 0;
    $version = $VERSION_MARK if $version < 0;
    my $period = first { $_->{after} < $version && $version <= $_->{last} } periods_of(@nodes);
    return $period ? $period->{node} : $has_daemon ? 'localhost' : $nodes[0] // 'localhost';
}

# Proxmox forwards a request only once.
sub forward_to {
    my (undef, undef, $parameters) = @_;
    return source_node($parameters, !!is_from_other_node());
}

# After a failed call to pmxcfs, Proxmox continues with an empty list of guests. No guest would then be an exception to
# the privileges that all guests inherit.
sub require_configuration {
    return if eval { PVE::Cluster::cfs_update(1); 1 };
    my $node = PVE::INotify::nodename();
    return Jpmxcfs::Daemon::fail(500,
        "Proxmox on $node cannot read your privileges from pmxcfs; see 'jpmxcfs health' there");
}

# The users whom Proxmox lists without a privilege on all groups.
sub readable_users {
    my $environment = PVE::RPCEnvironment::get();
    my $name = $environment->get_user();
    my $groups = $environment->filter_groups($name, [qw(Sys.Audit User.Modify)], 1);
    return $name, keys %{ $environment->group_member_join([keys %$groups]) };
}

# The user of this request, with all privileges on the datacenter, its nodes, and further paths: only the daemon knows
# which of them it needs. Guests may be thousands, so each has only the privileges to read it and its permissions.
sub user_with {
    my (@paths) = @_;
    my $environment = PVE::RPCEnvironment::get();
    my $name = $environment->get_user();
    my @to_grant = defined $environment->permissions($name, '/access')->{'Sys.Audit'} ? () : @TO_GRANT_ON_GUEST;
    my %privileges;
    for my $path ('/', (map { "/nodes/$_" } @{ PVE::Cluster::get_nodelist() }), @paths) {
        my $granted = $environment->permissions($name, $path);
        $privileges{$path} = [keys %$granted];
        if ($path =~ m{\A/vms/}) {
            my $to_grant = first { defined $granted->{$_} } @to_grant;
            $privileges{$path} = [grep { defined $granted->{$_} } 'VM.Audit', $to_grant // ()];
        }
    }
    return { name => $name, privileges => \%privileges };
}

sub user_for_guest {
    my ($guest, @paths) = @_;
    if (none { $_ eq "/vms/$guest" } all_guests()) {
        Jpmxcfs::Daemon::fail($Jpmxcfs::Daemon::REFUSED, "there is no guest $guest");
    }
    return user_with("/vms/$guest", @paths);
}

sub user_for_guests {
    my (@paths) = @_;
    return user_with(all_guests(), @paths);
}

# No guest has the id 0: it shows what all guests inherit, and so stands for the destroyed ones.
sub all_guests {
    my $guests = PVE::Cluster::get_vmlist() // {};
    return map { "/vms/$_" } 0, keys %{ $guests->{ids} // {} };
}

# The other paths on which privileges differ from those that are inherited. Permissions or pools name them, and root
# has them all. Below each, the name "*", which no object has, shows what is inherited.
sub other_objects {
    my $environment = PVE::RPCEnvironment::get();
    my $name = $environment->get_user();
    my $granted = sub { join ' ', sort keys %{ $environment->permissions($name, $_[0]) } };
    my %below = ('' => $granted->('/*'));
    for my $path (sort grep { m{\A/(?!vms/).} } keys %{ $environment->get_effective_permissions('root@pam') }) {
        my $parent = $path;
        $parent =~ s{/[^/]*\z}{} until exists $below{$parent};
        $below{$path} = $granted->("$path/*") if any { $granted->($_) ne $below{$parent} } $path, "$path/*";
    }
    return map { ($_ || (), "$_/*") } keys %below;
}

sub user_for_everything {
    return { %{ user_for_guests(other_objects()) }, users => [readable_users()] };
}

sub changes {
    my ($parameters, $user) = @_;
    my %query = (
        guest => 0 + ($parameters->{vmid} // 0),
        kinds => [split /,/, $parameters->{kind} // ''],
        (map { ($_ => $parameters->{$_} ? JSON::PP::true : JSON::PP::false) } qw(destroyed marked)),
        (map { ($_ => '' . ($parameters->{$_} // '')) } qw(node user setting search)),
        (map { ($_ => 0 + ($parameters->{$_} // 0)) } qw(since until before limit)),
    );
    my @others = grep { $_ ne PVE::INotify::nodename() } recording_nodes();
    my @elsewhere = merged(periods_of(@others));
    my %request = (user => $user, query => \%query, elsewhere => \@elsewhere);
    return Jpmxcfs::Daemon::ask({ request => 'tab-changes', %request });
}

sub add_route {
    my (%route) = @_;
    return __PACKAGE__->register_method({
        %route{qw(name path description)},
        code => sub { require_configuration(); $route{code}->(@_) },
        method => $route{method} // 'GET',
        protected => 1,
        proxyto_callback => \&forward_to,
        permissions => { check => ['perm', @{ $route{needs} }] },
        parameters => { additionalProperties => 0, properties => { %{ $route{takes} }, %SOURCE } },
        returns => { type => 'object' },
    });
}

# A plan is asked for by GET. POST also announces that its requests follow, so that the history shows them as an undo.
sub add_plan_routes {
    my (%route) = @_;
    add_route(%route, code => sub { $route{code}->($_[0], JSON::PP::false) });
    return add_route(
        %route,
        name => "announce_$route{name}",
        method => 'POST',
        description => 'The same as GET, and announces that the user is about to send these requests.',
        code => sub { $route{code}->($_[0], JSON::PP::true) },
    );
}

__PACKAGE__->register_method({
    name => 'index',
    path => '',
    method => 'GET',
    description => 'The history that jpmxcfs records.',
    permissions => { user => 'all' },
    parameters => { additionalProperties => 0, properties => {} },
    returns => {
        type => 'array',
        items => { type => 'object', properties => {} },
        links => [{ rel => 'child', href => '{name}' }],
    },
    code => sub {
        return [map { { name => $_ } } qw(changes findings source)];
    },
});

# It is not forwarded, so it also names a node that hangs.
__PACKAGE__->register_method({
    name => 'source',
    path => 'source',
    method => 'GET',
    description => 'The node that answers the request for a list with these parameters.',
    permissions => { user => 'all' },
    parameters => { additionalProperties => 0, properties => { %FILTERS{'before'}, %SOURCE } },
    returns => { type => 'object' },
    code => sub {
        my $node = source_node($_[0]);
        return { source => $node eq 'localhost' ? PVE::INotify::nodename() : $node };
    },
});

add_route(
    name => 'changes',
    path => 'changes',
    description => 'The changes in the whole datacenter, the newest first.',
    needs => ['/', ['Sys.Audit']],
    takes => { %FILTERS, destroyed => optional('boolean', 'Only the destructions of guests.') },
    code => sub { changes($_[0], user_for_everything()) },
);

add_route(
    name => 'node_changes',
    path => 'nodes/{node}',
    description => 'The changes of a node and of its guests, the newest first.',
    needs => ['/nodes/{node}', ['Sys.Audit']],
    takes => { %NODE, %FILTERS },
    code => sub { changes($_[0], user_for_guests()) },
);

add_route(
    name => 'guest_changes',
    path => 'guests/{vmid}',
    description => 'The changes of a guest since its creation, the newest first.',
    needs => ['/vms/{vmid}', ['VM.Audit']],
    takes => { %GUEST, %FILTERS },
    # A guest's change may name other objects: the source of a clone, or a pool.
    code => sub { changes($_[0], user_for_guest(0 + $_[0]{vmid}, all_guests(), other_objects())) },
);

add_route(
    name => 'blame',
    path => 'guests/{vmid}/blame',
    description => 'The settings of a guest, each with the change that set or removed it.',
    needs => ['/vms/{vmid}', ['VM.Audit']],
    takes => \%GUEST,
    code => sub {
        my $guest = 0 + $_[0]{vmid};
        my $user = user_for_guest($guest, other_objects());
        return Jpmxcfs::Daemon::ask({ request => 'tab-blame', user => $user, guest => 0 + $guest });
    },
);

add_plan_routes(
    name => 'undo',
    path => 'guests/{vmid}/undo',
    description => "The requests to the guest's route 'config' that would undo a change. Nothing is changed.",
    needs => ['/vms/{vmid}', ['VM.Audit']],
    takes => { %GUEST, %CHANGE, %ONLY },
    code => sub {
        my ($guest, $change) = map { 0 + $_ } @{ $_[0] }{qw(vmid change)};
        my @only = split /,/, $_[0]{only} // '';
        my %request = (user => user_for_guest($guest), guest => 0 + $guest, change => $change, only => \@only);
        my $plan = Jpmxcfs::Daemon::ask({ request => 'tab-undo', announces => $_[1], %request });
        return $plan if !$plan->{undone};
        return Jpmxcfs::Daemon::fail($Jpmxcfs::Daemon::REFUSED, $plan->{notes}[0], errors => { undone => 1 });
    },
);

# Each tab has this route, with its own permission.
for my $tab (
    ['plan', 'changes', ['/', ['Sys.Audit']], {}],
    ['node_plan', 'nodes/{node}', ['/nodes/{node}', ['Sys.Audit']], \%NODE],
    ['guest_plan', 'guests/{vmid}', ['/vms/{vmid}', ['VM.Audit']], \%GUEST],
) {
    my ($name, $path, $needs, $takes) = @$tab;
    add_plan_routes(
        name => $name,
        path => "$path/plan",
        description => 'The requests that would undo a change of other objects than guests. Nothing is changed.',
        needs => $needs,
        takes => { %$takes, %CHANGE },
        code => sub {
            my %request = (user => user_for_everything(), change => 0 + $_[0]{change});
            $request{guest} = 0 + $_[0]{vmid} if $_[0]{vmid};
            return Jpmxcfs::Daemon::ask({ request => 'tab-plan', announces => $_[1], %request });
        },
    );
}

__PACKAGE__->register_method({
    name => 'end_undo',
    path => 'announcement',
    method => 'DELETE',
    description => 'Ends the undo that this user has announced.',
    protected => 1,
    proxyto_callback => \&forward_to,
    permissions => { user => 'all' },
    parameters => { additionalProperties => 0, properties => \%SOURCE },
    returns => { type => 'null' },
    code => sub {
        Jpmxcfs::Daemon::ask({ request => 'tab-undo-end', user => PVE::RPCEnvironment::get()->get_user() });
        return;
    },
});

add_route(
    name => 'findings',
    path => 'findings',
    description => "The findings of 'jpmxcfs check'.",
    needs => ['/', ['Sys.Audit']],
    takes => {},
    code => sub {
        my $user = user_for_guests(other_objects());
        return Jpmxcfs::Daemon::ask({ request => 'tab-findings', user => $user });
    },
);

# Last, so that an error above leaves Proxmox's API as it was. Called as a function: the class is not loaded yet, and
# pvesh resolves its path before Perl's phase INIT.
PVE::RESTHandler::register_method('PVE::API2::Cluster', { subclass => __PACKAGE__, path => 'jpmxcfs' });

1;
