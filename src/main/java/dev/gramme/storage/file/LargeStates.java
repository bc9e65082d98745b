package dev.gramme.storage.file;

import dev.gramme.model.encoding.ByteReader;
import dev.gramme.model.encoding.ByteWriter;
import org.h2.mvstore.MVMap;

/**
 * The large states of a {@link StateFile}, in an MVStore map of their own. The file's main B-tree has only their ids.
 * So its pages stay small, and changing a key does not rewrite its neighbour's megabyte.
 */
final class LargeStates {
    /**
     * The first key of the map, with an empty value. The root page stays in memory while the store is open. With this
     * entry a large state is never alone in the root, so 256 open stores do not each keep a megabyte.
     */
    private static final byte[] FIRST_ID = new byte[Long.BYTES];

    private final MVMap<byte[], byte[]> states;
    private long nextId;

    LargeStates(MVMap<byte[], byte[]> states) {
        this.states = states;
        byte[] last = states.lastKey();
        this.nextId = last == null ? 1 : new ByteReader(last, 0, last.length).int64("the id of a large state") + 1;
    }

    /** Returns the state's id. */
    byte[] add(byte[] state) {
        if (nextId == 1) {
            states.put(FIRST_ID, new byte[0]);
        }
        byte[] id = new ByteWriter(8).int64(nextId++).toBytes().array();
        states.put(id, state);
        return id;
    }

    /**
     * Inserts the next id now, without a state. Inserting a key makes MVStore rewrite the page of the preceding one,
     * which in a later commit would write the last large state a second time.
     */
    void seal() {
        if (nextId > 1) {
            states.put(new ByteWriter(8).int64(nextId).toBytes().array(), new byte[0]);
        }
    }

    byte[] get(byte[] id) {
        byte[] state = states.get(id);
        if (state == null) {
            throw new IllegalStateException("its large state is missing");
        }
        return state;
    }

    void remove(byte[] id) {
        states.remove(id);
    }
}
