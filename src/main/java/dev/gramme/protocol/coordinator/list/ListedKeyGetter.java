package dev.gramme.protocol.coordinator.list;

import dev.gramme.model.document.DocumentState;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.GetOutcome;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.Reservation;
import dev.gramme.model.ring.Key;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.coordinator.CoordinatorContext;
import dev.gramme.protocol.coordinator.GetRequest;
import dev.gramme.protocol.coordinator.get.GetOperation;
import dev.gramme.protocol.coordinator.get.ReservedRead;
import dev.gramme.protocol.core.EventContext;

/**
 * Reads the value of one key for a listing. By then the listing has asked R owners for a page of key names each and
 * merged the pages; it needs a key's value if the owners disagree about the key, or if the client wants values.
 *
 * <p>Pages of records (values with a sort key) can carry their states. If R owners agree on a record's state, that is
 * the answer, and no message is sent. Any other key takes an ordinary {@link GetOperation}, with the listing's quorum
 * and the time that it has left.
 */
final class ListedKeyGetter {
    private final ListOperation listing;
    private final ListCommand.Keys command;
    private final PurgeFence pagesFence;
    private final CoordinatorContext context;

    /**
     * @param pagesFence how recent the merged pages are, as the lowest of their fences (numbers that grow with each
     *     purge of tombstones). An answer from the pages carries it
     */
    ListedKeyGetter(
            ListOperation listing, ListCommand.Keys command, PurgeFence pagesFence, CoordinatorContext context) {
        this.listing = listing;
        this.command = command;
        this.pagesFence = pagesFence;
        this.context = context;
    }

    /** Passes the outcome to {@code then}, at once or in a later event. */
    void get(KeyPage.ListedKey key, Reservation memory, GetRequest.Requester then, EventContext event) {
        VersionSet agreed = key.state();
        if (agreed != null && listing.hasEnoughPages()) {
            answerFromPages(agreed, memory, then, event);
        } else {
            startGet(key, memory, then, event);
        }
    }

    private void answerFromPages(VersionSet agreed, Reservation memory, GetRequest.Requester then, EventContext event) {
        long wallMillis = event.now().wallMillis();
        ConflictPolicy policy = event.cluster().bucket(command.range().bucket()).policy();
        VersionSet resolved = DocumentState.resolve(agreed, policy, wallMillis);
        GetOutcome.Read read = new GetOutcome.Read(resolved, wallMillis, null, listing.needed(), agreed, pagesFence);
        new ReservedRead(then, memory, policy).answer(read, event);
    }

    private void startGet(KeyPage.ListedKey listed, Reservation memory, GetRequest.Requester then, EventContext event) {
        long leftMillis = (listing.deadlineNanos() - event.nanos()) / EventContext.NANOS_PER_MILLI;
        int partitions = event.cluster().view().ring().partitions();
        Key key = Key.of(command.range().bucket(), listed.name(), partitions);
        event.out().reads().loadFor(new GetCommand(key, command.options()), event, at -> {
            if (!listing.isFinished()) {
                // Reads may have switched to a ring with another N since the pages were requested.
                int r = ListPlan.quorumOf(command, at.cluster());
                RequestOptions options = command.options().withR(r).withTimeoutMillis((int) Math.max(1, leftMillis));
                GetOperation.start(then, new GetCommand(key, options, memory), at, context);
            }
        });
    }
}
