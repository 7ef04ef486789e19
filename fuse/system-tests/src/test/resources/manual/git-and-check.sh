# shellcheck shell=bash
# shellcheck source=/dev/null
source "${BASH_SOURCE[0]%/*}/observed-node.sh"
jpmxcfs observe --install
git config --global user.name anna
git config --global user.email anna@example.org
add_guest 100 web
add_guest 101 db
make_directories /etc/pve/firewall
echo 'keyboard: de' >/etc/pve/datacenter.cfg
printf 'openid: sso\n\tclient-id pve\n\tclient-key MadeUpKey123\n' >/etc/pve/domains.cfg
printf 'vzdump: nightly\n\tschedule 2:00\n\tvmid 100,101\n' >/etc/pve/jobs.cfg

# What one person saves within two seconds is one change.
before() {
    [[ $1 != echo* && $1 != printf\ \'\[* && $1 != rm* ]] || sleep 2.1
}
