package dev.gramme.protocol.table;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.ClusterView;
import dev.gramme.model.ring.Key;
import dev.gramme.model.table.Table;
import dev.gramme.protocol.codec.Formats;

/**
 * Chooses the quorums for requests on DynamoDB items, by the kind of table and the sites of the cluster. Clients'
 * requests and the {@link ExpiryScan} use the same rules.
 */
public final class ItemRouting {
    private static final RequestOptions STRICT = RequestOptions.DEFAULT.withQuorum(Quorum.STRICT);

    private ItemRouting() {}

    /** Returns the options of a consistent read or listing. */
    public static RequestOptions consistent(Table table, ClusterView view) {
        if (table.isAlwaysWritable()) {
            return inSite(STRICT, view);
        }
        // Index entries lie on a majority too, so queries need no more owners than the items do.
        return RequestOptions.FROM_MAJORITY;
    }

    /** With several sites, the majority that a table asks for by default is that of this site's owners. */
    public static RequestOptions inSite(RequestOptions options, ClusterView view) {
        return options.r() == 0 && view.sites().areApart() ? options.withQuorum(Quorum.LOCAL) : options;
    }

    /** Whether an owner of the key runs a version that can't propose writes of items. */
    public static boolean hasOlderOwners(Key key, ClusterView view) {
        return view.topology().owners(view.ring().partitionOf(key)).stream()
                .anyMatch(owner -> !view.understands(owner, Formats.ITEM_CHANGES));
    }
}
