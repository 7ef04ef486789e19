# Loads the tab as a program of Proxmox does, and does one thing with it:
#   perl -T program.pl NAME SOCKET-DIRECTORY routes | page [TEXT] | source [NAME=VALUE].. | call ROUTE [NAME=VALUE]..

use strict;
use warnings;

use JSON::PP;

use StandIns;

BEGIN {
    local $0 = shift;
    require PVE::Storage::Custom::JpmxcfsHistory;
    PVE::Storage::Custom::JpmxcfsHistory->register();
}

# Proxmox untaints the parameters that it has checked.
my ($directory, $action, @words) = map { /(.*)/s } @ARGV;
local $Jpmxcfs::Daemon::DIRECTORY = $Jpmxcfs::Daemon::DIRECTORY = $directory;
my %parameters = map { /(\w+)=(.*)/ } @words;
%StandIns::PERIODS = map { /^of_(.*)/ ? ($1 => "covers $parameters{$_}" =~ tr/+/ /r) : () } keys %parameters;
my $json = JSON::PP->new->canonical->utf8;

if ($action eq 'routes') {
    for my $route (sort { $a->{path} cmp $b->{path} || $a->{method} cmp $b->{method} } values %StandIns::ROUTES) {
        my $check = $route->{permissions}{check};
        print $route->{method} // 'BELOW', " /$route->{path}", $check ? " $check->[1] @{ $check->[2] }" : '', "\n";
    }
} elsif ($action eq 'page') {
    $StandIns::PAGE = $words[0] if @words;
    print PVE::Service::pveproxy::get_index()->content;
} elsif ($action eq 'source') {
    %StandIns::ANNOUNCED = %parameters;
    $StandIns::CLIENT = $parameters{client};
    print eval { $StandIns::ROUTES{changes}{proxyto_callback}->(undef, undef, \%parameters) } // $@;
} else {
    %StandIns::ANNOUNCED = map { ($_ => 1) } grep { /^node\d$/ } keys %parameters;
    @StandIns::MORE_ONLINE = grep { !/^node[123]$/ } keys %StandIns::PERIODS;
    $StandIns::ANNOUNCED{$_} = 1 for @StandIns::MORE_ONLINE;
    $StandIns::IS_PMXCFS_STOPPED = $parameters{pmxcfs};
    @StandIns::ROLE = split /,/, $parameters{role} // '';
    print eval { $json->encode($StandIns::ROUTES{ $words[0] }{code}->(\%parameters)) } // $@;
}
