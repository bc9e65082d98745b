package dev.gramme.model.ring;

import java.util.Collection;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The one wording of the advice to remove members by force, for the status, the log, refusals and the doctor.
 *
 * <p>A removal discards the writes that only those members hold, and splits the cluster if they still run. So the
 * advice always carries its condition, is only for members that are down, and is only given by a node that reaches a
 * majority, or that has just one peer. It names all members that are down, because a ring change waits for each one
 * that stays.
 */
public final class RemovalAdvice {
    private static final String CONDITION = " permanently gone, and not merely cut off, run ";
    private static final String COMMIT = " and `gramme cluster commit`";
    private static final Pattern SENTENCE =
            Pattern.compile("\\.? ?If (\\S+(?:, \\S+)*) (?:is|are)" + CONDITION + ".*?" + COMMIT);

    private RemovalAdvice() {}

    /**
     * Returns what to append to a sentence about a member that is away: a full stop and a second sentence, or nothing
     * if the member is not down.
     */
    public static String after(NodeId member, Topology topology, Predicate<NodeId> isDown) {
        if (!isDown.test(member)) {
            return "";
        }
        if (!reachesMajority(topology, isDown)) {
            return ". This node reaches no majority of the members, so it may be the one that is cut off";
        }
        SortedSet<NodeId> gone = new TreeSet<>(topology.requiredMembers());
        gone.removeIf(isDown.negate());
        gone.add(member);
        return ". " + sentence(gone.stream().map(NodeId::name).toList());
    }

    /**
     * Whether most members of the settled ring are up. Those of the proposed ring will do if this node can't cancel the
     * change, because it is locked or began with a single member: a removal is then the only way out. Of only two
     * members either will do, because neither could ever get the advice otherwise.
     */
    public static boolean reachesMajority(Topology topology, Predicate<NodeId> isDown) {
        if (topology.members().size() == 2) {
            return !topology.members().stream().allMatch(isDown);
        }
        boolean isLocked = topology.phase() instanceof Phase phase && phase.isAtLeast(Phase.LOCKED);
        boolean mustComplete = isLocked || topology.settled().members().size() == 1;
        return areMostUp(topology.settled(), topology, isDown)
                || (mustComplete && areMostUp(topology.latest(), topology, isDown));
    }

    private static boolean areMostUp(Ring ring, Topology topology, Predicate<NodeId> isDown) {
        List<NodeId> members =
                ring.memberIds().stream().filter(topology::serves).toList();
        return 2 * members.stream().filter(isDown.negate()).count() > members.size();
    }

    /** The advice without a full stop, for a caller that has checked the members and the majority itself. */
    public static String sentence(Collection<String> gone) {
        return "If " + String.join(", ", gone) + (gone.size() == 1 ? " is" : " are") + CONDITION
                + gone.stream()
                        .map(member -> "`gramme cluster remove --force " + member + "`")
                        .collect(Collectors.joining(", "))
                + COMMIT;
    }

    /**
     * Deletes the advice from another node's text, unless {@code mayBeRemoved} accepts all members that it names. That
     * node may take members for down which the caller can reach.
     */
    public static String keptOnlyIf(Predicate<List<String>> mayBeRemoved, String text) {
        return SENTENCE.matcher(text)
                .replaceAll(advice -> mayBeRemoved.test(List.of(advice.group(1).split(", ")))
                        ? Matcher.quoteReplacement(advice.group())
                        : "");
    }
}
