package dev.gramme.transport;

import dev.gramme.model.ring.NodeId;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A summary of a transport. The numbers are read one after another, and count from the start of the transport.
 *
 * @param counts the sums for all present and former peers
 * @param contacts recent addresses whose nodes are not known, see {@link PeerTransport#contact}
 * @param inboundConnections open at present
 * @param receivedFrames accepted batches
 * @param unsupportedMessages skipped, because they are newer than this program
 * @param malformedMessages skipped, because they are damaged although their seal was valid
 * @param refusedFrames invalid, too long, wrongly sealed, or for another node; each ended its connection
 * @param refusedConnections beyond {@link TransportBounds#maxInboundConnections}
 * @param refusedHandshakes connections that ended before TLS was agreed on, for example because of their certificate
 * @param plainConnections those of {@code inboundConnections} that do not use TLS
 */
public record TransportStatus(
        SortedMap<NodeId, PeerStatus> peers,
        PeerCounts counts,
        SortedMap<HostAndPort, ContactStatus> contacts,
        int inboundConnections,
        long receivedFrames,
        long receivedMessages,
        long receivedBytes,
        long unsupportedMessages,
        long malformedMessages,
        long refusedFrames,
        long refusedConnections,
        long refusedHandshakes,
        int plainConnections) {
    /** Returns the errors of those contacted addresses that could not be reached or refused this node. */
    public SortedMap<HostAndPort, String> lastContactErrors() {
        SortedMap<HostAndPort, String> errors = new TreeMap<>();
        contacts.forEach((address, contact) -> {
            if (!contact.lastError().isEmpty()) {
                errors.put(address, contact.lastError());
            }
        });
        return errors;
    }
}
