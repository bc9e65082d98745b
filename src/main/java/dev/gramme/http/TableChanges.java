package dev.gramme.http;

import dev.gramme.protocol.catalogue.TableAgreement;
import dev.gramme.runtime.beans.AccessKeys;
import dev.gramme.runtime.beans.Buckets;
import io.smallrye.mutiny.Uni;

/** Changes tables, for DynamoDB's API and for restores over REST. */
public final class TableChanges {
    private TableChanges() {}

    /**
     * Carries out a change, and waits until all members that are up know of it, because the client's next request may
     * go to any of them. Fails with {@link IllegalArgumentException} if it exceeds a limit, and with {@link
     * ProblemException} if the nodes can't agree now.
     */
    public static Uni<TableAgreement.Agreed> agree(
            Buckets buckets, AccessKeys keys, String prefix, TableAgreement.Change change) {
        return buckets.changeTable(prefix, change).map(TableChanges::agreed).call(() -> keys.compare(true));
    }

    private static TableAgreement.Agreed agreed(TableAgreement.Outcome outcome) {
        return switch (outcome) {
            case TableAgreement.Agreed agreed -> agreed;
            case TableAgreement.Refused refused -> throw new IllegalArgumentException(refused.why());
            case TableAgreement.Failed failed
            when failed.mayHaveActed() ->
                throw Problem.of(ProblemKind.INDETERMINATE, failed.detail())
                        .withHint("Send the request again.")
                        .withOutcome(Problem.INDETERMINATE)
                        .toException();
            case TableAgreement.Failed failed ->
                throw ProblemReply.of(failed.failure(), failed.detail()).toException();
        };
    }
}
