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
