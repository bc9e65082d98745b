package dev.gramme.it.measurements.compare;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;

/** Runs prepared statements at QUORUM, in version 4 of Cassandra's native protocol. */
final class CqlClient implements Store.Client {
    private static final int VERSION = 4;
    private static final int ERROR = 0x00;
    private static final int STARTUP = 0x01;
    private static final int QUERY = 0x07;
    private static final int PREPARE = 0x09;
    private static final int EXECUTE = 0x0a;
    private static final int QUORUM = 4;

    private static final int WITH_VALUES = 0x01;
    private static final int SKIP_METADATA = 0x02;
    private static final int RESPONSE_HAS_WARNINGS = 0x08;
    /** Rows without metadata begin with their kind, flags and number of columns. */
    private static final int ROWS_HEADER_BYTES = 12;

    private final Wire wire;
    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final DataOutputStream body = new DataOutputStream(bytes);
    private final Map<String, byte[]> preparedIds = new HashMap<>();
    private boolean started;

    CqlClient(Wire wire) {
        this.wire = wire;
    }

    @Override
    public void put(String key, byte[] value) throws IOException {
        execute("INSERT INTO bench.kv (k, v) VALUES (?, ?)", key.getBytes(UTF_8), value);
    }

    @Override
    public byte[] get(String key) throws IOException {
        ByteBuffer rows = execute("SELECT v FROM bench.kv WHERE k = ?", key.getBytes(UTF_8));
        rows.position(rows.position() + ROWS_HEADER_BYTES);
        if (rows.getInt() != 1) {
            throw new IOException(key + " is missing");
        }
        return take(rows, rows.getInt());
    }

    void query(String statement) throws IOException {
        start();
        writeWithLength(statement.getBytes(UTF_8));
        body.writeShort(QUORUM);
        body.writeByte(0);
        exchange(QUERY);
    }

    private ByteBuffer execute(String statement, byte[]... values) throws IOException {
        byte[] id = prepare(statement);
        body.writeShort(id.length);
        body.write(id);
        body.writeShort(QUORUM);
        body.writeByte(WITH_VALUES | SKIP_METADATA);
        body.writeShort(values.length);
        for (byte[] value : values) {
            writeWithLength(value);
        }
        return exchange(EXECUTE);
    }

    private byte[] prepare(String statement) throws IOException {
        if (!preparedIds.containsKey(statement)) {
            start();
            writeWithLength(statement.getBytes(UTF_8));
            ByteBuffer result = exchange(PREPARE);
            result.getInt();
            preparedIds.put(statement, take(result, result.getShort()));
        }
        return preparedIds.get(statement);
    }

    private void start() throws IOException {
        if (!started) {
            body.writeShort(1);
            body.writeUTF("CQL_VERSION");
            body.writeUTF("3.0.0");
            exchange(STARTUP);
            started = true;
        }
    }

    /** Sends what has been written to the body, and returns the body of the response. */
    private ByteBuffer exchange(int opcode) throws IOException {
        wire.out.write(new byte[] {VERSION, 0, 0, 0, (byte) opcode});
        wire.out.writeInt(bytes.size());
        bytes.writeTo(wire.out);
        bytes.reset();
        wire.out.flush();
        byte[] header = wire.read(5);
        ByteBuffer response = ByteBuffer.wrap(wire.read(wire.in.readInt()));
        if ((header[1] & RESPONSE_HAS_WARNINGS) != 0) {
            for (int warnings = response.getShort(); warnings > 0; warnings--) {
                take(response, response.getShort());
            }
        }
        if (header[4] == ERROR) {
            response.getInt();
            throw new IOException(new String(take(response, response.getShort()), UTF_8));
        }
        return response;
    }

    private void writeWithLength(byte[] value) throws IOException {
        body.writeInt(value.length);
        body.write(value);
    }

    private static byte[] take(ByteBuffer buffer, int length) {
        byte[] taken = new byte[length];
        buffer.get(taken);
        return taken;
    }

    @Override
    public void close() throws IOException {
        wire.close();
    }
}
