/**
 * Decides what an incremental backup stores, and which of the stored states a restore uses.
 *
 * <p>A partition's backup is a <em>chain</em> of files: a full copy, and then <em>increments</em>. A state is known by
 * its {@linkplain dev.gramme.protocol.antientropy.MerkleTree#entryHash entry hash}. Each file lists the hashes of the
 * states that it adds, and of the earlier states that it removes because they were overwritten or purged. Together
 * these lists give the {@link StateIndex}, and with it the same Merkle tree as the owners had.
 *
 * <p>For example, the full copy has the keys a, b and c. Then a is overwritten, and c is deleted and purged. The next
 * increment stores the new state of a, adds its hash, and removes the hashes of the old a and of c. A restore takes a
 * from the increment and b from the full copy, and skips the other two states there.
 *
 * <p>An {@link Increment} is thus the difference between two sets. It depends on no clock and on no memory of the
 * nodes, and it can follow any beginning of a chain. Merging increments, replacing a damaged file and making a full
 * copy are all the same step: the backup continues from an earlier point, which {@link ChainPolicy} chooses.
 */
@NullMarked
package dev.gramme.protocol.backup.chain;

import org.jspecify.annotations.NullMarked;
