package org.jpmxcfs.fuse.proxmox;

import java.math.BigInteger;
import java.net.InetAddress;
import java.net.InterfaceAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.net.UnknownHostException;
import java.util.Optional;
import java.util.regex.Pattern;

/** Consecutive IP addresses of one family, each of {@code size} bytes. */
public record AddressRange(int size, BigInteger first, BigInteger last) {
    private static final String BYTE = "(?:25[0-5]|2[0-4]\\d|1?\\d?\\d)";
    private static final Pattern LITERAL =
            Pattern.compile(BYTE + "(?:\\." + BYTE + "){3}|[0-9A-Fa-f]*:[0-9A-Fa-f:.]*");

    /**
     * Reads an address, or a network such as {@code 10.0.0.0/8}; the bits of the host may be set.
     */
    static Optional<AddressRange> network(String text) {
        String[] parts = text.split("/", 2);
        Optional<InetAddress> ip = address(parts[0]);
        if (ip.isEmpty() || parts.length == 1) {
            return ip.map(one -> of(one, one));
        }
        int size = ip.get().getAddress().length;
        if (!parts[1].matches("\\d{1,3}") || Integer.parseInt(parts[1]) > size * Byte.SIZE) {
            return Optional.empty();
        }
        int hostBits = size * Byte.SIZE - Integer.parseInt(parts[1]);
        BigInteger first = number(ip.get()).shiftRight(hostBits).shiftLeft(hostBits);
        BigInteger next = first.add(BigInteger.ONE.shiftLeft(hostBits));
        return Optional.of(new AddressRange(size, first, next.subtract(BigInteger.ONE)));
    }

    /**
     * Reads an address, an ascending range, or a network without bits of the host. Zeros at the end
     * of an IPv4 address may be left out.
     */
    static Optional<AddressRange> exact(String text) {
        String[] ends = text.split("[/-]", 2);
        String first = padded(ends[0]);
        Optional<InetAddress> start = address(first);
        if (!text.contains("-")) {
            return network(ends.length == 1 ? first : first + "/" + ends[1])
                    .filter(range -> range.first.equals(number(start.orElseThrow())));
        }
        Optional<InetAddress> end = address(padded(ends[1]));
        if (start.isEmpty() || end.isEmpty() || start.get().getClass() != end.get().getClass()) {
            return Optional.empty();
        }
        return Optional.of(of(start.get(), end.get()))
                .filter(range -> range.first.compareTo(range.last) <= 0);
    }

    private static String padded(String address) {
        return address.matches("\\d+(\\.\\d+){0,2}")
                ? address + ".0".repeat(4 - address.split("\\.", -1).length)
                : address;
    }

    /** The IP address that a text spells; empty for a host name, which is not looked up. */
    public static Optional<InetAddress> address(String text) {
        try {
            return LITERAL.matcher(text).matches()
                    ? Optional.of(InetAddress.getByName(text))
                    : Optional.empty();
        } catch (UnknownHostException wrong) {
            return Optional.empty();
        }
    }

    public static boolean isOfThisMachine(InetAddress address) {
        try {
            return NetworkInterface.getByInetAddress(address) != null;
        } catch (SocketException unknown) {
            return false;
        }
    }

    /** Whether a host is an IP address that is not on this machine; false for a host name. */
    public static boolean isOfAnotherMachine(String host) {
        return address(host).filter(ip -> !isOfThisMachine(ip)).isPresent();
    }

    /** The network of this machine that an address is in; otherwise the address alone. */
    public static String networkOf(InetAddress address) {
        try {
            return NetworkInterface.networkInterfaces()
                    .flatMap(link -> link.getInterfaceAddresses().stream())
                    .map(AddressRange::networkOf)
                    .filter(network -> network(network).orElseThrow().contains(address))
                    .findFirst()
                    .orElse(address.getHostAddress());
        } catch (SocketException unknown) {
            return address.getHostAddress();
        }
    }

    private static String networkOf(InterfaceAddress own) {
        byte[] bytes = own.getAddress().getAddress();
        int prefix = own.getNetworkPrefixLength();
        for (int bit = prefix; bit < bytes.length * Byte.SIZE; bit++) {
            bytes[bit / Byte.SIZE] &= (byte) ~(0x80 >> bit % Byte.SIZE);
        }
        try {
            return InetAddress.getByAddress(bytes).getHostAddress() + "/" + prefix;
        } catch (UnknownHostException impossible) {
            throw new IllegalStateException(impossible);
        }
    }

    private static AddressRange of(InetAddress from, InetAddress to) {
        return new AddressRange(from.getAddress().length, number(from), number(to));
    }

    private static BigInteger number(InetAddress ip) {
        return new BigInteger(1, ip.getAddress());
    }

    boolean contains(InetAddress address) {
        BigInteger number = number(address);
        return address.getAddress().length == size
                && first.compareTo(number) <= 0
                && number.compareTo(last) <= 0;
    }
}
