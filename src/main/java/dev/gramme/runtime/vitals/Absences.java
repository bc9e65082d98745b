package dev.gramme.runtime.vitals;

import dev.gramme.model.ring.Liveness;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.admin.ClusterSnapshot.MemberState;
import dev.gramme.protocol.membership.MemberWarnings;
import dev.gramme.protocol.message.Message;
import dev.gramme.transport.PeerStatus;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Remembers why each member is away until it is back. Thread-safe. */
public final class Absences {
    private static final int MAX_ERROR_CHARS = 600;

    /**
     * A member that stays up for so long after reporting a fatal error did not send that report: a second process has
     * used its id.
     */
    private static final int OUTLIVED_SAMPLES = 5;

    private static final int RUNNING_SAMPLES = 10;

    static final String SOME_SEALS_FAIL =
            "some of their messages fail authentication, although others have just passed."
                    + " If you have changed a --cluster-key-file, compare the files of both nodes. Otherwise, look for a"
                    + " network device that damages packets";

    /**
     * One second's evidence about a member.
     *
     * @param refusal why it and this node refuse each other now; empty if they don't
     */
    record Sighting(PeerStatus link, long bootId, boolean isUp, String refusal) {
        static Sighting of(MemberState member, PeerStatus link, long bootId) {
            boolean isUp = member.liveness() == Liveness.State.UP;
            String refusal = link.refusal();
            if (!isUp && member.problem().startsWith(MemberWarnings.REFUSED)) {
                refusal = member.problem().substring(MemberWarnings.REFUSED.length());
            } else if (!isUp && member.problem().startsWith(MemberWarnings.REFUSING)) {
                refusal = member.problem();
            }
            return new Sighting(link, bootId, isUp, refusal);
        }
    }

    private static final class History {
        String error = "";
        String refusal = "";
        long bootId;
        long batches;
        int silentSamples = RUNNING_SAMPLES;
        int upSamples;

        Absence sample(Sighting now, String rejectionReason) {
            silentSamples = now.link.receivedBatches() > batches ? 0 : Math.min(silentSamples + 1, RUNNING_SAMPLES);
            batches = now.link.receivedBatches();
            upSamples = now.isUp ? Math.min(upSamples + 1, OUTLIVED_SAMPLES) : 0;
            if (now.bootId != bootId || upSamples == OUTLIVED_SAMPLES) {
                error = "";
                refusal = "";
            }
            bootId = now.bootId;
            // Anybody can send a batch in a member's name, so it counts only while that member's bridge answers.
            boolean hasWrongKey = now.link.sendsWrongKey() && now.link.connected() && !now.isUp;
            String current = Stream.of(now.refusal, rejectionReason, hasWrongKey ? PeerStatus.WRONG_KEY : "")
                    .filter(text -> !text.isEmpty())
                    .findFirst()
                    .orElse("");
            if (current.equals(PeerStatus.WRONG_KEY) && silentSamples < RUNNING_SAMPLES) {
                // A batch has failed its seal, but others have just passed. That doesn't prove another key.
                current = SOME_SEALS_FAIL;
            }
            if (!current.isEmpty()) {
                error = "";
                refusal = current;
            } else if (now.isUp) {
                refusal = "";
            }
            return new Absence(
                    error, refusal, !current.isEmpty() || now.link.connected() || silentSamples < timeout(now.link));
        }

        /** If nothing listens at a member's address, only a steady flow of messages shows that it runs. */
        private static int timeout(PeerStatus link) {
            return Vitals.PeerView.isPortClosed(link.lastError()) ? 2 : RUNNING_SAMPLES;
        }
    }

    private final Map<NodeId, History> histories = new HashMap<>();
    private volatile Map<String, Absence> latest = Map.of();

    public static Message.FatalError fatalError(String error) {
        return new Message.FatalError(printable(error));
    }

    /** Returns the error as one short line, which is safe for a log or a terminal. */
    public static String printable(String error) {
        String line = error.replaceAll("\\p{Cntrl}", " ");
        return line.codePointCount(0, line.length()) <= MAX_ERROR_CHARS
                ? line
                : line.substring(0, line.offsetByCodePoints(0, MAX_ERROR_CHARS));
    }

    /** @param bootId of the member's last known process. The error is forgotten when another one is admitted */
    public synchronized void stopped(NodeId member, long bootId, String error) {
        History history = histories.computeIfAbsent(member, first -> new History());
        history.error = error;
        history.refusal = "";
        history.bootId = bootId;
        history.upSamples = 0;
    }

    /**
     * Takes one sample per second of the other members of the ring.
     *
     * @param rejectionReasons about data directories
     */
    synchronized void sample(SortedMap<NodeId, Sighting> members, Map<NodeId, String> rejectionReasons) {
        histories.keySet().retainAll(members.keySet());
        Map<String, Absence> absent = new TreeMap<>();
        members.forEach((id, now) -> {
            Absence absence = histories
                    .computeIfAbsent(id, first -> new History())
                    .sample(now, rejectionReasons.getOrDefault(id, ""));
            if (!now.isUp && !absence.equals(Absence.SILENT)) {
                absent.put(id.name(), absence);
            }
        });
        latest = absent;
    }

    /** By the member's name. */
    public Map<String, Absence> latest() {
        return latest;
    }
}
