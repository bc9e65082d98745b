/**
 * The binary encoding of messages, states and context tokens. {@link MessageTypes} has one row for each message.
 *
 * <h2>Encoding</h2>
 *
 * <ul>
 *   <li>Encoded {@linkplain MessageCodec messages} and {@linkplain ContextToken context
 *       tokens} begin with the number of their format. A {@linkplain StateCodec state} has no number of
 *       its own; the message, file or log entry that contains it has one.
 *   <li>Equal values have equal bytes. Redundant bytes, and longer encodings of the same value, are malformed.
 *   <li>{@link dev.gramme.model.encoding.ByteReader} trusts no length. Malformed input always ends in a {@link
 *       dev.gramme.model.encoding.MalformedException} that says what was read and where. It never causes another
 *       exception, or an allocation larger than the input.
 * </ul>
 *
 * <p>Three conventions recur in the codecs. A {@code MIN_..._BYTES} constant is the size of the shortest item of a
 * list, by which the reader rejects a count that the remaining bytes can't hold. A {@code sizeHint} only sizes buffers
 * and budgets, so its constants are rough. The text that a reader passes with each field names it in error messages.
 *
 * <h2>Formats</h2>
 *
 * <p>The first byte of a message is the number of the oldest format that can express it, and the second byte is its
 * type. That much never changes. So nodes with different versions work together, and need not negotiate.
 *
 * <p>For example, n1 understands format 19, and n2 only format 12. A {@code ReplicaPut} (type 3) with the first value
 * of a plain key and no fence begins with the bytes 1 and 3, and with 2 and 3 if the value expires. n2 reads both. A
 * put of a key with a sort key needs format 13, so n1 does not send it to n2. The rules are:
 *
 * <ul>
 *   <li>Within a format nothing changes: no type, no field, no order of fields, no enum constant. There are no optional
 *       fields at the end. A reader that skipped them would store and pass on less than it was given.
 *   <li>A new type, field or constant gets a new format: it raises {@link MessageCodec#FORMAT}, gets a constant in
 *       {@link Formats}, and {@link MessageCodec#formatOf} returns the new number for exactly those messages that need
 *       it. All others keep their bytes. Tests fix the bytes of each format.
 *   <li>A member's descriptor names the newest format that the member understands. Other nodes send it nothing newer:
 *       such a message is undeliverable at once. A node whose descriptor is not known yet gets only what the first
 *       release understands.
 *   <li>If a newer message arrives anyway, it is skipped, counted, and reported on both sides
 *       ({@link UnsupportedMessageException}). The other messages in its frame are accepted. The same happens to a
 *       malformed message: its frame was authenticated, so the cause is a bug and not an attack.
 *   <li>The content of a {@linkplain StateDigest digest} is not part of a format. If a later version
 *       computed digests differently, exchanges between old and new nodes would find every key different and merge
 *       equal states. That costs time and changes nothing.
 * </ul>
 *
 * <p>The first release ({@link MessageCodec#RELEASED_FORMAT}) understands formats 1 to 5, and sends all
 * of them.
 *
 * <ul>
 *   <li><b>Format 2</b> adds the expiry of values ({@link dev.gramme.model.request.TimeToLive}), the lineage of a ring,
 *       and the messages of anti-entropy.
 *   <li><b>Format 3</b> adds answers from owners whose partition is incomplete ({@link
 *       dev.gramme.protocol.core.replica.IncompletePartitions}).
 *   <li><b>Format 4</b> adds fences ({@link dev.gramme.protocol.core.PurgeFences}) and the messages of purge rounds.
 *   <li><b>Format 5</b> adds the boot id of the receiver for which a forwarded put is meant. Members that understand it
 *       begin their fences with a time ({@link dev.gramme.model.version.PurgeFence}).
 *   <li><b>Format 6</b> adds the ring by which a strict quorum counts. Nodes that use another ring do not answer.
 *       Members that understand it also know that an expiry may be renewed.
 *   <li><b>Format 7</b> adds single versions in a context beyond its vector, digests of replaced values, the time at
 *       which a client requested a put, and the refusal of a reused idempotency key. All of this can be left out for
 *       older members ({@link dev.gramme.protocol.compat.FormatDowngrade}).
 *   <li><b>Format 8</b> adds the bucket property {@code resolve}.
 *   <li><b>Format 9</b> adds access keys ({@link dev.gramme.model.access.AccessKeyTable}). They are left out for older
 *       members.
 *   <li><b>Format 10</b> adds listings of keys and buckets ({@link dev.gramme.protocol.message.ListRequest}).
 *   <li><b>Format 11</b> adds the last dots of a node, with which a delete of many keys begins ({@link
 *       dev.gramme.protocol.message.ListRequest.Dots}).
 *   <li><b>Format 12</b> adds the request for all states in some leaves of a Merkle tree. An older owner is asked for
 *       its keys first.
 *   <li><b>Format 13</b> adds long ranges of dots in contexts; older members get the last dot of each. It also adds
 *       access keys that are limited to a prefix of keys, and those of certificates; older members get the table
 *       without them. It also adds CRDT documents, their changes, and the conflict policy {@code merge}. Older members
 *       get none of these, and are refused while a bucket has this policy.
 *   <li><b>Format 14</b> adds changes that append to lists, and documents with appended elements. Older members get
 *       neither, and appends are refused while one of them is known. It also adds indexes over the elements of arrays.
 *       It also adds writes of items with their conditions and updates, for keys whose owners all understand them. The
 *       command that restores a strong key has this format too, and goes only to owners that understand it. Each
 *       property of a bucket has its own time, and large catalogues are compared by segments; older members get one
 *       time for each bucket, and the whole catalogue. Local quorums, the locks and commands of transactions, and the
 *       messages and properties of change streams are in this format too, and so are the transport's GMAC tags.
 *   <li><b>Format 15</b> adds GMAC tags under short-lived subkeys. It also marks internal purges; older members take
 *       part in them as in any other. Accepts can be deltas, and a publisher limits its reads and paces writers; older
 *       members get whole states, and are not paced. Fragments of large messages, reports of progress, reports for
 *       operators and the heartbeats of transactions go only to members that understand them. The stamps of a
 *       stream's pages, flushes, ended streams and quorums that were reset to their defaults are in this format too,
 *       and so are file transfers, the Merkle leaves in transfers, and the polls of nodes that follow a size.
 *   <li><b>Format 16</b> adds the questions by which a node gets a second witness: about identities, disk epochs,
 *       clocks, missed purges, and other owners' replicas. Older members are not asked. To them, an owner that has lost
 *       data is only incomplete. A bucket may end with tagged properties.
 *   <li>For the later formats, see {@link Formats}.
 * </ul>
 */
@NullMarked
package dev.gramme.protocol.codec;

import org.jspecify.annotations.NullMarked;
