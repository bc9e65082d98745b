package dev.gramme.testing;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Hands out ports that stay free while their node has yet to start, or is down. They lie below the kernel's ephemeral
 * ports, in a block that this JVM claims by listening on its first port, so tests in other JVMs never get them.
 */
public final class FreePorts {
    /** Browsers refuse some lower ports. */
    private static final int FIRST_PORT = 11_000;

    private static final int BLOCK_SIZE = 500;
    private static final int BLOCKS = 32;
    private static final ServerSocket CLAIM = claimBlock();
    private static int lastOffset;

    private FreePorts() {}

    public static List<Integer> next(int count) {
        return IntStream.range(0, count).mapToObj(any -> next()).toList();
    }

    /** Returns a port again only after all others of the block. */
    public static synchronized int next() {
        for (int tried = 1; tried < BLOCK_SIZE; tried++) {
            lastOffset = lastOffset % (BLOCK_SIZE - 1) + 1;
            try (ServerSocket socket = listen(CLAIM.getLocalPort() + lastOffset)) {
                return socket.getLocalPort();
            } catch (IOException e) {
                // In use: try the next one.
            }
        }
        throw new IllegalStateException("no port is free in the block at " + CLAIM.getLocalPort());
    }

    private static ServerSocket claimBlock() {
        // Runs begin at different blocks, in case an aborted one has left nodes behind.
        long first = ProcessHandle.current().pid();
        for (long block = first; block < first + BLOCKS; block++) {
            try {
                return listen(FIRST_PORT + Math.floorMod(block, BLOCKS) * BLOCK_SIZE);
            } catch (IOException e) {
                // Claimed: try the next one.
            }
        }
        throw new IllegalStateException("all " + BLOCKS + " blocks of ports from " + FIRST_PORT + " are claimed");
    }

    private static ServerSocket listen(int port) throws IOException {
        return new ServerSocket(port, 1, InetAddress.getLoopbackAddress());
    }
}
