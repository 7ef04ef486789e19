# shellcheck shell=bash
# For fuse/bin/jpmxcfs in a checkout: installs what Debian lacks, builds when the sources are newer than the
# build, and makes packages. Uses self, here, root, app, die and find_java (java_home, java_version) of its caller.
# shellcheck disable=SC2154

# --- progress -----------------------------------------------------------------------------------

# Shows what a long command is doing: reads its output, keeps all of it in the file $1, and tells of the lines that
# the function $2 turns into text (in `shown`). On a terminal the text replaces itself, else each is a line.
show_progress() {
    local line shown last='' log=$1 pick=$2 start=$SECONDS width
    width=$(tput cols 2>/dev/null || echo 80)
    while IFS= read -r line; do
        printf '%s\n' "$line" >>"$log"
        shown=
        "$pick" "$line"
        [[ -n $shown && $shown != "$last" ]] || continue
        last=$shown
        if [[ -t 2 ]]; then
            printf '\r\033[K%.*s' "$((width - 1))" "  $shown ($((SECONDS - start)) s)" >&2
        else
            printf '  %s\n' "$shown" >&2
        fi
    done
    [[ -t 2 ]] && printf '\r\033[K' >&2
    return 0
}

say() {
    printf 'jpmxcfs: %s\n' "$1" >&2
}

# --- packages -----------------------------------------------------------------------------------

pick_apt_line() {
    case $1 in
        Get:*) shown='downloading packages' ;;
        Unpacking*) shown='unpacking packages' ;;
        'Setting up'*) shown='setting up packages' ;;
    esac
}

# The first of these package names that the release has; libfuse 2 is called differently on 12 and 13.
first_available() {
    local name names
    for name in "$@"; do
        if [[ -n $(apt-cache madison "$name" 2>/dev/null) ]]; then
            printf '%s' "$name"
            return
        fi
    done
    names=$(printf ' or %s' "$@")
    die "apt-get knows no package ${names# or }: install it by hand and try again"
}

can_install() {
    ((EUID == 0)) && command -v apt-get >/dev/null
}

# Installs packages with apt-get. Each argument is "why|NAME|OTHER NAME...": the first name that there is.
# Without root it only prints the command, with the last name, which each release accepts.
install_packages() {
    local want names name log list=()
    local packages=()
    if ! can_install; then
        for want in "$@"; do
            packages+=("${want##*|}")
            list+=("${want##*|} (${want%%|*})")
        done
        want=$(printf ', %s' "${list[@]}")
        die "missing: ${want:2}. On Debian, run: sudo apt-get install ${packages[*]}"
    fi
    log=$(mktemp /tmp/jpmxcfs-apt.XXXXXX)
    say "looking for packages"
    apt-get update >"$log" 2>&1 || say "apt-get update failed ($(tail -n 1 "$log")); going on with what is known"
    for want in "$@"; do
        IFS='|' read -r -a names <<<"$want"
        name=$(first_available "${names[@]:1}") || exit
        packages+=("$name")
        list+=("$name (${names[0]})")
    done
    say "installing with apt-get what is missing here:"
    printf '  %s\n' "${list[@]}" >&2
    DEBIAN_FRONTEND=noninteractive apt-get install -y --no-install-recommends "${packages[@]}" 2>&1 </dev/null |
        show_progress "$log" pick_apt_line ||
        die "apt-get install failed: $(grep -m 1 '^E:' "$log" || tail -n 1 "$log"); all of its output is in $log"
    rm -f "$log"
}

# Whether the dynamic linker knows the library with this soname.
has_library() {
    [[ $(PATH=$PATH:/sbin:/usr/sbin ldconfig -p 2>/dev/null) == *"$1"* ]]
}

# Whether apt has Java 25: on Debian 13 and later, and on systems such as Ubuntu, whose version of Debian ends in "sid".
has_java_package() {
    grep -qsE '^1[3-9]|sid$' /etc/debian_version
}

