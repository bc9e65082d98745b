package dev.gramme.runtime;

import dev.gramme.http.OperationOutcomes;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import dev.gramme.runtime.beans.Changes;
import dev.gramme.runtime.beans.RequestCoordinator;
import dev.gramme.runtime.beans.RingAdmin;
import dev.gramme.runtime.beans.TransactionCoordinator;
import dev.gramme.runtime.beans.VectorClocks;
import dev.gramme.testing.Outcomes;

/** The beans through which the front ends read and write data, of a real node or a simulated one. */
public interface ServingNode {
    RequestCoordinator coordinator();

    RingAdmin ring();

    Buckets buckets();

    AccessKeys accessKeys();

    VectorClocks contexts();

    TransactionCoordinator transactions();

    Changes changes();

    default OperationOutcomes outcomes() {
        return Outcomes.unread();
    }
}
