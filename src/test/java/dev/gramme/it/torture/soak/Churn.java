package dev.gramme.it.torture.soak;

/** A workload whose items all go away again. Its methods throw an {@link AssertionError} if the data is wrong. */
interface Churn {
    /** Creates the bucket or the table. */
    void create();

    /** Takes one item through its whole life. Each item has its own thread. */
    void live(int number, Schedule schedule) throws InterruptedException;
}
