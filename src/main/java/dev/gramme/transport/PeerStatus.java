package dev.gramme.transport;

/**
 * The state of the connection to a peer, or to an address whose node is not known.
 *
 * @param connected whether the connection is open and the other side answers pings
 * @param queuedBytes the size of the messages that wait for the socket
 * @param lastError why the last connection failed or ended; empty if none did, or, for an address whose node is not
 *     known, if a message was accepted there since
 */
public record PeerStatus(HostAndPort address, boolean connected, long queuedBytes, String lastError) {}
