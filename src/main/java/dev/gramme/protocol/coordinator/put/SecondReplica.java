package dev.gramme.protocol.coordinator.put;

import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Sites;

/**
 * Says where a put that needs only one owner stores a second replica, so that it survives the loss of that owner's
 * disk. An example is a local quorum, which is a majority of the key's owners in the coordinator's site (data centre),
 * if that site has just one of them. Such a put is acknowledged with a single replica only while no other node is up in
 * the allowed area. Before that, a suspect gets the chance to answer.
 */
enum SecondReplica {
    /** No second replica is required, because the client or the bucket has chosen W. */
    NOWHERE,
    /** In the coordinator's site, because a local quorum must not depend on other sites. */
    IN_SITE,
    /** In any site, preferably the coordinator's. This is for DynamoDB tables, whose clients can't choose W. */
    ANYWHERE;

    static SecondReplica of(Quorum quorum, BucketProperties bucket) {
        if (bucket.table() != null) {
            return ANYWHERE;
        }
        return quorum == Quorum.LOCAL ? IN_SITE : NOWHERE;
    }

    boolean mayBeAt(NodeId node, Sites sites) {
        return this == ANYWHERE || (this == IN_SITE && sites.isNear(node));
    }
}
