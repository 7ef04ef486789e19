# shellcheck shell=bash
# node1 is a single node with a guest. Its key goes to the new machine by way of the share.
if [[ $HOSTNAME == node1 ]]; then
    jpmxcfs mount
    add_guest 100 web
    before() { [[ $1 != 'jpmxcfs node show'* ]] || cp /root/backup.key /mnt/nas/; }
else
    ip address add 192.168.1.1/24 dev eth0
    mv /mnt/nas/backup.key /root/
fi
