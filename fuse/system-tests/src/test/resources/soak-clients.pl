# One round of the soak: perl soak-clients.pl MOUNT ROUND
# Short-lived processes use files with new names, and remove them again. Any unexpected answer fails the round.
use strict;
use warnings;
use Fcntl qw(O_CREAT O_RDWR);

my $CLIENTS = 4;
my $PROCESSES = 10;    # of each client, one after the other
my $SAVES = 5;         # of each process
my $REWRITES = 30;
my $PAGE_BYTES = 4096;

my ($mount, $round) = @ARGV;

sub spawn {
    my ($work) = @_;
    my $pid = fork // die "fork: $!\n";
    if ($pid == 0) {
        $work->();
        exit 0;
    }
    return $pid;
}

sub await {
    my @pids = @_;
    my @failed = grep { waitpid($_, 0) && $? != 0 } @pids;
    exit 1 if @failed;
    return;
}

sub content_of {
    my ($path) = @_;
    open(my $file, '<', $path) or die "$path: $!\n";
    my $content = do { local $/ = undef; <$file> };
    close $file;
    return $content;
}

# As Proxmox saves a file. Random content fills the journal, whose segments then come and go.
sub save {
    my ($path) = @_;
    my $content = pack('N*', map { rand 2**32 } 1 .. 1024);
    open(my $file, '>', "$path.tmp.$$") or die "$path: $!\n";
    print {$file} $content;
    close $file or die "$path: $!\n";
    rename("$path.tmp.$$", $path) or die "$path: $!\n";
    content_of($path) eq $content or die "$path: not what was saved\n";
    return;
}

# After the read of a whole page, the answer to a write waits for a notice to the kernel. The file is removed while open.
sub rewrite {
    my ($path) = @_;
    sysopen(my $file, $path, O_RDWR | O_CREAT) or die "$path: $!\n";
    syswrite($file, '0' x (2 * $PAGE_BYTES)) or die "$path: $!\n";
    for my $count (1 .. $REWRITES) {
        sysseek($file, 0, 0) && sysread($file, my $page, $PAGE_BYTES) or die "$path: $!\n";
        sysseek($file, 0, 0) && syswrite($file, $count) or die "$path: $!\n";
    }
    unlink $path or die "$path: $!\n";
    close $file or die "$path: $!\n";
    return;
}

sub work {
    my ($name) = @_;
    for my $save (1 .. $SAVES) {
        my ($lock, $path) = ("$mount/priv/lock/$name-$save", "$mount/$name-$save");
        mkdir $lock or die "$lock: $!\n";
        save($path) for 1 .. 2;
        die "$path: a missing file was renamed\n" if rename("$path.missing", $path);
        unlink $path or die "$path: $!\n";
        rmdir $lock or die "$lock: $!\n";
    }
    rewrite("$mount/$name");
    content_of("$mount/$_") for qw(.version .members .vmlist .clusterlog .jpmxcfs);
    my @names = glob "\Q$mount\E/*";
    @names or die "$mount: no files are listed\n";
    return;
}

sub run_client {
    my ($client) = @_;
    for my $process (1 .. $PROCESSES) {
        await(spawn(sub { work("soak-$round-$client-$process") }));
    }
    return;
}

my @pids;
for my $client (1 .. $CLIENTS) {
    push @pids, spawn(sub { run_client($client) });
}
await(@pids);
