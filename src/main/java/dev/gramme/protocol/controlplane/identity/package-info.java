/**
 * Keeps data directories that do not belong to this cluster out of it. Two installations can have the same name, key,
 * node ids and first ring, and a cluster that was restored from snapshots can meet a volume from after them.
 *
 * <p>Two nodes work together only after each has accepted the other's identity report ({@link MemberAdmission}), by the
 * {@link AdmissionRules}. Until then they merge no member descriptors, rings, buckets or access keys, and handle none
 * of each other's requests ({@link HeldMessages}). A refusal changes nothing on either disk, and both sides report it
 * ({@link RejectedPeers}).
 *
 * <p>For example, n3 is started on a volume of an earlier installation, and introduces itself to n1. Instead of merging
 * anything, n1 answers with its identity report: its cluster id, and the version and hash of its ring. The id differs
 * from that on n3's disk, so n3 replies with its own identity report and the reason for its refusal, and n1 refuses n3
 * too. Had the reports matched, both would have gone on to sync.
 *
 * <p>A directory changes only while its node is stopped, so it is enough that a node that has started talks to nobody
 * until one member has admitted it. From then on, gossip introduces it to the others.
 *
 * <p>A node without seeds that finds its disk empty founds a cluster with a random id, even if it was a member of
 * another. The two clusters then refuse each other like any others. Only while the founder stores nothing does it give
 * its ring up ({@link AdmissionRules#yieldsTo}), and from then on it is an ordinary node with an empty disk.
 *
 * <p>{@link ClusterIdAgreement} gives a cluster its id. The manual's page {@code docs/internals/cluster-identity.md}
 * lists the cases, and what can't be detected.
 */
@NullMarked
package dev.gramme.protocol.controlplane.identity;

import org.jspecify.annotations.NullMarked;
