package dev.gramme.runtime.vitals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.Channels;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jboss.logging.Logger;

/**
 * Finds out from Linux who is connected to a port, including clients that have never sent a request. The tables stay
 * open, because they are needed when no descriptor is left. Reading them takes milliseconds.
 */
final class SocketTable implements AutoCloseable {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final int MAX_ADDRESSES = 10_000;

    /** The local port and the remote address of a connection that is established (01) or half closed (08). */
    private static final Pattern ROW = Pattern.compile(" *\\d+: \\w+:(\\w{4}) (\\w+):\\w{4} 0[18] ");

    /** @param busiest the address with the most connections */
    record Connections(int port, long all, String busiest, long ofBusiest) {
        /** A sentence and a space; empty if there are no connections. */
        String describe() {
            return all == 0
                    ? ""
                    : "The client at " + busiest + " holds " + ofBusiest + " of the " + all + " connections to port "
                            + port + ". ";
        }
    }

    private final List<FileChannel> tables = new ArrayList<>();

    SocketTable() {
        for (String name : List.of("tcp", "tcp6")) {
            try {
                tables.add(FileChannel.open(Path.of("/proc/self/net", name)));
            } catch (IOException e) {
                LOG.debug("this system has no such table of sockets", e);
            }
        }
    }

    Connections to(int port) {
        Map<String, Long> byAddress = new HashMap<>();
        try {
            for (FileChannel table : tables) {
                new BufferedReader(Channels.newReader(table.position(0), StandardCharsets.US_ASCII))
                        .lines()
                        .map(ROW::matcher)
                        .filter(row -> row.lookingAt() && Integer.parseInt(row.group(1), 16) == port)
                        .takeWhile(row -> byAddress.size() < MAX_ADDRESSES)
                        .forEach(row -> byAddress.merge(row.group(2), 1L, Long::sum));
            }
            if (!byAddress.isEmpty()) {
                Map.Entry<String, Long> most = Collections.max(byAddress.entrySet(), Map.Entry.comparingByValue());
                long all =
                        byAddress.values().stream().mapToLong(Long::longValue).sum();
                return new Connections(port, all, address(most.getKey()), most.getValue());
            }
        } catch (IOException | UncheckedIOException e) {
            LOG.debug("the table of sockets can't be read", e);
        }
        return new Connections(port, 0, "", 0);
    }

    /** The kernel prints an address as words of 32 bits in the CPU's byte order. */
    private static String address(String hex) throws UnknownHostException {
        ByteBuffer bytes = ByteBuffer.allocate(hex.length() / 2).order(ByteOrder.nativeOrder());
        for (int at = 0; at < hex.length(); at += 8) {
            bytes.putInt(HexFormat.fromHexDigits(hex, at, at + 8));
        }
        return InetAddress.getByAddress(bytes.array()).getHostAddress();
    }

    @Override
    public void close() {
        for (FileChannel table : tables) {
            try {
                table.close();
            } catch (IOException e) {
                LOG.debug("a table of sockets can't be closed", e);
            }
        }
    }
}
