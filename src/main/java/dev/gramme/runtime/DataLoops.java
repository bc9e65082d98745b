package dev.gramme.runtime;

import dev.gramme.node.DataPlane;
import dev.gramme.node.Event;
import dev.gramme.node.admin.Explanation;
import dev.gramme.ring.Key;
import dev.gramme.wire.GetCommand;
import dev.gramme.wire.GetOutcome;
import dev.gramme.wire.ListCommand;
import dev.gramme.wire.ListOutcome;
import dev.gramme.wire.PutCommand;
import dev.gramme.wire.PutOutcome;
import dev.gramme.wire.Renewal;
import io.smallrye.mutiny.Uni;
import java.util.List;

/** The K data loops of this node. Hands each request to the loop that owns the key's partition. */
final class DataLoops implements RequestCoordinator {
    private final List<DataLoop> loops;
    private final int partitions;

    /** @param partitions Q */
    DataLoops(List<DataLoop> loops, int partitions) {
        this.loops = List.copyOf(loops);
        this.partitions = partitions;
    }

    @Override
    public Uni<GetOutcome> get(GetCommand command) {
        return ofKey(command.key()).ask(request -> new Event.Get(request, command), GetOutcome.Failed::new);
    }

    @Override
    public Uni<PutOutcome> put(PutCommand command) {
        return ofKey(command.key()).ask(request -> new Event.Put(request, command), PutOutcome.Failed::new);
    }

    @Override
    public Uni<List<PutOutcome>> putTogether(List<PutCommand> commands) {
        return ofKey(commands.getFirst().key()).putTogether(commands);
    }

    @Override
    public Uni<PutOutcome> renew(Renewal renewal) {
        return ofKey(renewal.key()).ask(request -> new Event.Renew(request, renewal), PutOutcome.Failed::new);
    }

    @Override
    public Uni<ListOutcome> list(ListCommand command) {
        return ofPartition(command.partition())
                .ask(request -> new Event.ListPage(request, command), ListOutcome.Failed::new);
    }

    @Override
    public Uni<Explanation> explain(Key key) {
        return ofKey(key).ask(request -> new Event.Explain(request, key), null);
    }

    DataLoop ofKey(Key key) {
        return ofPartition(key.token().partition(partitions));
    }

    DataLoop ofPartition(int partition) {
        return loops.get(numberOf(partition));
    }

    /** The number of the loop that owns the partition. */
    int numberOf(int partition) {
        return DataPlane.loopOf(partition, loops.size());
    }

    /** The loop that gave this id to a request. */
    DataLoop ofRequestId(long id) {
        return loops.get((int) Math.floorMod(id, (long) loops.size()));
    }

    boolean hasPartition(int partition) {
        return partition >= 0 && partition < partitions;
    }

    /** All loops, by number. */
    List<DataLoop> all() {
        return loops;
    }

    /** Gives every loop an event that must not be lost. */
    void executeOnAll(Event event) {
        loops.forEach(loop -> loop.execute(event));
    }

    /** The number of loops that still have requests from before this epoch of the topology. */
    long behind(long epoch) {
        return loops.stream().filter(loop -> loop.caughtUpEpoch() < epoch).count();
    }

    boolean isAnyStuck() {
        return loops.stream().anyMatch(DataLoop::isStuck);
    }

    void start() {
        loops.forEach(DataLoop::start);
    }

    /** Refuses new requests, and waits for those under way, but not beyond {@code deadlineNanos}. */
    void finishRequests(long deadlineNanos) {
        loops.forEach(DataLoop::refuseClients);
        loops.forEach(loop -> loop.awaitIdle(deadlineNanos));
    }

    void close() {
        loops.forEach(DataLoop::close);
    }
}
