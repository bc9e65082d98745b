package dev.gramme.runtime.settings;

import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Describes the settings on which a member and the ring, or two nodes, disagree.
 *
 * <p>The ring records N, and each member's zone (its failure domain) and weight (its relative capacity). Once there is
 * a ring, changing those flags has no effect, so operators are warned if the two differ. Other settings must simply be
 * equal on all nodes.
 */
public final class SettingDisagreements {
    /** Each line begins with this. */
    public static final String PREFIX = "settings differ: ";

    private SettingDisagreements() {}

    /** Returns one line for each disagreement, with its remedy. */
    public static List<String> of(Ring ring, SortedMap<NodeId, AnnouncedSettings> nodes) {
        List<String> lines = new ArrayList<>();
        nodes.forEach((id, settings) -> {
            RingMember member = ring.members().get(id);
            if (member != null) {
                lines.addAll(withMember(member, settings));
            }
        });
        if (ring.version() > 0) {
            lines.addAll(withReplicas(ring.replicas(), nodes));
        }
        lines.addAll(unlabelledPods(ring));
        lines.addAll(betweenNodes(nodes));
        return lines.stream().map(PREFIX::concat).toList();
    }

    private static List<String> withMember(RingMember member, AnnouncedSettings settings) {
        List<String> lines = new ArrayList<>();
        NodeId id = member.id();
        if (!member.zone().equals(settings.zone()) && !settings.zone().equals(RingMember.UNLABELLED_ZONE)) {
            lines.add(id + " was started in zone " + settings.zone() + ", but the ring has it in zone " + member.zone()
                    + ": commit `gramme cluster zone " + id + " " + settings.zone()
                    + "`, or correct its --zone or --members");
        }
        if (settings.weight() instanceof Integer weight && weight != member.weight()) {
            lines.add(id + " was started with --weight " + weight + ", but the ring gives it " + member.weight()
                    + ": commit `gramme cluster weight " + id + " " + weight + "`, or remove the setting");
        }
        return lines;
    }

    /**
     * The Helm chart puts all pods whose hosts have no zone label into one placeholder zone. The ring treats that as a
     * separate failure domain, although those hosts may be in the same zones as the others.
     */
    private static List<String> unlabelledPods(Ring ring) {
        List<NodeId> unlabelled = ring.memberIds().stream()
                .filter(id -> ring.zoneOf(id).equals(RingMember.UNLABELLED_ZONE))
                .toList();
        if (unlabelled.isEmpty() || unlabelled.size() == ring.members().size()) {
            return List.of();
        }
        return List.of(unlabelled + " have no zone, unlike the other members, so two copies may share one:"
                + " assign theirs with `gramme cluster zone`");
    }

    private static List<String> withReplicas(int replicas, SortedMap<NodeId, AnnouncedSettings> nodes) {
        SortedMap<Integer, List<NodeId>> byValue = new TreeMap<>();
        nodes.forEach((id, settings) -> {
            if (settings.replicas() instanceof Integer given && given != replicas) {
                byValue.computeIfAbsent(given, first -> new ArrayList<>()).add(id);
            }
        });
        return byValue.isEmpty()
                ? List.of()
                : List.of("--replicas is " + inWords(byValue) + ", but the ring has N = " + replicas
                        + ". The setting applies only to a new cluster: replace it with --seeds, or change N with"
                        + " `gramme cluster replicas`");
    }

    private static List<String> betweenNodes(SortedMap<NodeId, AnnouncedSettings> nodes) {
        SortedMap<String, SortedMap<String, List<NodeId>>> byFlag = new TreeMap<>();
        nodes.forEach((id, settings) -> settings.shared()
                .forEach((flag, value) -> byFlag.computeIfAbsent(flag, first -> new TreeMap<>())
                        .computeIfAbsent(value, first -> new ArrayList<>())
                        .add(id)));
        return byFlag.entrySet().stream()
                .filter(flag -> flag.getValue().size() > 1)
                .map(flag -> flag.getKey() + " is " + inWords(flag.getValue())
                        + ": give all nodes the same value, and restart those that change")
                .toList();
    }

    private static String inWords(SortedMap<?, List<NodeId>> byValue) {
        return byValue.entrySet().stream()
                .map(value -> value.getKey() + " on " + value.getValue())
                .collect(Collectors.joining(" and "));
    }
}
