# Makes random changes below a directory: observed-writer.pl DIRECTORY SEED COUNT
use strict;
my ($dir, $seed, $count) = @ARGV;
srand($seed);
mkdir $dir;
for my $i (1 .. $count) {
    my $file = "$dir/f" . int(rand(40));
    my $kind = int(rand(5));
    my $text = join('', map { chr(97 + int(rand(26))) } 1 .. int(rand(2000)));
    if ($kind < 2) {
        open(my $out, '>', $file) or die "$file: $!";
        print $out $text;
        close($out) or die "$file: $!";
    } elsif ($kind == 2) {
        open(my $out, '>>', $file) or die "$file: $!";
        print $out 'more';
        close($out) or die "$file: $!";
    } elsif ($kind == 3) {
        open(my $out, '>', "$file.tmp.$$") or die "$file: $!";
        print $out $text;
        close($out) or die "$file: $!";
        rename("$file.tmp.$$", $file) or die "$file: $!";
    } else {
        unlink $file;
    }
    select(undef, undef, undef, 0.01);
}
