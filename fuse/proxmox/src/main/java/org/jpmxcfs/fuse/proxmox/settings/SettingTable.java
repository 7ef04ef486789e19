package org.jpmxcfs.fuse.proxmox.settings;

import java.util.Map;

/**
 * The only table of Proxmox's settings, with one row for a setting. {@link KnownSettings} looks
 * them up.
 *
 * <p>A setting without a row is safe: it is compared as text and kept, the shell shows its value
 * unless it looks like a secret, and the tab, syslog and mail show only its name.
 *
 * <p>A line in brackets has the labels of the {@link ObjectKind kinds} whose rows follow; {@code
 * sections} stands for all that are sections of a file. A row has these columns:
 *
 * <pre>
 * name    "[n]" stands for a number, and a final "*" for any text
 * form    text, boolean, set, tags, lines, line-set, options, options:DEFAULT-KEY
 * shown   who may see the value: all (also syslog and mail), tab, shell, secret (nobody)
 * then, where they apply:
 *   TRAIT       see {@link SettingRow.Trait}
 *   mask=PART   the part of the value that is secret; see SecretSettings
 *   needs=NAME  the setting that a request has to send along with this one
 *   unless=LIST the words in a value that lift root-only
 *   weak=LIST   the values that turn a protection off; "unset" if its absence does. A change
 *               to one of them from another value is marked as weakened protection
 *   weak-option=NAME
 *               the option inside the value that weak= is about
 *   -> TARGET [in PLACE] [else ACTION]
 *               what the value names, where if it is not a list of names, and what happens
 *               when all of that is gone (by default nothing); see Reference. Not for
 *               the datacenter, nodes and firewalls, whose files are not searched
 * </pre>
 *
 * <p>The table is no resource, because a daemon may first need it after an upgrade has removed the
 * jar, from which it can then still load classes.
 */
