package dev.gramme.it.measurements.sick;

import dev.gramme.testing.FreePorts;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;

/** TCP proxies on loopback that delay all bytes towards a node. Not all kernels have netem. */
final class SlowLink implements AutoCloseable {
    private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
    private volatile Duration delay = Duration.ZERO;

    void delay(Duration time) {
        delay = time;
    }

    /** Returns the address of a new proxy. Both addresses are host:port. */
    String to(String address) throws IOException {
        int port = Integer.parseInt(address.replaceFirst(".*:", ""));
        ServerSocket listening = new ServerSocket(FreePorts.next(), 500, InetAddress.getLoopbackAddress());
        threads.submit(() -> {
            try (listening) {
                while (true) {
                    Socket outside = listening.accept();
                    threads.submit(() -> join(outside, port));
                }
            }
        });
        return "127.0.0.1:" + listening.getLocalPort();
    }

    private long join(Socket outside, int port) throws IOException {
        try (outside;
                Socket node = new Socket(InetAddress.getLoopbackAddress(), port)) {
            outside.setTcpNoDelay(true);
            node.setTcpNoDelay(true);
            threads.submit(() -> copyLate(outside, node));
            return node.getInputStream().transferTo(outside.getOutputStream());
        }
    }

    private Void copyLate(Socket from, Socket to) throws IOException {
        try (to;
                ExecutorService inOrder =
                        Executors.newSingleThreadExecutor(Thread.ofVirtual().factory())) {
            byte[] buffer = new byte[1 << 16];
            for (int read = from.getInputStream().read(buffer);
                    read >= 0;
                    read = from.getInputStream().read(buffer)) {
                byte[] chunk = Arrays.copyOf(buffer, read);
                long dueNanos = System.nanoTime() + delay.toNanos();
                inOrder.submit(() -> {
                    TimeUnit.NANOSECONDS.sleep(dueNanos - System.nanoTime());
                    to.getOutputStream().write(chunk);
                    return null;
                });
            }
        }
        return null;
    }

    /** An interrupt closes the socket on which a virtual thread waits. */
    @Override
    public void close() {
        threads.shutdownNow();
    }
}
