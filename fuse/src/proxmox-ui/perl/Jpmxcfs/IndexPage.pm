package Jpmxcfs::IndexPage;

# Adds the tab's script to the page of Proxmox's web interface. After any error the page is as Proxmox made it.

use strict;
use warnings;

use Symbol qw(qualify_to_ref);

my $SCRIPT = '/usr/share/pve-manager/js/jpmxcfs-history.js';

# Consoles and the page for phones do not load the manager's library, and get no tag.
sub add_script {
    my ($response) = @_;
    my $version = (stat $SCRIPT)[9] // 0;    # against caches
    my $tag = qq{<script type="text/javascript" src="/pve2/js/jpmxcfs-history.js?ver=$version"></script>};
    my $page = $response->content;
    $response->content($page) if $page =~ s{(<script\b[^>]*/pvemanagerlib\.js[^>]*></script>)}{$1\n    $tag};
    return;
}

sub wrap_index {
    my $original = PVE::Service::pveproxy->can('get_index') or die "pveproxy has no function get_index\n";
    local $SIG{__WARN__} = sub { };    # that it is redefined
    *{ qualify_to_ref('get_index', 'PVE::Service::pveproxy') } = sub {
        my $response = $original->(@_);
        eval { add_script($response); 1 } or warn "jpmxcfs: the page has no History tab: $@";
        return $response;
    };
    return;
}

# pveproxy's own module is compiled after this one.
INIT {
    eval { wrap_index(); 1 } or warn "jpmxcfs: the History tab is not loaded: $@";
}

1;