final class SettingTable {
    static final String ROWS =
            """
            [vm ct]
            arch                        text             all
            cores                       text             all     integer
            cpulimit                    text             all     decimal
            cpuunits                    text             all     integer
            delete                      text             all     state
            description                 text             tab     free-text
            digest                      text             shell   state
            hookscript                  text             all     root-only -> storage in volumes
            lock                        text             all     state routine
            lxc.*                       lines            tab
            lxc.environment*            lines            shell   mask=variable
            memory                      text             all     integer
            meta                        text             tab     generated
            nameserver                  text             all
            net[n]                      options:model    all     device weak-option=firewall weak=0,unset
            node                        text             all
            onboot                      boolean          all
            ostype                      text             all
            parent                      text             all     state routine
            protection                  boolean          all     weak=0,unset
            searchdomain                text             all
            snapstate                   text             all     state routine
            snaptime                    text             all
            startup                     options:order    all
            tags                        tags             all     free-text
            template                    boolean          all
            unused[n]                   options:file     all     disk -> storage in volumes

            [vm]
            acpi                        boolean          all
            affinity                    text             all
            agent                       options:enabled  all
            allow-ksm                   boolean          tab
            amd-sev                     text             tab
            args                        text             tab     root-only
            audio[n]                    options:device   all     device
            autostart                   boolean          all
            balloon                     text             all     integer
            bios                        text             all
            boot                        text             all
            bootdisk                    text             all
            cicustom                    options          tab     -> storage in volumes
            cipassword                  text             secret
            citype                      text             all
            ciupgrade                   boolean          all
            ciuser                      text             all
            cpu                         options:cputype  all     -> cpu-model in custom-cpu
            efidisk[n]                  options:file     all     disk -> storage in volumes
            freeze                      boolean          all
            hostpci[n]                  options:host     all     device root-only unless=mapping -> mapping in option:mapping
            hotplug                     text             all
            hugepages                   text             all
            ide[n]                      options:file     all     disk sorted weak-option=backup weak=0 -> storage in volumes
            intel-tdx                   text             tab
            ipconfig[n]                 options          all
            ivshmem                     text             tab
            keephugepages               boolean          tab
            keyboard                    text             all
            kvm                         boolean          all
            localtime                   boolean          all
            machine                     text             all
            migrate_downtime            text             tab     decimal
            migrate_speed               text             tab     integer
            name                        text             all     free-text
            numa                        boolean          all
            numa[n]                     text             all
            parallel[n]                 options          all     device root-only
            reboot                      boolean          all
            rng[n]                      options:source   all     device
            running-nets-host-mtu       text             shell   state
            runningcpu                  text             shell   state
            runningmachine              text             shell   state
            sata[n]                     options:file     all     disk sorted weak-option=backup weak=0 -> storage in volumes
            scsi[n]                     options:file     all     disk sorted weak-option=backup weak=0 -> storage in volumes
            scsihw                      text             all
            serial[n]                   options          all     device root-only unless=socket
            shares                      text             all     integer
            smbios[n]                   options          tab
            smp                         text             tab     integer
            sockets                     text             all     integer
            spice_enhancements          options          tab
            sshkeys                     text             tab
            startdate                   text             tab
            tablet                      boolean          all
            tdf                         boolean          tab
            tpmstate[n]                 options:file     all     disk -> storage in volumes
            usb[n]                      options:host     all     device root-only unless=mapping,spice -> mapping in option:mapping
            vcpus                       text             all     integer
            vga                         options:type     all
            virtio[n]                   options:file     all     disk sorted weak-option=backup weak=0 -> storage in volumes
            virtiofs[n]                 options:dirid    all     device -> mapping in option:dirid
            vmgenid                     text             tab     generated
            vmstate                     text             all     state -> storage in volumes
            vmstatestorage              text             all     -> storage
            watchdog                    options:model    all

            [ct]
            cmode                       text             all
            console                     boolean          all
            debug                       boolean          tab
            dev[n]                      options:path     all     device root-only
            entrypoint                  text             tab
            features                    options          all
            hostname                    text             all     free-text
            mp[n]                       options:volume   all     disk weak-option=backup weak=0,unset -> storage in volumes
            rootfs                      options:volume   all     disk -> storage in volumes
            swap                        text             all     integer
            timezone                    text             all
            tty                         text             all     integer
            unprivileged                boolean          all     weak=0,unset

            [firewall node-firewall guest-firewall vnet-firewall]
            *                           text             all     place
            comment                     text             tab     free-text
            lines                       lines            shell
            members                     line-set         all
            policy_forward              text             all     place weak=ACCEPT,unset
            policy_in                   text             all     place weak=ACCEPT
            policy_out                  text             all     place weak=ACCEPT,unset
            rules                       lines            all

            [firewall guest-firewall vnet-firewall]
            enable                      text             all     place weak=0,unset

            [node-firewall]
            enable                      text             all     place weak=0

            [guest-firewall]
            ipfilter                    text             all     place weak=0,unset
            macfilter                   text             all     place weak=0

            [datacenter]
            bwlimit                     text             all
            consent-text                text             tab
            console                     text             all
            crs                         options          all
            description                 text             tab     free-text
            email_from                  text             tab
            fencing                     text             all
            ha                          options          all
            http_proxy                  text             tab     mask=proxy-password
            keyboard                    text             all
            language                    text             all
            location                    text             tab
            mac_prefix                  text             all
            max_workers                 text             all     integer
            migration                   options:type     all
            migration_unsecure          boolean          tab
            next-id                     options          all
            notify                      options          tab
            registered-tags             tags             tab
            replication                 options:type     tab
            tag-style                   options          tab
            token-policy                options          all     weak=unset
            u2f                         options          tab
            user-tag-access             options          tab
            webauthn                    options          tab

            [node]
            acme                        text             tab
            acmedomain[n]               text             tab
            ballooning-target           text             tab
            description                 text             tab     free-text
            location                    text             tab
            startall-onboot-delay       text             tab
            wakeonlan                   text             tab

            [user token group pool]
            comment                     text             tab     free-text escaped

            [user]
            email                       text             tab
            enable                      boolean          all     availability
            expire                      text             all     availability
            firstname                   text             tab     free-text escaped
            keys                        text             shell   mask=keys weak=unset
            lastname                    text             tab     free-text escaped

            [token]
            expire                      text             all     availability
            privsep                     boolean          all     weak=0,unset

            [web-token]
            type                        text             all

            [web-token invitation]
            token-hash                  text             secret

            [group]
            users                       set              all     -> user else empty-list

            [pool]
            network                     set              all
            storage                     set              all     -> storage else empty-list
            vms                         set              all     -> guest else empty-list

            [role]
            privileges                  set              all

            [permission]
            *                           text             all

            [access]
            *                           lines            shell

            [sections]
            comment                     text             tab     free-text
            type                        text             all     place

            [ha]
            auto-rebalance              boolean          all
            failback                    boolean          all
            group                       text             all     -> group else remove-place
            max_relocate                text             all     integer
            max_restart                 text             all     integer
            state                       text             all

            [ha-rule]
            affinity                    text             all
            disable                     boolean          all
            nodes                       set              all     -> node else remove-section
            order                       text             tab
            resources                   set              all     never-empty -> guest else remove-section
            strict                      boolean          all

            [ha-group]
            nodes                       set              all     availability -> node else remove-section
            nofailback                  boolean          all
            restricted                  boolean          all     availability

            [replication]
            disable                     boolean          all     weak=1
            rate                        text             all     decimal
            remove_job                  text             tab
            schedule                    text             all
            skip-freeze-fs              boolean          all
            target                      text             all     -> node else remove-section
            source                      text             all     -> node else remove-place

            [job]
            all                         boolean          all
            bwlimit                     text             all     integer
            compress                    text             all
            dumpdir                     text             tab
            enable-new                  boolean          tab
            enabled                     boolean          all     weak=0
            vmid                        set              all     never-empty -> guest else remove-section
            exclude                     set              all     -> guest else remove-place
            exclude-path                lines            tab
            fleecing                    options:enabled  tab     -> storage in option:storage
            full                        boolean          tab
            ionice                      text             tab     integer
            lockwait                    text             tab     integer
            mailnotification            text             tab
            mailto                      text             tab
            maxfiles                    text             tab
            mode                        text             all
            node                        text             all     -> node else remove-section
            notes-template              text             tab     free-text needs=storage
            notification-mode           text             tab
            notification-policy         text             tab
            notification-target         text             tab
            pbs-change-detection-mode   text             tab
            performance                 options          tab
            pigz                        text             tab     integer
            pool                        text             all     -> pool
            protected                   boolean          tab     needs=storage
            prune-backups               options          all     indivisible
            purge                       boolean          tab
            quiet                       boolean          tab
            realm                       text             tab
            remove                      boolean          tab
            remove-vanished             text             tab
            repeat-missed               boolean          tab
            schedule                    text             all
            scope                       text             tab
            script                      text             tab
            stdexcludes                 boolean          tab
            stop                        boolean          tab
            stopwait                    text             tab     integer
            storage                     text             all     -> storage
            tmpdir                      text             tab
            zstd                        text             tab     integer

            [storage]
            authsupported               text             tab
            base                        text             tab     availability -> storage in volume-id
            blocksize                   text             tab
            bwlimit                     text             all     adjustable
            comstar_hg                  text             tab
            comstar_tg                  text             tab
            content                     set              all     never-empty availability adjustable
            content-dirs                text             tab     place
            create-base-path            boolean          tab
            create-subdirs              boolean          tab
            data-pool                   text             tab     place
            datastore                   text             all     place
            disable                     boolean          all     availability adjustable
            domain                      text             tab
            encryption-key              text             secret  weak=unset
            export                      text             all     place
            fast-io-fail-tmo            text             tab
            fingerprint                 text             tab
            format                      text             all
            fs-name                     text             tab     place
            fuse                        boolean          tab
            is_mountpoint               text             tab     availability
            iscsiprovider               text             tab
            keyring                     text             shell   mask=no-path
            krbd                        boolean          tab
            lio_tpg                     text             tab
            managed-multipath           boolean          tab
            master-pubkey               text             tab
            max-protected-backups       text             tab     adjustable integer
            maxfiles                    text             tab
            mkdir                       boolean          tab
            monhost                     text             all     place
            mountpoint                  text             tab     availability
            namespace                   text             tab     place
            nocow                       boolean          tab
            nodes                       set              all     availability adjustable -> node else remove-section
            nowritecache                boolean          tab
            on-volume-remove            options          tab
            options                     text             tab
            password                    text             secret
            path                        text             all     place
            pool                        text             all     place
            port                        text             all     place integer
            portal                      text             all     place
            portals                     text             all     place
            preallocation               text             tab
            prune-backups               options          all     indivisible adjustable
            saferemove                  boolean          tab
            saferemove-stepsize         text             tab     integer
            saferemove_throughput       text             tab
            server                      text             all     place
            server2                     text             all     place
            share                       text             all     place
            shared                      boolean          all     availability adjustable
            skip-cert-verification      boolean          tab     weak=1
            smbversion                  text             tab
            snapshot-as-volume-chain    boolean          tab     availability
            sparse                      boolean          all
            subdir                      text             tab     place
            subsysnqn                   text             all     place
            tagged_only                 boolean          tab
            target                      text             all     place
            thinpool                    text             all     place
            transport                   text             tab
            username                    text             tab
            vgname                      text             all     place
            volume                      text             all     place
            zfs-base-path               text             tab

            [multipath]
            alias                       text             all     place
            no-path-retry               text             all
            nodes                       set              all     availability -> node else remove-section
            paths-expected              text             all

            [zone]
            advertise-subnets           boolean          tab
            bridge                      text             all     place
            bridge-disable-mac-learning boolean          tab
            controller                  text             tab     place -> controller
            ct-zone                     text             tab
            dedicated-vrf               boolean          tab
            dhcp                        text             tab
            disable-arp-nd-suppression  boolean          tab
            dns                         text             tab     -> dns-server
            dnszone                     text             tab
            dp-id                       text             tab     integer
            exitnodes                   set              all     -> node else remove-place
            exitnodes-local-routing     boolean          tab
            exitnodes-primary           text             tab     -> node else remove-place
            fabric                      text             tab     place -> fabric
            ipam                        text             tab     place -> ipam
            mac                         text             tab
            mtu                         text             all     integer
            nodes                       set              all     availability -> node else remove-section
            peers                       text             all     place
            reversedns                  text             tab     -> dns-server
            route                       lines            tab
            rt-import                   text             tab
            secondary-controllers       line-set         tab     -> controller else remove-place
            tag                         text             all     place integer
            vlan-protocol               text             tab     place
            vrf-vxlan                   text             tab     integer
            vxlan-port                  text             tab     place integer

            [vnet]
            alias                       text             tab     free-text
            isolate-ports               boolean          tab
            tag                         text             all     place integer
            vlanaware                   boolean          tab     availability
            zone                        text             all     place -> zone else remove-section

            [subnet]
            dhcp-dns-server             text             tab
            dhcp-range                  lines            tab
            dnszoneprefix               text             tab
            gateway                     text             all     place
            snat                        boolean          all
            vnet                        text             all     place -> vnet else remove-section

            [sdn-controller]
            asn                         text             tab     place integer
            bgp-mode                    text             tab
            bgp-multipath-as-path-relax boolean          tab
            ebgp                        boolean          tab
            ebgp-multihop               text             tab     integer
            fabric                      text             tab     -> fabric
            isis-domain                 text             tab
            isis-ifaces                 text             tab
            isis-net                    text             tab
            loopback                    text             tab
            node                        text             all     place -> node else remove-section
            nodes                       set              all     availability -> node else remove-section
            peer-group-name             text             tab
            peers                       text             all     place
            route-map-in                text             tab
            route-map-out               text             tab

            [ipam]
            fingerprint                 text             tab
            section                     text             tab     place integer
            token                       text             secret
            url                         text             tab     mask=url-path place

            [sdn-dns]
            fingerprint                 text             tab
            key                         text             secret
            reversemaskv6               text             tab     integer
            reversev6mask               text             tab     integer
            ttl                         text             tab     integer
            url                         text             tab     mask=url-path place

            [fabric]
            peers                       lines            all     -> node in option:node else remove-place

            [realm]
            acr-values                  text             tab
            audiences                   text             tab
            autocreate                  boolean          tab
            base_dn                     text             tab     place
            bind_dn                     text             tab
            capath                      text             tab
            case-sensitive              boolean          tab
            cert                        text             tab
            certkey                     text             tab
            client-id                   text             tab
            client-key                  text             secret
            default                     boolean          all
            domain                      text             tab     place
            filter                      text             tab
            group_classes               text             tab
            group_dn                    text             tab
            group_filter                text             tab
            group_name_attr             text             tab
            groups-autocreate           boolean          tab
            groups-claim                text             tab
            groups-overwrite            boolean          tab
            issuer-url                  text             tab     place
            mode                        text             all
            password                    text             secret
            port                        text             all     place integer
            prompt                      text             tab
            query-userinfo              boolean          tab
            scopes                      text             tab
            secure                      boolean          tab
            server[n]                   text             tab     place
            sslversion                  text             tab
            sync-defaults-options       text             tab
            sync_attributes             text             tab
            tfa                         text             tab     weak=unset
            user_attr                   text             tab
            user_classes                text             tab
            username-claim              text             tab
            verify                      boolean          tab     weak=0,unset

            [notification]
            author                      text             tab
            body                        text             secret
            disable                     boolean          all     availability weak=1,true
            expression                  text             tab     -> node in expression else remove-section
            from-address                text             tab
            header                      lines            shell   mask=header
            invert-match                boolean          tab
            mailto                      line-set         tab
            mailto-user                 line-set         tab     -> user
            match-calendar              lines            tab
            match-field                 lines            tab     -> node in match-field else remove-section
            match-severity              lines            tab
            method                      text             tab
            mode                        text             all
            password                    text             secret
            port                        text             all
            secret                      lines            secret
            server                      text             all
            target                      line-set         all
            token                       text             secret
            url                         text             tab     mask=url-path
            username                    text             tab

            [metric-server]
            api-path-prefix             text             tab
            bucket                      text             tab
            disable                     boolean          all
            influxdbproto               text             tab
            max-body-size               text             tab     integer
            mtu                         text             all     integer
            organization                text             tab
            otel-compression            text             tab
            otel-headers                text             secret
            otel-max-body-size          text             tab     integer
            otel-path                   text             tab
            otel-protocol               text             tab
            otel-resource-attributes    text             tab
            otel-timeout                text             tab     integer
            otel-verify-ssl             boolean          tab
            path                        text             all
            port                        text             all     integer
            proto                       text             tab
            server                      text             all
            timeout                     text             tab     integer
            token                       text             secret
            verify-certificate          boolean          tab

            [cpu-model]
            flags                       text             tab
            guest-phys-bits             text             tab     integer
            hidden                      boolean          tab
            hv-vendor-id                text             tab
            level                       text             tab     integer
            phys-bits                   text             tab
            reported-model              text             tab

            [pci-mapping]
            live-migration-capable      boolean          tab     needs=map
            mdev                        boolean          tab     availability needs=map

            [pci-mapping usb-mapping dir-mapping]
            description                 text             tab     free-text needs=map
            map                         lines            tab     place -> node in option:node else remove-section
            """;

