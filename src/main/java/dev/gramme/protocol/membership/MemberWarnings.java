package dev.gramme.protocol.membership;

import dev.gramme.model.ring.NodeId;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Recent problems with other nodes, such as a wrong cluster name, as text for the cluster's status. Each node has at
 * most one warning, which is dropped unless it is repeated within ten seconds. Warnings about members are shown with
 * the member; those about senders that are not known as members are listed separately.
 */
public final class MemberWarnings {
    /** Longer than several probes, and short enough for an operator who watches. */
    public static final long REMEMBERED_NANOS = TimeUnit.SECONDS.toNanos(10);

    /** Warnings about more unknown nodes are dropped, because a broken or hostile node can invent ids. */
    private static final int MAX_UNKNOWN_SENDERS = 16;

    /**
     * Begins the warning about a node that this one refuses. This and the next three texts are public because
     * diagnostics recognise the warnings by them, to give the refusal as the cause of an absence, or to report a
     * duplicate id.
     */
    public static final String REFUSED = "refused: ";

    /** Begins the warning about a node that refuses this one. */
    public static final String REFUSING = "it refuses this node: ";

    /** Part of the warning that this node gets when a member refuses its duplicate. */
    public static final String REFUSING_DUPLICATE = " refuses another process with this node's id: ";

    /** Begins the warning about a duplicate. */
    public static final String DUPLICATE = "a second node at ";

    /** Begins every warning about a member whose ring can't be merged with this node's. */
    public static final String OTHER_RING = "its ring ";

    private record Warning(String text, long nanos) {}

    private final SortedMap<NodeId, Warning> members = new TreeMap<>();
    private final SortedMap<NodeId, Warning> unknownSenders = new TreeMap<>();

    public void warnAboutMember(NodeId member, String text, long nowNanos) {
        members.put(member, new Warning(text, nowNanos));
    }

    public void warnAboutUnknownSender(NodeId unknownSender, String text, long nowNanos) {
        forget(unknownSenders, nowNanos);
        if (unknownSenders.containsKey(unknownSender) || unknownSenders.size() < MAX_UNKNOWN_SENDERS) {
            unknownSenders.put(unknownSender, new Warning(text, nowNanos));
        }
    }

    /** The member whose id is taken is not at fault, so this warning is not shown with it. */
    public void warnAboutDuplicate(NodeId id, String address, long nowNanos) {
        warnAboutUnknownSender(
                id,
                DUPLICATE + address + " is refused, because " + id
                        + " is already running. Stop the second node, or give it its own --node-id",
                nowNanos);
    }

    /** The same for a duplicate that has not named an address of its own. */
    public void warnAboutCopy(NodeId id, String memberAddress, long nowNanos) {
        warnAboutUnknownSender(
                id,
                DUPLICATE + "an unknown address is refused, because " + id + " is already running at " + memberAddress
                        + ". Leave that one running. Look for a copy of its machine or its settings among the hosts"
                        + " that connect to this node (`ss -tn`), and stop the copy",
                nowNanos);
    }

    /** Returns the warning about {@code member}; empty if there is none. */
    public String ofMember(NodeId member, long nowNanos) {
        forget(members, nowNanos);
        Warning warning = members.get(member);
        return warning == null ? "" : warning.text();
    }

    /** Returns one line for each unknown sender, in order of id. */
    public List<String> unknownSenders(long nowNanos) {
        forget(unknownSenders, nowNanos);
        return unknownSenders.values().stream().map(Warning::text).toList();
    }

    private static void forget(SortedMap<NodeId, Warning> warnings, long nowNanos) {
        warnings.values().removeIf(warning -> nowNanos - warning.nanos() > REMEMBERED_NANOS);
    }
}
