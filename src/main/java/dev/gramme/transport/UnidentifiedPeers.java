package dev.gramme.transport;

import dev.gramme.protocol.message.Message;
import dev.gramme.rate.RateLimitedLog;
import java.util.Comparator;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentNavigableMap;
import java.util.concurrent.ConcurrentSkipListMap;
import org.jboss.logging.Logger;

/**
 * The recent connections to addresses whose nodes are not known, such as the seeds that a starting node contacts to
 * find its cluster. Their number is limited; the one that was unused for longest is dropped first.
 */
final class UnidentifiedPeers {
    private static final Logger LOG = Logger.getLogger(UnidentifiedPeers.class);
    /**
     * An address is no longer reported after it was unused for this many times the period after which an idle
     * connection is closed, because its last error may be long past.
     */
    private static final int IDLE_TIMES_REPORTED = 6;

    private final TransportLoop loop;
    private final TransportBounds bounds;
    private final RateLimitedLog rateLimitedLog = new RateLimitedLog(LOG, System::nanoTime);
    private final ConcurrentNavigableMap<HostAndPort, UnidentifiedPeer> contacts = new ConcurrentSkipListMap<>();
    private boolean closed;

    UnidentifiedPeers(TransportLoop loop) {
        this.loop = loop;
        this.bounds = loop.settings().bounds();
    }

    /** Event loop only. */
    void send(HostAndPort address, Message.Control message) {
        if (closed) {
            return;
        }
        UnidentifiedPeer unidentifiedPeer = contacts.get(address);
        if (unidentifiedPeer == null) {
            if (!makeRoom()) {
                rateLimitedLog.warn("did not contact " + address + ": " + bounds.maxContacts()
                        + " other addresses are in use, which is the limit");
                return;
            }
            unidentifiedPeer = new UnidentifiedPeer(address, loop);
            contacts.put(address, unidentifiedPeer);
        }
        unidentifiedPeer.send(message);
    }

    /** Event loop only. */
    void close() {
        closed = true;
        contacts.values().forEach(UnidentifiedPeer::close);
    }

    /** Any thread. */
    SortedMap<HostAndPort, PeerStatus> status() {
        SortedMap<HostAndPort, PeerStatus> each = new TreeMap<>();
        contacts.forEach((address, unidentifiedPeer) -> {
            if (unidentifiedPeer.idleMillis() < (long) IDLE_TIMES_REPORTED * bounds.contactIdleMillis()) {
                each.put(address, unidentifiedPeer.status());
            }
        });
        return each;
    }

    private boolean makeRoom() {
        if (contacts.size() < bounds.maxContacts()) {
            return true;
        }
        return contacts.entrySet().stream()
                .filter(entry -> !entry.getValue().isBusy())
                .max(Comparator.comparingLong(entry -> entry.getValue().idleMillis()))
                .map(entry -> contacts.remove(entry.getKey()) != null)
                .orElse(false);
    }
}
