package StandIns;

# As little of Proxmox as the tab's modules call. The cluster has node1, node2 and node3, which is offline.

use strict;
use warnings;

our %ROUTES;
our %ANNOUNCED;
our %PERIODS;
our $CLIENT;
our $IS_PMXCFS_STOPPED;
our @ROLE;
our @MORE_ONLINE;
our $PAGE = '<script src="/pve2/js/pvemanagerlib.js?ver=9"></script>';

$INC{"$_.pm"} = __FILE__
    for qw(PVE/Storage/Plugin PVE/Cluster PVE/RESTHandler PVE/RPCEnvironment PVE/Exception PVE/INotify),
    qw(PVE/APIServer/Utils LWP/UserAgent);

sub PVE::Storage::APIVER { return 15 }
sub PVE::Storage::Plugin::register { die "registered as a kind of storage\n" }
sub PVE::INotify::nodename { return 'node1' }
sub PVE::Cluster::cfs_update { return $_[0] && $IS_PMXCFS_STOPPED && die "Connection refused\n" }
sub PVE::Cluster::get_nodelist { return [qw(node1 node2 node3)] }
sub PVE::Cluster::get_vmlist { return { ids => { 100 => {}, 101 => {}, 200 => {} } } }
sub PVE::Cluster::get_node_kv { return { $_[0] =~ /periods/ ? %PERIODS : %ANNOUNCED } }
sub PVE::Cluster::broadcast_node_kv { return defined $_[1] && warn "announced $_[0]\n" }
sub PVE::APIServer::Utils::read_proxy_config { return {} }

sub PVE::Cluster::get_members {
    return { (map { ($_ => { online => 1 }) } 'node1', @MORE_ONLINE), node2 => { online => 1, ip => '2' } };
}

sub PVE::Exception::new {
    my ($class, $message, %more) = @_;
    return join ' ', $more{code}, keys %{ $more{errors} // {} }, $message;
}

sub PVE::RESTHandler::register_method {
    my ($class, $route) = @_;
    return $ROUTES{ $route->{name} // $class } = $route;
}

# Carol may audit the guest 100 and the storage nas, and allocate the guest 200, without passing that on to what is
# below them. With a role, she has its privileges everywhere.
my @NAMED = qw(/ /storage/nas /storage/other /vms/101);
my %GRANTED = ('/vms/100' => 'VM.Audit', '/vms/200' => 'VM.Allocate', '/storage/nas' => 'Datastore.Audit');
sub PVE::RPCEnvironment::get { return bless {}, 'PVE::RPCEnvironment' }
sub PVE::RPCEnvironment::get_client_ip { return $CLIENT }
sub PVE::RPCEnvironment::get_user { return 'carol@pve' }
sub PVE::RPCEnvironment::get_effective_permissions { return { map { ($_ => {}) } @NAMED } }
sub PVE::RPCEnvironment::filter_groups { return {} }
sub PVE::RPCEnvironment::group_member_join { return {} }

sub PVE::RPCEnvironment::permissions {
    my (undef, undef, $path) = @_;
    return { (map { ($_ => 1) } @ROLE), $GRANTED{$path} ? ($GRANTED{$path} => 0) : () };
}

sub PVE::Service::pveproxy::get_index { return bless { content => $PAGE }, 'Response' }
sub LWP::UserAgent::new { return bless {}, 'LWP::UserAgent' }
sub LWP::UserAgent::get { return PVE::Service::pveproxy::get_index() }
sub Response::is_success { return 1 }

sub Response::content {
    my ($self, @content) = @_;
    die "an unknown kind of page\n" if $self->{content} eq 'unreadable' && caller ne 'main';
    ($self->{content}) = @content if @content;
    return $self->{content};
}

1;
