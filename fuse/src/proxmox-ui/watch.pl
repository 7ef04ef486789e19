# The history process of jpmxcfs runs this when it starts, when its periods change, and after a change of packages. It
# tells the cluster that this node has a history and which periods that covers, and fails with one line if Proxmox no
# longer shows the tab.

use strict;
use warnings;

use LWP::UserAgent;

use PVE::APIServer::Utils;
use PVE::Cluster;

use Jpmxcfs::Daemon;

my $SECONDS_MAX = 5;

# The keys live in the memory of the cluster file system only. An older daemon gives no periods, which removes theirs.
# One that has stopped while this script started must not be announced again.
PVE::Cluster::broadcast_node_kv($Jpmxcfs::Daemon::PERIODS_KEY, Jpmxcfs::Daemon::is_here() ? $ARGV[0] : undef);
PVE::Cluster::broadcast_node_kv($Jpmxcfs::Daemon::STATUS_KEY, time);

my $address = PVE::APIServer::Utils::read_proxy_config('pveproxy')->{LISTEN_IP} // '127.0.0.1';
$address = "[$address]" if $address =~ /:/;

# The page is public and on this machine; its certificate names the node and not this address.
my $browser = LWP::UserAgent->new(timeout => $SECONDS_MAX, ssl_opts => { verify_hostname => 0, SSL_verify_mode => 0 });
my $page = $browser->get("https://$address:8006/");
exit 0 if !$page->is_success;    # no interface at all is not a fault of the tab

if ($page->content !~ m{/pve2/js/jpmxcfs-history\.js}) {
    die "pveproxy has not loaded it; run 'systemctl reload pvedaemon pveproxy', and see 'journalctl -u pveproxy'\n";
}

if (open(my $library, '<', '/usr/share/pve-manager/js/pvemanagerlib.js')) {
    my $text = do { local $/ = undef; <$library> };
    close $library;
    die "this version of pve-manager builds its menus in another way; upgrade jpmxcfs-proxmox-ui\n"
        if $text !~ /\binsertNodes\b/;
}
