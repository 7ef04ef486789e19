# Prints what Proxmox VE's modules say of themselves, as JSON: the files that they cache, the settings in those files,
# and the requests of the API that can change something. It calls no request, and needs no running cluster.
#   perl [-I DIRECTORY]... schema.pl

use strict;
use warnings;

use JSON::PP ();

my %parsers;    # by the path of their file

# Proxmox's modules register their files while they are loaded.
BEGIN {
    require PVE::Cluster;
    my $register = \&PVE::Cluster::cfs_register_file;
    no warnings 'redefine';    ## no critic (ProhibitNoWarnings)
    *PVE::Cluster::cfs_register_file = sub {
        $parsers{ $_[0] } = $_[1];
        return $register->(@_);
    };
}

use PVE::API2;

# The names of a format, and the schemas of its options if it is a property string.
sub format_of {
    my ($format) = @_;
    return ('', {}) if !defined $format;
    return ('', ref $format eq 'HASH' ? $format : {}) if ref $format;
    my $registered = PVE::JSONSchema::get_format($format =~ s/-(a?list|opt)\z//r);
    return ($format, ref $registered eq 'HASH' ? $registered : {});
}

sub describe {
    my ($name, $schema) = @_;
    my $type = $schema->{type} // '';
    my $item = $type eq 'array' ? $schema->{items} : $schema;
    my ($format, $options) = format_of($item->{format});
    return {
        name => $name,
        type => $type,
        format => $format,
        description => $schema->{description} // '',
        sensitive => $schema->{sensitive} || $item->{sensitive} ? JSON::PP::true : JSON::PP::false,
        options => [map { describe($_, $options->{$_}) } grep { ref $options->{$_} } sort keys %$options],
    };
}

# A parser of sections names its plugin class when it passes a text on to the common parser.
sub plugin_class_of {
    my ($file) = @_;
    my $class;
    no warnings 'redefine';    ## no critic (ProhibitNoWarnings)
    local *PVE::SectionConfig::parse_config = sub { $class = $_[0]; die "found\n" };
    return eval { $parsers{$file}->("/etc/pve/$file", ''); 1 } ? undef : $class;
}

# The settings of all types of sections. The parser also accepts a property that no type lists among its options.
sub section_settings {
    my ($class) = @_;
    my $registry = $class->private();
    my %schemas = %{ $registry->{propertyList} // {} };
    for my $type (sort keys %{ $registry->{plugins} // {} }) {
        %schemas = (%{ $registry->{plugins}{$type}->properties() // {} }, %schemas);
        $schemas{$_} //= {} for keys %{ $registry->{options}{$type} // {} };
    }
    for my $plugin (values %{ $registry->{plugindata} // {} }) {
        $schemas{$_} = { %{ $schemas{$_} // {} }, sensitive => 1 } for keys %{ $plugin->{'sensitive-properties'} // {} };
    }
    return settings_in(\%schemas);
}

sub settings_in {
    my ($schemas) = @_;
    return map { describe($_, $schemas->{$_}) } sort keys %$schemas;
}

# Each method of the API below a class, with its whole path.
sub methods_below {
    my ($class, $prefix) = @_;
    my @methods;
    for my $method (@{ $class->method_attributes() }) {
        my $path = "$prefix/$method->{path}" =~ s{/\z}{}r;
        push @methods, $method->{subclass} ? methods_below($method->{subclass}, $path) : { %$method, path => $path };
    }
    return @methods;
}

sub describe_request {
    my ($method) = @_;
    return {
        %$method{qw(method path)},
        returns => $method->{returns}{type} // '',
        parameters => [settings_in($method->{parameters}{properties} // {})],
    };
}

my %settings = (
    'datacenter.cfg' => [settings_in(PVE::DataCenterConfig::get_datacenter_schema()->{properties})],
    'nodes/NODE/config' => [settings_in(PVE::NodeConfig::get_nodeconfig_schema())],
    'nodes/NODE/qemu-server/100.conf' => [settings_in(PVE::QemuServer::json_config_properties({}, 1))],
    'nodes/NODE/lxc/100.conf' => [settings_in(PVE::LXC::Config->json_config_properties({}))],
);
for my $file (keys %parsers) {
    my $class = plugin_class_of($file);
    $settings{$file} = [section_settings($class)] if $class;
}

print JSON::PP->new->canonical->utf8->encode({
    release => PVE::pvecfg::release(),
    cachedFiles => [sort keys %parsers],
    settings => \%settings,
    requests => [map { describe_request($_) } grep { $_->{method} ne 'GET' } methods_below('PVE::API2', '')],
});
