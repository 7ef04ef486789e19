package PVE::Storage::Custom::JpmxcfsHistory;

# Loads the History tab. This is no kind of storage: the directory of storage plugins is the only one from which
# Proxmox loads foreign code, and it catches the errors of what it loads.

use strict;
use warnings;

use base 'PVE::Storage::Plugin';

sub api { return PVE::Storage::APIVER() }

sub register { return }

# Nearly all of Proxmox's programs read this file. Only these serve the API.
if (my ($program) = $0 =~ m{(?:\A|/)(pveproxy|pvedaemon|pvesh)\z}) {
    eval {
        require Jpmxcfs::Routes;
        require Jpmxcfs::IndexPage if $program eq 'pveproxy';
        1;
    } or warn "jpmxcfs: the History tab is not loaded: $@";
}

1;
