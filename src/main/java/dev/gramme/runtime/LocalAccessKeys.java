package dev.gramme.runtime;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.protocol.node.admin.ClusterCommandOutcome;
import dev.gramme.protocol.node.admin.KeyComparison;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.LoopRequest;
import io.smallrye.mutiny.Uni;

/**
 * The {@link AccessKeys} bean. It reads the table that the control plane published last, without waiting, and sends
 * changes to the control loop.
 */
final class LocalAccessKeys implements AccessKeys {
    private final ControlLoop control;
    private final NodeEnvironment environment;

    LocalAccessKeys(ControlLoop control, NodeEnvironment environment) {
        this.control = control;
        this.environment = environment;
    }

    @Override
    public AccessKeyTable table() {
        AccessKeyTable known = environment.accessKeys();
        if (known == null) {
            throw new NotReadyException(NodeHealth.ASKING_FOR_KEYS);
        }
        return known;
    }

    @Override
    public Uni<ClusterCommandOutcome> change(AccessKeyChange change) {
        return LoopRequest.ask(done -> control.changeAccessKeys(change, done));
    }

    @Override
    public Uni<KeyComparison> compare(boolean toAll) {
        return LoopRequest.ask(done -> control.compareAccessKeys(toAll, done));
    }
}
