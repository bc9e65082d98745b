package dev.gramme.storage.space;

import dev.gramme.storage.background.ThreadShutdown;
import dev.gramme.storage.directory.Ballast;
import dev.gramme.storage.file.RewriteRoom;
import dev.gramme.storage.file.StorageContext;
import dev.gramme.storage.log.CommitLog;
import dev.gramme.storage.log.LogWriter;
import dev.gramme.storage.partition.files.RunningRewrite;
import dev.gramme.storage.stores.StateAndHintStores;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * The thread that keeps the {@link DiskBudget} up to date and sizes the {@link Ballast}. Data loops read its last
 * measurement, and so never wait for the file system. Thread-safe.
 */
public final class SpaceMonitor {
    private static final System.Logger LOG = System.getLogger(SpaceMonitor.class.getName());

    private static final int POLL_MILLIS = 100;
    private static final int AMPLE_POLL_MILLIS = 1_000;

    /** More headroom than clients can use up between two of the slower polls. */
    private static final long AMPLE_BYTES = 2L << 30;

    /** The bytes that a flush writes besides the states. */
    private static final int FLUSH_OVERHEAD_BYTES = 12 << 10;

    /** With less headroom than so many log segments, space is tight. */
    private static final int TIGHT_SEGMENTS = 4;

    private final StateAndHintStores stores;
    private final StorageContext context;
    private final LogWriter writer;
    private final CommitLog log;
    private final Ballast ballast;
    private final Runnable onStatusChange;
    private final Thread thread;

    /** False if no reserve is configured. The node is then full only when the disk refuses a write. */
    private final boolean isEnforced;

    /** Unlimited until the first measurement, so that nothing is refused for lack of one. */
    private volatile DiskBudget budget = new DiskBudget(0, Long.MAX_VALUE, 0, 0, 0, 0, 0);

    private volatile boolean isFull;
    private volatile boolean stopping;

    /**
     * The memtables may grow to this size before the next measurement. Without a limit, a burst of writes between two
     * measurements could use up the reserve.
     */
    private volatile long maxUnflushedBytes = Long.MAX_VALUE;

    public SpaceMonitor(StateAndHintStores stores, LogWriter writer, CommitLog log, Runnable onStatusChange) {
        this.stores = stores;
        this.context = stores.context();
        this.writer = writer;
        this.log = log;
        this.ballast = new Ballast(context.directory().root(), context.disk());
        this.onStatusChange = onStatusChange;
        this.isEnforced = context.settings().minFreeBytes() > 0;
        this.thread = new Thread(this::run, "gramme-space-" + context.settings().node());
        thread.setDaemon(true);
    }

    public void start() {
        if (isEnforced) {
            maintain();
            thread.start();
        }
    }

    public void stop() {
        stopping = true;
        ThreadShutdown.await(thread);
    }

    /** Whether the budget has no headroom, or the disk has refused a write. */
    public boolean isFull() {
        return isFull || writer.isFull();
    }

    public boolean takesValues() {
        return !isFull() && stores.unflushedBytes() <= maxUnflushedBytes;
    }

    public boolean takesDeletes() {
        // Not isFull(), which includes a full log: that admits no writes at all.
        return !isFull || budget.takesDeletes();
    }

    public boolean needsCheckpoint() {
        return isEnforced && budget.needsCheckpoint(Math.max(stores.unflushedBytes(), writer.bytes()));
    }

    /** Whether a memtable of this size may be flushed now. */
    public boolean mayFlush(long bytes) {
        // With ample headroom, a checkpoint need not ask the file system again for each of its files.
        return bytes == 0 || tightness() == 0 || measure().mayFlush(bytes);
    }

    /** Rises from 0 to 1 as the last of the headroom is used up. */
    public double tightness() {
        double tightBytes = (double) TIGHT_SEGMENTS * context.settings().segmentBytes();
        return isEnforced ? Math.clamp(1 - budget.headroom() / tightBytes, 0, 1) : 0;
    }

    private void run() {
        while (!stopping) {
            boolean isSettled = budget.headroom() > AMPLE_BYTES && budget.wantedBallast() == budget.ballastBytes();
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(isSettled ? AMPLE_POLL_MILLIS : POLL_MILLIS));
            maintain();
        }
    }

    private void maintain() {
        try {
            DiskBudget now = measure();
            // The log's spare files only make fsyncs faster. Give up their room before clients' writes are refused.
            if (tightness() > 0) {
                writer.deleteSpares();
            }
            if (now.wantedBallast() != now.ballastBytes()) {
                context.directory().requireMounted();
                resizeBallast(now);
            }
        } catch (IOException | RuntimeException | Error failure) {
            // This thread must survive any failure. If the disk is at fault, the log reports that.
            LOG.log(System.Logger.Level.DEBUG, "The ballast could not be resized", failure);
        }
    }

    /** Holds the lock, because a measurement in between could count the released space twice, or not at all. */
    private synchronized void resizeBallast(DiskBudget now) throws IOException {
        ballast.approach(now.wantedBallast());
        measure();
    }

    /** Measures the budget now, and may wait for the file system. If that fails, the last measurement stands. */
    public synchronized DiskBudget measure() {
        long unflushed = stores.unflushedBytes();
        try {
            budget = read(unflushed);
        } catch (IOException unknown) {
            // If something is wrong with the disk, the next write shows it.
            return budget;
        }
        if (isEnforced) {
            // An unflushed write counts twice, so the memtables get half the headroom. The added sixteenth of the
            // reserve lets them use up the last of it. Otherwise values would be refused while a little is left, and
            // the node would never report that it is full.
            maxUnflushedBytes = unflushed + budget.headroom() / 2 + budget.baseBytes() / 16;
            if (isFull != budget.isFull(isFull)) {
                isFull = !isFull;
                onStatusChange.run();
            }
        }
        return budget;
    }

    private DiskBudget read(long unflushed) throws IOException {
        long pending = unflushed + log.queuedBytes();
        long live = 0;
        long largest = stores.hintFile().liveBytes();
        for (int partition = 0; partition < context.partitions(); partition++) {
            pending += stores.states().flusher().bytes(partition) > 0 ? FLUSH_OVERHEAD_BYTES : 0;
            live += stores.partitionFiles().known().bytes(partition);
            largest = Math.max(largest, stores.states().bytes(partition));
        }
        RunningRewrite rewrite = stores.partitionFiles().compaction().runningRewrite();
        long free = context.disk().usableBytes(context.directory().root());
        // Rewrites in progress write into the room that was kept for them.
        RewriteRoom.Use hints = stores.hintFile().rewriteRoom();
        long copied = rewrite == null ? 0 : rewrite.writtenBytes();
        long written = copied + hints.writtenBytes();
        long left = (rewrite == null ? 0 : Math.max(0, rewrite.expectedBytes() - copied)) + hints.leftBytes();
        // A salvage gives nothing back, because the damaged file stays in the quarantine.
        long salvage = stores.partitionFiles().quarantine().salvageLeftBytes();
        return new DiskBudget(
                context.settings().minFreeBytes(),
                free,
                ballast.bytes(),
                live,
                pending,
                Math.max(largest - written, left) + salvage,
                left + salvage);
    }
}
