package dev.gramme.it.measurements.compare;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;

/**
 * Calls etcd over gRPC, which is protocol buffers in HTTP/2 (RFC 9113). Its JSON gateway would be simpler, but would
 * charge etcd for translating each request.
 */
final class EtcdClient implements Store.Client {
    private static final int DATA = 0;
    private static final int HEADERS = 1;
    private static final int RST_STREAM = 3;
    private static final int SETTINGS = 4;
    private static final int GOAWAY = 7;
    private static final int WINDOW_UPDATE = 8;

    private static final int END_STREAM = 1;
    private static final int ACK = 1;
    private static final int END_HEADERS = 4;

    private static final int INITIAL_WINDOW_BYTES = 65_535;
    /** A message of gRPC follows a byte that says whether it is compressed, and its length. */
    private static final int PREFIX_BYTES = 5;

    private static final int LENGTH_DELIMITED = 2;
    private static final int KEY_OF_REQUEST = 1;
    private static final int VALUE_OF_REQUEST = 2;
    private static final int PAIR_OF_RESPONSE = 2;
    private static final int VALUE_OF_PAIR = 5;

    private static final byte[] PUT = headers("Put");
    private static final byte[] RANGE = headers("Range");

    private final Wire wire;
    private int nextStream = 1;

    EtcdClient(Wire wire) throws IOException {
        this.wire = wire;
        wire.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        writeFrame(SETTINGS, 0, 0, new byte[0]);
        // Allows 2 GiB of responses, which is more than one connection gets in a phase.
        byte[] increment = ByteBuffer.allocate(4)
                .putInt(Integer.MAX_VALUE - INITIAL_WINDOW_BYTES)
                .array();
        writeFrame(WINDOW_UPDATE, 0, 0, increment);
    }

    /** Encodes each header as a literal, which needs none of HPACK's tables (RFC 7541, 6.2.2). */
    private static byte[] headers(String method) {
        return (literal(":method", "POST")
                        + literal(":scheme", "http")
                        + literal(":path", "/etcdserverpb.KV/" + method)
                        + literal(":authority", "127.0.0.1")
                        + literal("content-type", "application/grpc")
                        + literal("te", "trailers"))
                .getBytes(US_ASCII);
    }

    private static String literal(String name, String value) {
        return "\0" + (char) name.length() + name + (char) value.length() + value;
    }

    @Override
    public void put(String key, byte[] value) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        writeField(request, KEY_OF_REQUEST, key.getBytes(US_ASCII));
        writeField(request, VALUE_OF_REQUEST, value);
        call(PUT, request.toByteArray());
    }

    @Override
    public byte[] get(String key) throws IOException {
        ByteArrayOutputStream request = new ByteArrayOutputStream();
        writeField(request, KEY_OF_REQUEST, key.getBytes(US_ASCII));
        byte[] pair = readField(call(RANGE, request.toByteArray()), PAIR_OF_RESPONSE);
        return readField(ByteBuffer.wrap(pair), VALUE_OF_PAIR);
    }

    private ByteBuffer call(byte[] headers, byte[] request) throws IOException {
        ByteBuffer message = ByteBuffer.allocate(PREFIX_BYTES + request.length);
        message.put((byte) 0).putInt(request.length).put(request);
        writeFrame(HEADERS, END_HEADERS, nextStream, headers);
        writeFrame(DATA, END_STREAM, nextStream, message.array());
        wire.out.flush();
        nextStream += 2;
        byte[] response = readResponse();
        // A call that fails has only trailers, with a status that we can't decode without HPACK.
        if (response.length == 0) {
            throw new IOException("etcd refused the call");
        }
        return ByteBuffer.wrap(response).position(PREFIX_BYTES);
    }

    private byte[] readResponse() throws IOException {
        ByteArrayOutputStream response = new ByteArrayOutputStream();
        while (true) {
            int lengthAndType = wire.in.readInt();
            int flags = wire.in.readUnsignedByte();
            wire.in.readInt();
            byte[] payload = wire.read(lengthAndType >>> 8);
            switch (lengthAndType & 0xff) {
                case DATA -> response.writeBytes(payload);
                case HEADERS -> {
                    if ((flags & END_STREAM) != 0) {
                        return response.toByteArray();
                    }
                }
                case SETTINGS -> {
                    if ((flags & ACK) == 0) {
                        writeFrame(SETTINGS, ACK, 0, new byte[0]);
                    }
                }
                case RST_STREAM, GOAWAY -> throw new IOException("etcd ended the stream");
                default -> {
                    // The server probes the bandwidth with a ping. If we answered, it would ping at each request.
                }
            }
        }
    }

    private void writeFrame(int type, int flags, int stream, byte[] payload) throws IOException {
        wire.out.writeInt(payload.length << 8 | type);
        wire.out.writeByte(flags);
        wire.out.writeInt(stream);
        wire.out.write(payload);
    }

    private static void writeField(ByteArrayOutputStream message, int number, byte[] bytes) {
        message.write(number << 3 | LENGTH_DELIMITED);
        int length = bytes.length;
        for (; length >= 0x80; length >>>= 7) {
            message.write(length | 0x80);
        }
        message.write(length);
        message.writeBytes(bytes);
    }

    /** Each field of etcd's responses is either a varint, or bytes after a varint with their length. */
    private static byte[] readField(ByteBuffer message, int number) throws IOException {
        while (message.hasRemaining()) {
            long tag = readVarint(message);
            long numberOrLength = readVarint(message);
            if ((tag & 7) == LENGTH_DELIMITED) {
                byte[] bytes = new byte[(int) numberOrLength];
                message.get(bytes);
                if (tag >>> 3 == number) {
                    return bytes;
                }
            }
        }
        throw new IOException("the key is missing");
    }

    private static long readVarint(ByteBuffer message) {
        long value = 0;
        for (int shift = 0; ; shift += 7) {
            byte next = message.get();
            value |= (next & 0x7fL) << shift;
            if (next >= 0) {
                return value;
            }
        }
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
