#!/bin/bash
# Makes a booted system look like a Proxmox node to NodeSwitchIT, and starts its pmxcfs and HA.
set -eu
mkdir -p /etc/pve /var/lib/pve-cluster/backup /opt/killing

cat >/usr/bin/pmxcfs <<'EOF'
#!/bin/sh
set -e
test ! -e /run/pmxcfs-fails
exec 9>>/var/lib/pve-cluster/.pmxcfs.lockfile
flock --nonblock 9
mount -t tmpfs pmxcfs /etc/pve
touch /etc/pve/.version
sleep infinity &
EOF

cat >/usr/lib/systemd/system/pve-cluster.service <<'EOF'
[Service]
Type=forking
ExecStart=/usr/bin/pmxcfs
ExecStop=umount /etc/pve
[Install]
WantedBy=multi-user.target
EOF

# Real HA needs the mount all the time, also to stop.
cat >/usr/bin/pve-ha-lrm <<'EOF'
#!/bin/sh
while mountpoint --quiet /etc/pve; do sleep 0.2; done
echo "at $(date)" >>/run/ha-without-mount
EOF

cat >/usr/lib/systemd/system/pve-ha-lrm.service <<'EOF'
[Unit]
Wants=pve-cluster.service
After=pve-cluster.service
StartLimitIntervalSec=0
[Service]
ExecStart=/usr/bin/pve-ha-lrm
[Install]
WantedBy=multi-user.target
EOF

# Who serves, the state of HA, whether a boot starts that daemon, and what the name pmxcfs runs.
cat >/usr/bin/node-state <<'EOF'
#!/bin/sh
daemon=$(findmnt --noheadings --output SOURCE --mountpoint /etc/pve) unit=pve-cluster name=original
[ ! -e /etc/pve/.jpmxcfs ] || daemon=jpmxcfs unit=jpmxcfs
[ ! -L /usr/bin/pmxcfs ] || name=diverted
echo "$daemon $(systemctl is-active pve-ha-lrm) $(systemctl is-enabled $unit) $name"
EOF

# Kills its caller after the call with the arguments $KILL_AFTER. Without that variable, it does so after as many calls
# that change something as /run/calls-left says.
cat >/opt/killing/systemctl <<'EOF'
#!/bin/sh
/usr/bin/systemctl "$@"
status=$?
if [ -n "${KILL_AFTER:-}" ]; then
    [ "$*" != "$KILL_AFTER" ] || kill -KILL $PPID
    exit $status
fi
case $1 in
    stop | start | restart | enable | disable | daemon-reload)
        left=$(($(cat /run/calls-left) - 1))
        echo $left >/run/calls-left
        [ $left != 0 ] || kill -KILL $PPID
        ;;
esac
exit $status
EOF

chmod +x /usr/bin/{pmxcfs,pve-ha-lrm,node-state} /opt/killing/systemctl
systemctl daemon-reload
systemctl enable --quiet --now pve-cluster pve-ha-lrm
