package dev.gramme.sim.history;

/** The entries of {@code docs/internals/rare-cases.md}, which are the only grounds for an {@link Excuse}. */
enum Exemption {
    LOST_COPIES("Lost copies"),
    COPIED_VOLUMES("Copied and leftover volumes"),
    FAULTY_MEMORY("Faulty memory"),
    UNKNOWN_OUTCOMES("Unknown outcomes"),
    LATE_RETRIES("Late retries"),
    BOUNDED_MEMORY("Bounded memory"),
    ORDER_BY_CLOCKS("Order by clocks"),
    SLOPPY_QUORUMS("Sloppy quorums"),
    FAILED_REQUESTS("Failed requests"),
    EVICTED_MEMBERS("Evicted members"),
    LONE_NODE_SNAPSHOT("A lone node's snapshot"),
    WIPED_FOUNDER("A wiped founder"),
    WRITES_IN_FLIGHT("Writes in flight"),
    LOST_RESULTS("Lost results"),
    MISSED_RENEWALS("Missed renewals"),
    STRAY_WRITES("Stray writes"),
    CLOCKS_WITHOUT_A_WITNESS("Clocks without a witness"),
    UNCONFIRMED_READS("Unconfirmed reads"),
    UNCONFIRMED_TIME("Unconfirmed time"),
    UNKNOWN_PURGES("Unknown purges"),
    RESTORES_AFTER_A_ROLLBACK("Restores after a rollback"),
    SINGLE_COPY("A single copy"),
    DEFERRED_FSYNCS("Deferred fsyncs"),
    FORCED_REMOVAL("Forced removal");

    private final String heading;

    Exemption(String heading) {
        this.heading = heading;
    }

    String heading() {
        return heading;
    }
}
