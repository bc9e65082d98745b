package dev.gramme.sim.cost;

import dev.gramme.model.version.ConflictPolicy;
import java.util.function.Consumer;

/** The features whose cost is checked. With three replicas, a write costs three times its size at best. */
enum CostCase {
    LARGE_VALUES(8, run -> RequestCases.largeValues(run, ConflictPolicy.LAST_WRITE_WINS)),
    LARGE_STRONG_VALUES(6, run -> RequestCases.largeValues(run, ConflictPolicy.STRONG)),
    LARGE_READS(4, run -> RequestCases.largeReads(run, ConflictPolicy.LAST_WRITE_WINS)),
    LARGE_STRONG_READS(4, run -> RequestCases.largeReads(run, ConflictPolicy.STRONG)),
    SIBLINGS(12, RequestCases::siblings),
    DOCUMENTS(5, RequestCases::documents),
    RECORDS(10, RequestCases::records),
    RECORDS_WITH_SIBLINGS(10, RequestCases::recordsWithSiblings),
    LISTINGS(8, RequestCases::listings),
    LARGE_TRANSACTION(8, run -> TransactionCases.largeWrites(run, 9)),
    LARGEST_TRANSACTION(8, run -> TransactionCases.largeWrites(run, 20)),
    TRANSACTION_RECOVERY(12, TransactionCases::recovery),
    TRANSACTION_OVER_LARGE_VALUES(12, TransactionCases::largeOldValues),
    TRANSACTIONS_ON_ONE_KEY(25, TransactionCases::oneHotKey),
    HISTORY_OF_ONE_KEY(25, StreamCases::oneBusyKey),
    HISTORY_UNDER_OVERLOAD(12, StreamCases::overload),
    HISTORY_OF_DELETES(15, StreamCases::deletes),
    HISTORY_OF_A_TRANSACTION(15, StreamCases::transactionOverLargeValues),
    STREAM_READER(8, StreamCases::reader),
    HINTS(4, BackgroundCases::hints),
    REBUILD(3, BackgroundCases::rebuild),
    RING_CHANGE(2, BackgroundCases::ringChange),
    INDEX(6, BackgroundCases::index),
    BACKGROUND_DELETE(3, BackgroundCases::backgroundDelete),
    RESTORE(6, run -> BackgroundCases.restore(run, ConflictPolicy.LAST_WRITE_WINS)),
    STRONG_RESTORE(6, run -> BackgroundCases.restore(run, ConflictPolicy.STRONG));

    /** See {@link TrafficIsBounded}. */
    final int multiple;

    private final Consumer<CostSimulation> script;

    CostCase(int multiple, Consumer<CostSimulation> script) {
        this.multiple = multiple;
        this.script = script;
    }

    /** Prepares the data, calls {@link CostSimulation#measureFromHere}, and returns when its clients and faults end. */
    void play(CostSimulation run) {
        script.accept(run);
    }
}
