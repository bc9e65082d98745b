package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;

/**
 * Where a put whose quorum is a single owner gets a second copy, so that it survives the loss of that disk. The put is
 * acknowledged with one copy only while no other node is up there.
 */
enum SecondCopy {
    /** The client or the bucket has chosen W. */
    NOWHERE,
    /** A local quorum needs no other site. */
    IN_SITE,
    /** The clients of a table choose no quorum. The coordinator's site is still preferred. */
    ANYWHERE;

    static SecondCopy of(Quorum quorum, BucketProperties bucket) {
        if (bucket.table() != null) {
            return ANYWHERE;
        }
        return quorum == Quorum.LOCAL ? IN_SITE : NOWHERE;
    }

    boolean mayBeAt(NodeId node, Sites sites) {
        return this == ANYWHERE || (this == IN_SITE && sites.isNear(node));
    }
}
