package dev.gramme.protocol.compat;

import dev.gramme.model.ring.Ring;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.IdentityReport.Fact;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import java.util.EnumSet;
import org.jspecify.annotations.Nullable;

/**
 * Makes up the identity report of a node whose version, before format 16, sends none. Only its ring is known. The facts
 * that help a node to be admitted are assumed to hold, so that it is judged by that ring alone.
 */
public final class OlderIdentityReport {
    private OlderIdentityReport() {}

    /**
     * @param theirs null if the sender has left its ring out. The hash of {@code ours}, this node's latest ring, then
     *     stands in. So a sender that has just settled the ring that is still proposed here is not suspected of a
     *     change that this node has missed
     */
    public static IdentityReport of(MemberDescriptor sender, @Nullable RingSnapshot theirs, Ring ours) {
        return new IdentityReport(
                /* clusterId= */ 0,
                theirs == null ? sender.progress().settled() : theirs.settled().version(),
                (theirs == null ? ours : theirs.settled()).hash(),
                EnumSet.of(Fact.BACKED, Fact.LISTS_RECEIVER, Fact.KNEW_RECEIVER),
                /* judgedBootId= */ 0,
                /* rejection= */ "");
    }
}
