package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.GossipCodec;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * The queue of rumours that this node still piggybacks on its gossip.
 *
 * <p>Each rumour is sent {@link #RETRANSMISSIONS} times the logarithm of the number of members; after that, all members
 * have heard it with high probability (Das et al. 2002, 4.1). Rumours that were sent least come first, so that a fresh
 * one never waits behind old ones.
 */
final class Dissemination {
    /** SWIM's lambda. */
    static final int RETRANSMISSIONS = 4;

    /** The most bytes of rumours in one message: about what fits into one packet. */
    static final int MAX_BYTES = 1_300;

    /**
     * The subject of a rumour. The suspicions of different accusers are separate subjects, because each further accuser
     * shortens the suspect's time to refute, and so must be heard. The accuser is empty for a member's own descriptor.
     */
    private record Subject(NodeId member, String accuser) implements Comparable<Subject> {
        private static final Comparator<Subject> ORDER =
                Comparator.comparing(Subject::member).thenComparing(Subject::accuser);

        static Subject of(Rumour rumour) {
            return switch (rumour) {
                case Rumour.Alive alive -> new Subject(alive.member(), "");
                case Rumour.Accused accused ->
                    new Subject(accused.member(), accused.accuser().name());
            };
        }

        @Override
        public int compareTo(Subject other) {
            return ORDER.compare(this, other);
        }
    }

    /** @param number grows with each added rumour, so that of two that were sent equally often the newer goes first */
    private record QueuedRumour(Rumour rumour, int bytes, int timesSent, long number) {
        static final Comparator<QueuedRumour> LEAST_SENT_FIRST = Comparator.comparingInt(QueuedRumour::timesSent)
                .thenComparing(Comparator.comparingLong(QueuedRumour::number).reversed());
    }

    private final SortedMap<Subject, QueuedRumour> bySubject = new TreeMap<>();
    private final TreeSet<QueuedRumour> queue = new TreeSet<>(QueuedRumour.LEAST_SENT_FIRST);
    private long number;

    boolean isEmpty() {
        return queue.isEmpty();
    }

    /** Whether this descriptor, or a newer one of the same member, is still to be sent. */
    boolean isQueued(MemberDescriptor descriptor) {
        QueuedRumour queued = bySubject.get(new Subject(descriptor.id(), ""));
        return queued != null && queued.rumour().incarnation() >= descriptor.incarnation();
    }

    /** Adds a rumour, and removes those that it makes obsolete. */
    void add(Rumour rumour) {
        bySubject.tailMap(new Subject(rumour.member(), "")).values().stream()
                .map(QueuedRumour::rumour)
                .takeWhile(old -> old.member().equals(rumour.member()))
                .filter(old -> supersedes(rumour, old))
                .map(Subject::of)
                .toList()
                .forEach(this::remove);
        remove(Subject.of(rumour));
        put(Subject.of(rumour), new QueuedRumour(rumour, GossipCodec.size(rumour), /* timesSent= */ 0, ++number));
    }

    /**
     * A higher incarnation supersedes a lower one. Within one incarnation, only "down" supersedes other accusations.
     */
    private static boolean supersedes(Rumour fresh, Rumour old) {
        if (old.incarnation() != fresh.incarnation()) {
            return old.incarnation() < fresh.incarnation();
        }
        return fresh instanceof Rumour.Accused accused && accused.down() && old instanceof Rumour.Accused;
    }

    private void put(Subject subject, QueuedRumour queued) {
        bySubject.put(subject, queued);
        queue.add(queued);
    }

    private void remove(Subject subject) {
        QueuedRumour queued = bySubject.remove(subject);
        if (queued != null) {
            queue.remove(queued);
        }
    }

    void forget(NodeId member) {
        bySubject.keySet().stream()
                .filter(s -> s.member().equals(member))
                .toList()
                .forEach(this::remove);
    }

    /**
     * Returns the rumours for one message, and counts them as sent.
     *
     * @param members the number of members
     */
    List<Rumour> take(int members) {
        int limit = limit(members);
        List<QueuedRumour> taken = new ArrayList<>();
        int bytes = 0;
        for (QueuedRumour queued : queue) {
            // The first rumour is taken whatever its size, or one above the limit would never be sent.
            if (bytes + queued.bytes() <= MAX_BYTES || taken.isEmpty()) {
                taken.add(queued);
                bytes += queued.bytes();
            }
            if (bytes >= MAX_BYTES - MIN_RUMOUR_BYTES) {
                break;
            }
        }
        List<Rumour> rumours = new ArrayList<>(taken.size());
        for (QueuedRumour queued : taken) {
            rumours.add(queued.rumour());
            Subject subject = Subject.of(queued.rumour());
            remove(subject);
            if (queued.timesSent() + 1 < limit) {
                put(
                        subject,
                        new QueuedRumour(queued.rumour(), queued.bytes(), queued.timesSent() + 1, queued.number()));
            }
        }
        return rumours;
    }

    /** The shortest rumour has more bytes than this. */
    private static final int MIN_RUMOUR_BYTES = 16;

    static int limit(int members) {
        return RETRANSMISSIONS * (int) Math.ceil(Math.log10(members + 1));
    }
}
