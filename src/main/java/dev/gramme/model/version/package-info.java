/**
 * Versions and their causality: vector clocks in the form of dotted version vectors, siblings, and a hybrid logical
 * clock.
 *
 * <h2>From vector clocks to dotted version vectors</h2>
 *
 * <p>Dynamo gives each version a vector clock, a list of (node, counter) pairs, and compares two clocks to tell whether
 * one version descends from the other (DeCandia et al. 2007, 4.4). Gramme keeps the same information in two parts: the
 * {@link Dot} identifies a write, and the {@link CausalContext} is the vector of the writes that came before. The
 * context is what a get returns and a put passes back, as in the paper.
 *
 * <p>The separation matters when one node coordinates concurrent writes. For example, n1, n2 and n3 hold one version of
 * a key, with the dot {@code n1:1}:
 *
 * <ol>
 *   <li>Two clients read it, get the context {@code {n1:1}}, and both write through n1. Plain vector clocks would label
 *       the results {@code {n1:2}} and {@code {n1:3}}, so the second would seem to replace the first.
 *   <li>Here they get the dots {@code n1:2} and {@code n1:3}. The second writer's context does not cover {@code n1:2},
 *       so both versions stay as siblings, on all three nodes.
 *   <li>A client reads both, gets the context {@code {n1:3}}, and writes through n2. Its version {@code n2:1} replaces
 *       both. n3 misses this write.
 *   <li>Later n3 merges n2's state, whose context {@code {n1:3, n2:1}} covers the two siblings although it no longer
 *       holds them. So they were replaced, and n3 drops them. It keeps {@code n2:1}, which it has never seen.
 * </ol>
 *
 * <p>There are two more differences. The entries of a vector belong to <em>actors</em>, the identities under which
 * nodes number their writes, and a node may have several in its life. And Dynamo drops the oldest entry of a clock that
 * grows too long, whereas Gramme never does.
 *
 * <h2>Dots, contexts and siblings</h2>
 *
 * <p>A <em>dot</em> names one write: the actor that minted it, and that actor's counter. A dot is never minted twice.
 *
 * <p>The state of a key is a {@link VersionSet}. It consists of the <em>siblings</em>, which are the versions that no
 * later write has replaced, and a <em>causal context</em>, which names all versions that the state has ever contained.
 * This is the compact form of dotted version vectors (Almeida, Baquero, Gonçalves, Preguiça, Fonte: "Scalable and
 * Accurate Causality Tracking for Eventually Consistent Stores", DAIS 2014, section 5; Preguiça et al., "Dotted Version
 * Vectors", 2010).
 *
 * <p>{@link VersionSet#merge} is commutative, associative and idempotent. After any history, the
 * siblings are exactly the maximal concurrent versions.
 *
 * <h2>When an actor must be replaced</h2>
 *
 * <p>The entry {@code actor -> n} of a {@linkplain CausalContext context} claims that <em>every</em> dot of that actor
 * for this key up to {@code n} has been seen. This is true only if the node has all earlier versions of the key that
 * this actor minted whenever the actor mints another one. A node that may have forgotten some therefore continues with
 * a new actor: after a crash, with an empty data directory, after it has delivered and dropped hints, or after it has
 * given a partition away.
 *
 * <p>A client may have seen a version without an earlier one of the same actor, for example its own write but not a
 * concurrent one. Its context then names that dot separately, beyond the vector. So the context that a put returns
 * covers the new version and what it replaced, and no sibling that the client has not seen.
 *
 * <p>A client that writes again and again and never reads would collect such dots without end. If there are many, the
 * node that answers joins them into ranges ({@link Version#writerContext}).
 *
 * <h2>Damaged versions</h2>
 *
 * <p>If memory fails before a checksum is computed, two replicas may hold different versions under the same dot. Nobody
 * can tell which one was written. When the two meet, all nodes choose the same one ({@link
 * Version}), so merging stays correct, and they report it.
 *
 * <h2>Expiry</h2>
 *
 * <p>A value may expire ({@link Content}). From then on it is hidden from readers ({@link
 * VersionSet#unexpired}), and nothing else changes: the version stays in the state of every replica,
 * and still replaces what it has replaced. So expiry needs no agreement between the nodes, and no late copy or repair
 * brings the value back. The next write replaces the expired version, even if the client has not seen it. The new state
 * says so, and all replicas drop the version for the same reason.
 *
 * <p>Some minutes later, each owner frees the value's bytes and keeps only a {@link Stub}.
 *
 * <p>A renewal ({@link VersionSet#renewed}) gives the same version a later expiry, under the same
 * dot, and a merge keeps the later one. So a renewal can't bring back a deleted value or create a sibling.
 *
 * <h2>Retried writes</h2>
 *
 * <p>Two nodes may both coordinate a write that a client has retried. The write then has two versions with two dots,
 * but the same idempotency key.
 *
 * <ul>
 *   <li>Replicas keep both versions until the write is replaced. Readers see only the later one. A client that has seen
 *       one version counts as having seen the other.
 *   <li>The second version may arrive when the first was already replaced. So a state remembers the keys of replaced
 *       writes ({@link ReplacedWrites}), and a late retry creates no new version.
 *   <li>A node that replaces a version may not hold it, and then does not know its key. The first replica that holds
 *       the version and learns of the replacement adds the key ({@link
 *       VersionSet#mergeAndRemember}).
 *   <li>One key stands for one write. A client must not use it for another write, or with another context. The state
 *       also remembers a digest of the value, so a different value under the same key is refused and not taken for a
 *       retry.
 *   <li>All versions of one put carry the time at which the client requested it, and expire together
 *       ({@code request.PutCommand}). So a version that is created late, because a message was delayed, does not
 *       override later writes and does not live longer.
 *   <li>A renewal may miss one of the versions, and a client's own retry counts its time to live anew. So the versions
 *       share the latest expiry when their states meet ({@link VersionSet#mergeAndRemember}).
 * </ul>
 *
 * <p>The limits: a state remembers the newest 32 writes of a key that were replaced within a day of the last one. A
 * second version that arrives later is a sibling again, even of a delete. The same happens to a retry if a client has
 * read the first version before it was on any disk and every node has then lost it, because a context names dots and
 * not writes.
 *
 * <h2>Last write wins</h2>
 *
 * <p>In a bucket where the last write wins, a write that a later one has overridden is remembered in the same way
 * ({@link VersionSet#applyPolicy}), so its retry undoes nothing. There are two exceptions. If a retry reaches a
 * coordinator that knows neither the write nor the one that overrode it, it counts as a new write with the current
 * time. And if the bucket's policy is changed to siblings while such a retry is on its way, the retry may be mistaken
 * for a replaced write.
 */
@NullMarked
package dev.gramme.model.version;

import org.jspecify.annotations.NullMarked;
