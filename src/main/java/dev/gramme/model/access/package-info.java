/**
 * The keys by which clients show who they are, and what each may do.
 *
 * <p>All members hold the same {@link AccessKeyTable}. An operator changes it at any node, also while
 * a part of the cluster is away, and the members exchange and merge their tables. The merge follows one rule: <b>a
 * revocation is never dropped, and always wins</b>, in whatever order messages arrive.
 *
 * <p>The table is an observed-remove set without tombstones (Bieniusa et al. 2012, "An optimized conflict-free
 * replicated set"), made of the same dots and contexts as the versions of a value ({@code version}). Each key and each
 * secret has a dot of its own, and the table remembers every dot that it has ever seen. If one table has a key and the
 * other has seen its dot but lacks the key, the key was removed there, and is removed here. So a node that was away for
 * a year brings back nothing, and a removed key takes no room.
 *
 * <p>A node that was away does not know yet what was removed. So it asks a majority of the members before it does
 * anything that needs the right {@code admin}: {@code node.admin.KeyAgreement}.
 *
 * <p>A secret lives inside its key. If a key is removed at one node while another gives it a new secret, the new secret
 * is removed with it.
 *
 * <p>A key holds in buckets, or for the keys in them that begin with a prefix ({@link Scope}). A
 * program that does not know prefixes must not take such a key for one without a limit. So it gets the table as if the
 * key had never been ({@link AccessKeyTable#unawareOf}): its dot and those of its secrets count as
 * never seen, and merging that table back removes nothing.
 *
 * <p>The members know secrets only by their SHA-256 hash. That is enough for secrets of 256 random bits: nobody can
 * guess them, so a slow hash would protect nothing.
 */
@NullMarked
package dev.gramme.model.access;

import org.jspecify.annotations.NullMarked;
