package org.jpmxcfs.bench.mount;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * Writes a valid configuration whose parts all grow with the number of guests.
 *
 * <p>For 1,000 guests it has 200 users, 500 permissions and 300 firewall rules. Every tenth guest
 * has ten snapshots.
 */
final class SampleCluster {
    static final int FIRST_GUEST = 100;

    private static final String GUESTS = "nodes/bench/qemu-server";
    private static final int SNAPSHOT_COUNT = 10;

    private final Path mount;
    private final int guestCount;
    private final int[] memory; // MiB, by guest
    private final int[] ports; // by firewall rule
    private final int[] permittedGuests; // by permission
    private int changeCount;

    SampleCluster(Path mount, int guestCount) {
        this.mount = mount;
        this.guestCount = guestCount;
        memory = new int[guestCount];
        ports = new int[guestCount * 3 / 10];
        permittedGuests = new int[guestCount / 2];
    }

    /** Writes all files for the first time. */
    void create() throws IOException {
        Files.createDirectories(mount.resolve(GUESTS));
        Files.createDirectories(mount.resolve("firewall"));
        save("storage.cfg", "lvmthin: disks\n\tthinpool data\n\tvgname pve\n\tcontent images\n");
        for (int guest = 0; guest < guestCount; guest++) {
            memory[guest] = 1024;
            saveGuest(guest);
        }
        for (int i = 0; i < permittedGuests.length; i++) {
            permittedGuests[i] = 2 * i;
        }
        saveUsers();
        for (int i = 0; i < ports.length; i++) {
            ports[i] = 1000 + i;
        }
        saveFirewall();
    }

    /** Makes changes: 18 of 20 to a guest, one to a permission, and one to a firewall rule. */
    void change(int count) throws IOException {
        for (int i = 0; i < count; i++) {
            changeCount++;
            int turn = changeCount / 20;
            switch (changeCount % 20) {
                case 0 -> changePermission(turn % permittedGuests.length);
                case 10 -> {
                    ports[turn % ports.length] += ports.length;
                    saveFirewall();
                }
                default -> changeGuest(changeCount * 37 % guestCount);
            }
        }
    }

    /** Moves one permission, counted from 0, to another guest. */
    void changePermission(int permission) throws IOException {
        permittedGuests[permission] ^= 1;
        saveUsers();
    }

    /** Changes one setting of a guest, counted from 0. */
    void changeGuest(int guest) throws IOException {
        memory[guest] += 512;
        saveGuest(guest);
    }

    private void saveGuest(int guest) throws IOException {
        StringBuilder text = new StringBuilder(settings(guest, memory[guest]));
        for (int i = 0; i < SNAPSHOT_COUNT && guest % 10 == 0; i++) {
            text.append("\n[before-update-%d]\n".formatted(i))
                    .append(settings(guest, 1024))
                    .append("snaptime: %d\n".formatted(1_700_000_000 + i));
        }
        save("%s/%d.conf".formatted(GUESTS, FIRST_GUEST + guest), text);
    }

    private static String settings(int guest, int mebibytes) {
        return """
        boot: order=scsi0;net0
        cores: 2
        memory: %2$d
        name: guest-%1$d
        net0: virtio=BC:24:11:00:%3$02X:%4$02X,bridge=vmbr0,firewall=1
        ostype: l26
        scsi0: disks:vm-%1$d-disk-0,iothread=1,size=32G
        scsihw: virtio-scsi-single
        smbios1: uuid=00000000-0000-4000-8000-%1$012d
        """
                .formatted(FIRST_GUEST + guest, mebibytes, guest / 256, guest % 256);
    }

    private void saveUsers() throws IOException {
        int userCount = guestCount / 5;
        StringBuilder text = new StringBuilder();
        for (int user = 0; user < userCount; user++) {
            text.append("user:user%d@pve:1:0::::::\n".formatted(user));
        }
        for (int i = 0; i < permittedGuests.length; i++) {
            int id = FIRST_GUEST + permittedGuests[i];
            text.append("acl:1:/vms/%d:user%d@pve:PVEVMUser:\n".formatted(id, i % userCount));
        }
        save("user.cfg", text);
    }

    private void saveFirewall() throws IOException {
        StringBuilder text = new StringBuilder("[RULES]\n\n");
        for (int port : ports) {
            text.append("IN ACCEPT -p tcp -dport ").append(port).append(" -log nolog\n");
        }
        save("firewall/cluster.fw", text);
    }

    /** Replaces a file as Proxmox's tools do. */
    private void save(String path, CharSequence text) throws IOException {
        Path temporary = mount.resolve(path + ".tmp." + ProcessHandle.current().pid());
        Files.writeString(temporary, text);
        Files.move(temporary, mount.resolve(path), StandardCopyOption.ATOMIC_MOVE);
    }
}
