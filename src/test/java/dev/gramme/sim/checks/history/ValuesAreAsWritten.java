package dev.gramme.sim.checks.history;

import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Stub;
import dev.gramme.model.version.Version;
import dev.gramme.sim.history.Excuse;
import dev.gramme.sim.history.FinalState;
import dev.gramme.sim.history.History;
import dev.gramme.sim.history.Read;
import dev.gramme.sim.history.VersionLedger;
import dev.gramme.sim.history.Write;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that every version in a read or a final state is equal to the version as it was first stored, or to
 * its stub. Versions that faulty memory altered before their checksum was made are exempt.
 */
public final class ValuesAreAsWritten implements Checker {
    @Override
    public List<String> violations(History history, List<FinalState> finalStates) {
        List<String> found = new ArrayList<>();
        for (Read read : history.reads()) {
            if (read.outcome() instanceof GetOutcome.Read answer) {
                check(
                        answer.versions().siblings(),
                        "read of " + read.key() + " through " + read.asked(),
                        history,
                        found);
            }
        }
        for (FinalState finalState : finalStates) {
            finalState
                    .statesOfOwners()
                    .forEach((owner, state) -> check(
                            state.siblings(), "in the end at " + owner + " of " + finalState.key(), history, found));
        }
        return found;
    }

    private static boolean isExcused(Version version, History history) {
        boolean isAltered = history.ledger().isAltered(version.dot());
        if (isAltered) {
            history.tally().excused(ValuesAreAsWritten.class, Excuse.ALTERED_IN_MEMORY);
        }
        return isAltered;
    }

    private static boolean isRenewed(Version written, Version version, History history) {
        long before = written.content().expiresMillis();
        Content content = version.content();
        return before != 0
                && content.expiresMillis() > before
                && mayLiveLonger(version, history)
                && written.equals(
                        new Version(version.dot(), version.time(), content.withExpiry(before), version.contiguous()));
    }

    /** The versions of a retried write share the latest expiry among them. */
    private static boolean mayLiveLonger(Version version, History history) {
        Write write = history.writeOf(version);
        return !write.renewals().isEmpty()
                || history.ledger().ofWrite(write.number()).stream()
                        .anyMatch(known -> known.version().content().expiresMillis()
                                == version.content().expiresMillis());
    }

    private static void check(List<Version> versions, String where, History history, List<String> found) {
        history.tally().judged(ValuesAreAsWritten.class, versions.size());
        for (Version version : versions) {
            VersionLedger.KnownVersion known = history.ledger().require(version.dot());
            Version written = version.content().isStub() ? Stub.ofAnySize(known.version()) : known.version();
            if (!written.equals(version) && !isRenewed(written, version, history) && !isExcused(version, history)) {
                found.add(known + " was written as " + known.version() + " and is " + version + ", " + where);
            }
        }
    }
}
