package dev.gramme.protocol.watch;

/** The faults of a {@link WatchSimulation}. Each seed draws about half of these. */
enum Fault {
    NODE_OUTAGES(10),
    SHORT_PAGES(4),
    MALFORMED_PAGES(10),
    MISSING_FIELDS(10),
    WRITES_WITHOUT_CHANGE(4),
    QUIET_DAYS(3),
    END_OF_STREAM(60),
    HANDLER_OUTAGES(15),
    POISON(25),
    PASSING_FAILURES(20),
    CUT_OFF_ANSWERS(10),
    LOST_ANSWERS(15),
    SIGTERM(150),
    KILL(150);

    /** It happens at one of so many opportunities. */
    final int rarity;

    Fault(int rarity) {
        this.rarity = rarity;
    }
}
