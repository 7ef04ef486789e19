# Serves Proxmox's API of this node: a line of JSON for each request, and one for its answer.
# The modules are loaded once. Each session is a process of its own, as a run of pvesh is.
use strict;
use warnings;

use IO::Handle;
use JSON;
use POSIX ();
use PVE::API2;

my $json = JSON->new->utf8->allow_blessed->convert_blessed->allow_unknown;

sub answer {
    my ($method, $path, $values) = @_;
    my (%in_path, @warnings);
    local $SIG{__WARN__} = sub { push @warnings, "$_[0]" };

    # Test nodes have no storage that replicates, no QEMU that takes snapshots, and no network to reload.
    no warnings qw(redefine once);    ## no critic (ProhibitNoWarnings)
    local *PVE::QemuConfig::get_replicatable_volumes = $path eq '/cluster/replication'
        ? sub { { volume => 1 } } : PVE::QemuConfig->can('get_replicatable_volumes');
    local *PVE::QemuServer::Helpers::vm_running_locally = $path =~ m!/snapshot!
        ? sub { 0 } : \&PVE::QemuServer::Helpers::vm_running_locally;
    local *PVE::Cluster::get_nodelist = $path eq '/cluster/sdn' ? sub { [] } : \&PVE::Cluster::get_nodelist;

    my $data = eval {
        PVE::RPCEnvironment::get()->init_request();
        PVE::RPCEnvironment::get()->set_user('root@pam');
        my ($handler, $info) = PVE::API2->find_handler($method, $path, \%in_path);
        die "no such route\n" if !$info;
        $handler->handle($info, { %$values, %in_path });
    };
    return { data => $data, error => "$@", warnings => \@warnings };
}

# A write is ordered after all earlier ones, so this node has those when it returns.
sub catch_up {
    my $lock = '/etc/pve/priv/lock/walk';
    (mkdir $lock and rmdir $lock) or die "$lock: $!\n";
    return {};
}

sub log_in {
    my (undef, $user) = @_;
    return [PVE::AccessControl::assemble_ticket($user), PVE::AccessControl::assemble_csrf_prevention_token($user)];
}

sub serve_session {
    my ($in, $out) = @_;
    srand;
    PVE::RPCEnvironment->setup_default_cli_env();
    print {$out} "{}\n";
    while (my $line = <$in>) {
        my @request = @{ $json->decode($line) };
        last if !@request;
        my $serve = (\&catch_up, \&log_in, \&answer)[$#request];
        print {$out} $json->encode($serve->(@request)), "\n";
    }
    return;
}

# Proxmox's tasks write to the standard streams.
open(my $in,  '<&', \*STDIN)  or die "standard input: $!\n";
open(my $out, '>&', \*STDOUT) or die "standard output: $!\n";
$out->autoflush(1);
open(STDIN,  '<', '/dev/null') or die "/dev/null: $!\n";
open(STDOUT, '>', '/dev/null') or die "/dev/null: $!\n";
open(STDERR, '>', '/dev/null') or die "/dev/null: $!\n";
local $0 = 'pvesh';

while (<$in>) {
    my $child = fork // die "fork: $!\n";
    if (!$child) {
        serve_session($in, $out);
        POSIX::_exit(0);
    }
    waitpid($child, 0);
    print {$out} "null\n";
}
