/**
 * The bytes on a connection between two nodes. A frame of the Vert.x bridge is a length and a JSON object
 * ({@link BridgeFrames}), whose body is a {@linkplain BatchFormat batch} of messages in base64. A batch is accepted
 * only if it is sealed with a cluster key and is not meant for another node. This package opens no connections.
 *
 * <p>For example, n1 has queued three messages for n2. They become one batch, with both names and a tag over all of it.
 * If n3 has taken over the address of n2, it refuses the batch because of the receiver's name. A node with another
 * cluster key finds that the tag is wrong ({@link WrongKeyException}).
 */
@NullMarked
package dev.gramme.transport.frame;

import org.jspecify.annotations.NullMarked;
