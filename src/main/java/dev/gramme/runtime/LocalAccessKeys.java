package dev.gramme.runtime;

import dev.gramme.model.access.AccessKeyChange;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.admin.ClusterCommandOutcome;
import dev.gramme.protocol.controlplane.admin.KeyComparison;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.NotReadyException;
import dev.gramme.runtime.loops.ControlLoop;
import dev.gramme.runtime.loops.LoopRequest;
import io.smallrye.mutiny.Uni;

/**
 * Lets the HTTP layer read and change the access keys, the credentials of clients. The keys belong to the control
 * plane. Changes are queued for it on the {@link ControlLoop}. Reads do not wait for that loop, but use the immutable
 * table that it published last.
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

    @Override
    public Now now() {
        return environment.now();
    }
}
