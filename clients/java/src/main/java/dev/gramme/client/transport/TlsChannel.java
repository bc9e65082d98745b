package dev.gramme.client.transport;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.util.List;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLParameters;

/** Runs Java's {@link SSLEngine} over a socket. Not thread-safe. */
final class TlsChannel {
    private final SocketChannel socket;
    private final SSLEngine engine;
    private final ByteBuffer[] nothing = {ByteBuffer.allocate(0)};
    private ByteBuffer received = ByteBuffer.allocate(0);
    private ByteBuffer unsent = ByteBuffer.allocate(0);

    TlsChannel(SocketChannel socket, SSLContext context, Origin origin) {
        this.socket = socket;
        String host = origin.host().replaceAll("[\\[\\]]|\\.$", "");
        engine = context.createSSLEngine(host, origin.port());
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        if (!host.matches("[\\d.]+|.*:.*")) {
            parameters.setServerNames(List.of(new SNIHostName(host)));
        }
        engine.setSSLParameters(parameters);
    }

    /** Verifies the node's certificate and host name. The socket must still be blocking. */
    void handshake() throws IOException {
        ByteBuffer unused = ByteBuffer.allocate(2 * engine.getSession().getApplicationBufferSize());
        engine.beginHandshake();
        write(nothing);
        while (engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING) {
            Status status = unwrap(unused);
            if (status == Status.CLOSED || (status == Status.BUFFER_UNDERFLOW && receive() < 0)) {
                throw new SSLHandshakeException("Remote host terminated the handshake");
            }
            write(nothing);
        }
    }

    /** Writes as much as possible. Returns false if the socket is full. */
    boolean write(ByteBuffer[] plain) throws IOException {
        while (true) {
            if (unsent.hasRemaining()) {
                socket.write(unsent);
                if (unsent.hasRemaining()) {
                    return false;
                }
            }
            if (!Connection.hasRemaining(plain) && engine.getHandshakeStatus() != HandshakeStatus.NEED_WRAP) {
                return true;
            }
            unsent = withRoomForRecord(unsent);
            Status status;
            try {
                status = engine.wrap(plain, unsent).getStatus();
            } finally {
                unsent.flip();
            }
            if (status != Status.OK) {
                throw new SSLException("can't write a TLS record: " + status);
            }
            if (!runTasks() && !unsent.hasRemaining()) {
                // A handshake waits for the peer.
                return true;
            }
        }
    }

    /** Reads one record into an empty buffer. Returns 0 if none is complete, and -1 at the end. */
    int read(ByteBuffer plain) throws IOException {
        while (plain.position() == 0) {
            if (engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP && !write(nothing)) {
                return 0;
            }
            Status status = received.hasRemaining() ? unwrap(plain) : Status.BUFFER_UNDERFLOW;
            if (status != Status.OK) {
                int count = status == Status.CLOSED ? -1 : receive();
                if (count <= 0) {
                    return count;
                }
            }
        }
        return plain.position();
    }

    /** Whether there are bytes that the selector no longer knows of. */
    boolean hasBuffered() {
        return received.hasRemaining();
    }

    private Status unwrap(ByteBuffer plain) throws SSLException {
        Status status = engine.unwrap(received, plain).getStatus();
        if (status == Status.BUFFER_OVERFLOW) {
            throw new SSLException("a TLS record is too large");
        }
        runTasks();
        return status;
    }

    private int receive() throws IOException {
        received = withRoomForRecord(received);
        int count = socket.read(received);
        received.flip();
        return count;
    }

    private ByteBuffer withRoomForRecord(ByteBuffer buffer) {
        int bytes = engine.getSession().getPacketBufferSize();
        return buffer.capacity() < bytes ? ByteBuffer.allocate(bytes).put(buffer) : buffer.compact();
    }

    private boolean runTasks() {
        boolean hasRun = false;
        for (Runnable task = engine.getDelegatedTask(); task != null; task = engine.getDelegatedTask()) {
            task.run();
            hasRun = true;
        }
        return hasRun;
    }
}
