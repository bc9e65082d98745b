package dev.gramme.protocol.core.replica;

/** The partitions of a node that never loses anything. */
public final class AllComplete implements IncompletePartitions {
    @Override
    public long lossOf(int partition) {
        return NONE;
    }

    @Override
    public void markIncomplete(int partition) {
        throw new IllegalStateException("a loss in partition " + partition + ", where there can be none");
    }

    @Override
    public void markAllIncomplete(long epoch) {
        throw new IllegalStateException("a loss in all partitions, where there can be none");
    }

    @Override
    public void markComplete(int partition, long loss, long epoch) {
        throw new IllegalStateException("partition " + partition + " was never incomplete");
    }

    @Override
    public boolean isDamaged(int partition) {
        return false;
    }

    @Override
    public void setDamaged(int partition, long loss, boolean isDamaged) {
        throw new IllegalStateException("partition " + partition + " was never incomplete");
    }
}