# Installs what the machine lacks for the command in $2 and on. $1 is the program of Java that it needs: java, or javac
# together with Maven.
install_missing() {
    local missing=() program=$1
    shift
    if ! find_java "$program"; then
        has_java_package ||
            die "no JDK 25 or newer was found: install one, such as Eclipse Temurin, in /usr/lib/jvm, or set JAVA_HOME"
        missing+=('to build and run|openjdk-25-jdk-headless')
    fi
    [[ $program == java ]] || command -v mvn >/dev/null || missing+=('to build|maven')
    if [[ ${1:-} == mount || ${*:1:2} == 'cluster demo' ]]; then
        has_library libfuse.so.2 || missing+=('to mount|libfuse2t64|libfuse2')
        ((EUID == 0)) || command -v fusermount >/dev/null || missing+=('to mount without root|fuse3')
    elif [[ ${1:-} == package && -e $root/.git ]]; then
        command -v git >/dev/null || missing+=('to name the version|git')
    fi
    ((${#missing[@]} == 0)) || install_packages "${missing[@]}"
}

# Installs what a repository needs that the key $1 signs. Without a key, the packages are also of use without one.
install_for_repository() {
    local missing=()
    command -v apt-ftparchive >/dev/null || missing+=('to write the apt repository|apt-utils')
    if [[ -n $1 ]]; then
        command -v gpg >/dev/null || missing+=('to sign|gpg')
        command -v gpg-agent >/dev/null || missing+=('to sign|gpg-agent')
        ((${#missing[@]} == 0)) || install_packages "${missing[@]}"
    elif ((${#missing[@]} > 0)) && can_install; then
        (install_packages "${missing[@]}") || true # root may have no network
    fi
}

# --- the build ----------------------------------------------------------------------------------

# Prints a digest over the content of all that the application is made of. Dates say nothing: a copy of a checkout has
# new ones, and a file that is put back may have an old one.
sources_digest() {
    (cd "$root" && find pom.xml log materializer transport fuse -name target -prune -o -path '*/src/test' -prune -o -type f \
        \( -name pom.xml -o -path '*/src/main/*' -o -path 'fuse/src/build/*' \) -print0 |
        LC_ALL=C sort -z | xargs -0 sha1sum | sha1sum)
}

build_is_old() {
    local built=
    [[ -f $app/built ]] || return 0
    read -r built <"$app/built" || true
    sources=$(sources_digest)
    [[ $built != "${sources%% *}" ]]
}

pick_maven_line() {
    if [[ $1 =~ ^\[INFO\]\ Building\ jpmxcfs\ ?(.*)\ [0-9][^\ ]*\ +\[([0-9]+)/([0-9]+)\] ]]; then
        module=${BASH_REMATCH[1]:-project}
        step="building ${module} (${BASH_REMATCH[2]} of ${BASH_REMATCH[3]})"
        shown=$step
    elif [[ $1 == *Downloaded\ from* ]]; then
        downloads=$((${downloads:-0} + 1))
        [[ ! $1 =~ \(([0-9.]+)\ MB ]] || megabytes=$((${megabytes:-0} + ${BASH_REMATCH[1]%.*}))
        # Some hundred files with an empty repository. A line for each would bury what matters where nothing is erased.
        if [[ -t 2 ]] || ((downloads % 50 == 0)); then
            shown="${step:-building}: $downloads downloads, ${megabytes:-0} MB"
        fi
    fi
}

# The first lines in which Maven says what is wrong, without its advice.
maven_errors() {
    grep -m 12 '^\[ERROR\]' "$1" | grep -v -e 'Help 1' -e 'Re-run Maven' -e 'To see the full' -e '^\[ERROR\] *$' >&2 || true
}

# The build needs Maven 3.10. An older one, such as Debian's, downloads that into target/, and it goes on the PATH.
# Call this in the root of the checkout.
provide_maven() {
    local version=3.10.3
    [[ $(mvn -B --version) =~ Apache\ Maven\ 3\.[0-9]\. ]] || return 0
    mvn -B -q -N dependency:unpack -Dartifact="org.apache.maven:apache-maven:$version:tar.gz:bin" \
        -DoutputDirectory=target >&2 || return
    PATH=$PWD/target/apache-maven-$version/bin:$PATH
}

# For other scripts, in the root of the checkout: puts Java 25 and Maven 3.10 on the PATH. The launcher installs them.
provide_build_tools() {
    JAVA_HOME=$(fuse/bin/jpmxcfs --find-jdk) || return
    export JAVA_HOME PATH=$JAVA_HOME/bin:$PATH
    provide_maven
}

# Java reads the path of the checkout by the locale, and the user's locale may not be installed.
run_maven() {
    (cd "$root" && export JAVA_HOME=$java_home LC_ALL=C.UTF-8 && provide_maven && mvn -B "$@") 2>&1 </dev/null
}

# Gives what root has written into the checkout of another user to that user, who could not build any more.
give_to_owner() {
    local owner
    ((EUID == 0)) || return 0
    owner=$(stat -c %u:%g "$root")
    [[ $owner == 0:* ]] || chown -R -h --from=0 "$owner" "$root"/{.,*,fuse/*}/target 2>/dev/null || true
}

build() {
    local log=$root/target/build.log sources begin=$SECONDS
    if ! mkdir -p "$root/target" "$app" 2>/dev/null || [[ ! -w $app || ! -w $root/target ]]; then
        die "the sources are newer than the build and $root cannot be written: run this once as its owner or root"
    fi
    # Whoever can open the file can lock it.
    (umask go-r && : >>"$root/target/build.lock")
    give_to_owner
    exec {lock}>>"$root/target/build.lock"
    flock -w 900 "$lock" || die "another build is still running after 15 minutes: wait for it or end it"
    if build_is_old; then
        : >"$log"
        sources=$(sources_digest)
        say "building with Maven and Java $java_version, once for each state of the sources (Maven downloads what it lacks)"
        run_maven package -Dapplication -pl fuse/app -am | show_progress "$log" pick_maven_line || {
            maven_errors "$log"
            give_to_owner
            die "the build failed; all of its output is in $log"
        }
        printf '%s\n' "${sources%% *}" >"$app/built"
        give_to_owner
        say "built in $((SECONDS - begin)) s"
    fi
    exec {lock}<&-
}

prepare() {
    local program=java
    # Maven sets JPMXCFS_BUILT when it runs the program that it has just built.
    if [[ ${1:-} == test ]] || { [[ -z ${JPMXCFS_BUILT:-} ]] && build_is_old; }; then
        program=javac
    fi
    install_missing "$program" "$@"
    find_java "$program" || die "no Java 25 or newer was found after the installation: set JAVA_HOME"
    [[ $program == java || ${1:-} == test ]] || build
}

# --- commands of a checkout ---------------------------------------------------------------------

# Carries out `test` or `package`. Their help needs neither Java nor anything else that may be missing here.
run_in_checkout() {
    if [[ " ${*:2} " =~ \ (-h|--help)\  ]]; then
        sed -n "/^\\$ jpmxcfs $1 --help\$/,/^-> 0\$/{//!p}" "$root/fuse/app/src/test/resources/golden/help.txt"
    elif [[ $1 == test ]]; then
        # shellcheck source=fuse/bin/run-tests.sh
        source "$here/run-tests.sh"
        choose_tests "${@:2}"
        prepare test
        install_for_tests "${for_maven[@]}"
        run_tests "${for_maven[@]}"
    else
        make_packages "${@:2}"
    fi
}

# Writes the Debian packages, their repository and a tarball into a directory, and prints their paths.
make_packages() {
    local directory='' key='' version architecture made index
    while (($# > 0)); do
        case $1 in
            -V | --version) exec "$self" --version ;;
            --sign=?*) key=${1#*=} ;;
            --sign | --sign=)
                [[ $1 == --sign && -n ${2:-} ]] || die "--sign needs a key; see 'jpmxcfs package --help'" 2
                key=$2
                shift
                ;;
            -*) die "unknown option '$1'; see 'jpmxcfs package --help'" 2 ;;
            *)
                [[ -z $directory ]] || die "unknown argument '$1'; see 'jpmxcfs package --help'" 2
                directory=$1
                ;;
        esac
        shift
    done
    directory=${directory:-.}
    mkdir -p -- "$directory" 2>/dev/null && [[ -w $directory ]] || die "$directory cannot be written: give another directory"
    directory=$(cd -- "$directory" && pwd)
    install_for_repository "$key"
    prepare package
    # The build may be of an older commit with the same sources.
    if [[ -w $app/version ]]; then
        # Computed first: a daemon that starts meanwhile reads the file.
        version=$("$root/fuse/src/build/version")
        printf '%s\n' "$version" >"$app/version"
    fi
    [[ -e $app/sbom.cdx.json ]] || die "Maven makes no list of the libraries while it is offline: run 'mvn package' online"
    read -r version <"$app/version"
    architecture=${DEB_HOST_ARCH:-$(dpkg --print-architecture 2>/dev/null || uname -m)}
    made=("$directory/jpmxcfs-$version-$architecture.tar.gz")
    "$root/fuse/src/build/tarball" "$app" "${made[0]}"
    if command -v dpkg-deb >/dev/null; then
        made=("$directory/jpmxcfs_${version}_$architecture.deb" "${made[@]}")
        JAVA_HOME=$java_home "$root/fuse/src/deb/make" "$app" "${made[0]}"
        made+=("$directory/jpmxcfs-proxmox-ui_${version}_all.deb")
        "$root/fuse/src/proxmox-ui/make" "$version" "${made[2]}"
        if command -v apt-ftparchive >/dev/null; then
            index=$("$root/fuse/src/deb/repository" "$directory" "$key")
            mapfile -t -O 3 made <<<"$index"
        else
            say "no apt repository is written: for that, install apt-utils"
        fi
    fi
    if ((EUID == 0)); then
        chown --reference="$directory" -- "${made[@]}"
        give_to_owner
    fi
    printf '%s\n' "${made[@]}"
    [[ ${made[0]} != *.deb ]] || say "as root, this installs it: apt install $(printf %q "${made[0]}")"
}