    /**
     * The options inside values that are booleans: in whichever setting, or only in the one that
     * stands before a comma.
     */
    static final String BOOLEAN_OPTIONS =
            """
            acl allow-extension-on-regenerate allow-subdomains backup base64 case-sensitive
            default-to-max-lifetime deny-write detect_zeroes direct-io disallow-expiry-extension
            enabled enforce expose-acl expose-xattr firewall foldersharing force_rw_sys freeze-fs
            freeze-fs-on-backup fstrim_cloned_disks fuse ha-auto-rebalance ha-rebalance-on-start
            hidden host-managed host-tunnel iothread keep-all keepattrs keyctl legacy-igd link_down
            mknod nesting on-volume-remove,discard pcie pre-enrolled-keys quota replicate
            require-expiry require-privilege-separation ro rombar scsiblock shared snapshot ssd
            sync-time-on-resume unique usb3 x-vga
            """;

    /** The options that describe the content of a volume: enrolled certificates, and its size. */
    static final String MEASURED_OPTIONS = "ms-cert size";

    /** Options that count as one with another: a gateway only fits its address. */
    static final Map<String, String> COUPLED_OPTIONS = Map.of("gw", "ip", "gw6", "ip6");

    /**
     * What an absent setting means, by the label of its kind and its name. Only defaults that
     * depend on no other setting belong here. They serve for wording, so an edit rebuilds no view.
     */
    static final Map<String, String> DEFAULTS =
            Map.ofEntries(
                    Map.entry("vm onboot", "0"),
                    Map.entry("vm protection", "0"),
                    Map.entry("ct onboot", "0"),
                    Map.entry("ct protection", "0"),
                    Map.entry("firewall enable", "0"),
                    Map.entry("guest-firewall enable", "0"),
                    Map.entry("node-firewall enable", "1"),
                    Map.entry("vnet-firewall enable", "0"),
                    Map.entry("job enabled", "1"),
                    Map.entry("ha-rule disable", "0"),
                    Map.entry("metric-server disable", "0"),
                    Map.entry("replication disable", "0"),
                    Map.entry("storage disable", "0"),
                    Map.entry("storage nodes", "all"),
                    Map.entry("zone nodes", "all"));

    /** Settings other than booleans and numbers for which Proxmox has some default. */
    static final String WITH_DEFAULT =
            """
            agent bios boot compress console cpu hotplug keyboard language machine mode ostype
            scsihw state vga
            """;

    private SettingTable() {}
}
