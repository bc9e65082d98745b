package dev.gramme.sim.tables;

import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Table;
import java.util.ArrayList;
import java.util.List;

/** One table from its creation on, as clients know it. A new table of the same name has a life of its own. */
final class TableLife {
    static final String EXPIRY = "ends";
    static final String CONTENT = "cart";
    static final int RENEWAL_SECONDS = 86_400;

    /** How far a change has got. One that was only sent may take effect at any time. */
    enum Progress {
        NONE,
        SENT,
        DONE
    }

    /** An item whose put was acknowledged. No other item ever has its key. */
    static final class Session {
        final ItemRequest put;
        final Key key;
        final long endsSeconds;
        final boolean isAfterDisabling;

        /** Of the update that extends or removes its time to live. */
        Progress renewal = Progress.NONE;

        /** Whether all its owners had it when the table's deletion began, and no write of it was in flight. */
        boolean wasSettled;

        /** The put, or else its acknowledged renewal. */
        ItemRequest lastWrite;

        Session(ItemRequest put, long endsSeconds, boolean isAfterDisabling) {
            this.put = put;
            this.lastWrite = put;
            this.key = put.key;
            this.endsSeconds = endsSeconds;
            this.isAfterDisabling = isAfterDisabling;
        }
    }

    final String bucket;
    final Table table;
    final List<Session> sessions = new ArrayList<>();

    /** Of the time to live, which each table has at first. */
    Progress disabling = Progress.NONE;

    boolean mayBeDeleted;

    TableLife(String bucket, Table table) {
        this.bucket = bucket;
        this.table = table;
    }
}
