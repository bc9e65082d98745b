package dev.gramme.protocol.controlplane;

import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.text.Rejection;
import dev.gramme.model.version.Now;
import dev.gramme.protocol.controlplane.admin.ClusterJoin;
import dev.gramme.protocol.controlplane.admin.KeyAgreement;
import dev.gramme.protocol.controlplane.follow.KnownCluster;
import dev.gramme.protocol.controlplane.identity.ClusterIdAgreement;
import dev.gramme.protocol.controlplane.identity.MemberAdmission;
import dev.gramme.protocol.controlplane.version.VersionAgreement;
import dev.gramme.protocol.membership.CompatibilityCheck;
import dev.gramme.protocol.membership.Discovery;
import dev.gramme.protocol.membership.MemberWarnings;
import dev.gramme.protocol.membership.MembershipEffects;
import dev.gramme.protocol.membership.SenderKind;
import dev.gramme.protocol.membership.StartupRefusal;
import dev.gramme.protocol.membership.Swim;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.Rumour;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Receives and sends the messages of the {@link ControlPlane}. It refuses senders that can't be members of this
 * cluster, and passes the messages of the others to failure detection ({@link Swim}), {@link Discovery} and the
 * {@link MetadataSync}. It owns these components, and collects what they send as {@link #effects}.
 *
 * <p>Ring version 0 means "no ring yet".
 */
final class ControlMessageHandler implements MembershipEffects {
    /**
     * Replies to a sync that begins without knowledge of what the receiver has: the receiver's answer, and then what
     * the first message left out.
     */
    private static final int SYNC_REPLIES = 2;

    /**
     * After a member refused this process as a duplicate of a running node, it does not claim its id back for this
     * time. Refusals for other reasons say nothing about the id.
     */
    private static final long YIELD_NANOS = 10_000_000_000L;

    private final ControlSettings settings;
    private final BucketRegistry buckets;
    private final RingAgreement ring;
    private final RingConfirmation ringConfirmation;
    private final ClusterJoin clusterJoin;
    private final CompatibilityCheck compatibilityCheck;
    private final MemberWarnings memberWarnings = new MemberWarnings();
    private final StartupRefusal startupRefusal;
    private final Swim swim;
    private final ClusterIdAgreement clusterId;
    private final MemberAdmission admission;
    private final VersionAgreement versionAgreement;
    private final KeyAgreement keyAgreement;
    private final MetadataSync tables;
    private final Discovery discovery;
    private final long startedNanos;
    private List<ControlEffect> effects = new ArrayList<>();
    private Now now;
    private long duplicateSeenNanos;
    private boolean isDuplicateSeen;
    /** Whether a member has sent back the descriptor of this very process, and so takes it for the owner of its id. */
    private boolean isAccepted;

    ControlMessageHandler(
            ControlSettings settings,
            SortedMap<NodeId, String> persistedBridges,
            BucketRegistry buckets,
            AccessKeyRegistry accessKeys,
            boolean mayLackKeys,
            RingAgreement ring,
            RingConfirmation ringConfirmation,
            ClusterJoin clusterJoin,
            MemberDescriptor ownDescriptor,
            LongSupplier storedBytes,
            Now now) {
        this.settings = settings;
        this.buckets = buckets;
        this.ring = ring;
        this.ringConfirmation = ringConfirmation;
        this.clusterJoin = clusterJoin;
        this.now = now;
        this.startedNanos = now.nanos();
        this.compatibilityCheck = new CompatibilityCheck(settings.cluster(), settings.partitions());
        this.startupRefusal = new StartupRefusal(settings.bootId(), settings.timings(), now.nanos());
        this.swim = new Swim(ownDescriptor, settings.timings(), settings.bootId(), this, now.nanos());
        this.clusterId = new ClusterIdAgreement(ring, swim, this, now.nanos());
        this.admission = new MemberAdmission(ring, swim, clusterJoin::isInProgress, clusterId, storedBytes);
        this.versionAgreement =
                new VersionAgreement(ring, swim, this, settings.version().trial(), now.nanos());
        this.keyAgreement = new KeyAgreement(settings.self(), settings.bootId(), mayLackKeys, swim::ping, now.nanos());
        this.tables = new MetadataSync(
                settings,
                buckets,
                accessKeys,
                keyAgreement,
                ring,
                clusterJoin,
                swim,
                memberWarnings,
                this,
                now.nanos());
        SortedMap<NodeId, String> bridges = new TreeMap<>(persistedBridges);
        bridges.putAll(settings.bridges());
        bridges.remove(settings.self());
        // Where the configuration and the disk give a member different addresses, either may be out of date, so
        // discovery tries both.
        SortedMap<NodeId, String> former = new TreeMap<>(persistedBridges);
        former.entrySet().removeIf(known -> known.getValue().equals(bridges.get(known.getKey())));
        former.remove(settings.self());
        this.discovery = new Discovery(swim, bridges, former, settings.timings(), this, now.nanos());
    }

    Swim swim() {
        return swim;
    }

    MemberAdmission admission() {
        return admission;
    }

    VersionAgreement versionAgreement() {
        return versionAgreement;
    }

    /** The version by which this node speaks. A cluster that it is about to join may not have risen. */
    ClusterVersion clusterVersion() {
        return clusterJoin.isInProgress() ? ClusterVersion.V0_9 : ring.clusterVersion();
    }

    Discovery discovery() {
        return discovery;
    }

    MetadataSync tables() {
        return tables;
    }

    boolean isFetchingBuckets() {
        return tables.isFetchingBuckets(now.nanos());
    }

    KeyAgreement keyAgreement() {
        return keyAgreement;
    }

    MemberWarnings memberWarnings() {
        return memberWarnings;
    }

    MemberStatusEvaluator members(Topology topology) {
        return new MemberStatusEvaluator(settings, swim, discovery, topology);
    }

    KnownCluster cluster() {
        return new KnownCluster(
                ring.topology(),
                swim.descriptors(),
                members(ring.topology()).livenessOfAll(),
                settings.timings().zoneRoundTripMillis() > 0);
    }

    /** Must be called first for each event. */
    void beginEvent(Now time) {
        now = time;
        swim.advanceTime(time.nanos());
        swim.setYielding(isDuplicateSeen && time.nanos() - duplicateSeenNanos < YIELD_NANOS);
        tables.updateDigests();
    }

    /** When the next {@link #tick} is due. */
    long dueNanos() {
        long ofRequests =
                Math.min(keyAgreement.dueNanos(), buckets.acknowledgements().dueNanos());
        return Math.min(ofRequests, Math.min(swim.dueNanos(), discovery.dueNanos()));
    }

    void tick() {
        swim.tick();
        if (swim.forget(ring.topology().membersAndEvicted()::contains)) {
            tables.forgetRemovedMembers();
            lookForRingMembers();
        }
        discovery.tick(now.nanos());
        clusterJoin.tick(discovery, now);
        admission.tick(now.nanos());
        clusterId.tick(now.nanos());
        ringConfirmation.membersToAsk(ring.topology().settled().memberIds(), now.nanos()).stream()
                .filter(swim::isAlive)
                .forEach(id -> sync(id, /* withAllMembers= */ false));
    }

    void receive(NodeId from, Message.Control message) {
        if (message instanceof Message.Refusal refusal) {
            refused(from, refusal);
        } else if (message instanceof Message.Sync sync) {
            receive(from, sync);
        } else if (message instanceof Message.VersionReport report) {
            versionAgreement.received(from, report, now.nanos());
        } else if (message instanceof Message.WithGossip news && !from.equals(settings.self())) {
            Gossip gossip = news.gossip();
            // A third member may have introduced the sender, which then sees no need for a handshake.
            Optional<Rejection> rejection = Optional.ofNullable(swim.descriptor(from))
                    .filter(known -> known.bootId() == gossip.bootId())
                    .flatMap(this::rejectionOfVersion);
            if (rejection.isPresent()) {
                refuse(from, gossip.bootId(), rejection.get().reason());
                return;
            }
            if (admission.isRejected(gossip.bootId())) {
                // This node and the sender have rejected each other's data directories, yet the sender gossips to it,
                // so a third member has introduced the two. The reason may be gone: ignore the gossip, and repeat the
                // handshake.
                sync(from, /* withAllMembers= */ false);
                return;
            }
            swim.receive(from, message, gossip);
            if (swim.senderKind(from, gossip.bootId()) == SenderKind.MEMBER) {
                discovery.memberHeard(from);
                tables.compare(from, gossip, now.nanos());
                noteRing(from, gossip);
                if (message instanceof Message.Ack ack) {
                    tables.answered(from, ack);
                }
            }
        }
    }

    /** Checks the sender of a sync, and merges the sync if the sender is accepted as a member. */
    private void receive(NodeId from, Message.Sync sync) {
        long bootId = sync.gossip().bootId();
        // Either a seed address leads back to this very process, or a second process uses this node's id.
        if (from.equals(settings.self())) {
            if (bootId == settings.bootId()) {
                discovery.contactReachedSelf();
            } else {
                refuseDuplicate(from, bootId, descriptorOf(from, sync.gossip()));
            }
            return;
        }
        MemberDescriptor theirs = descriptorOf(from, sync.gossip());
        Optional<Rejection> rejection = rejectionOf(from, sync, theirs);
        if (rejection.isPresent()) {
            refuse(from, bootId, rejection.get().reason());
        } else if (theirs == null || theirs.bootId() != bootId) {
            memberWarnings.warnAboutUnknownSender(
                    from, from + " did not send its member record, so its messages are ignored", now.nanos());
        } else if (admits(theirs, sync) && swim.introduce(theirs) == SenderKind.MEMBER) {
            merge(from, sync);
        }
    }

    /** Returns whether the sync may be merged, and otherwise goes on with the handshake. */
    private boolean admits(MemberDescriptor sender, Message.Sync sync) {
        MemberAdmission.Step step = admission.judge(sender, sync, now.nanos());
        // The sender is not admitted, but a node sends its report only to one that it has heard of. So answers do
        // arrive here, and this process must not stop as one that nobody answers.
        if (step != MemberAdmission.Step.MERGE && sync.identityReport() != null) {
            discovery.memberHeard(sender.id());
        }
        if (step == MemberAdmission.Step.YIELD) {
            ring.giveUpRing();
            tables.forgetOwnKeyChanges();
            buckets.forgetDrops(effects);
        }
        if (step != MemberAdmission.Step.MERGE && step != MemberAdmission.Step.IGNORE) {
            int replies = step == MemberAdmission.Step.ANSWER_LAST ? 0 : SYNC_REPLIES;
            Message.Sync answer = tables.introduction(sender.id(), /* withAllMembers= */ false, replies)
                    .withIdentityReport(admission.identityReportFor(sender));
            // The sender is not admitted, so the transport may not know it, or may know another address or format under
            // its id. In that case the answer goes to the address that the sender has named.
            boolean isPeer = swim.descriptor(sender.id()) instanceof MemberDescriptor known
                    && known.bridge().equals(sender.bridge())
                    && known.wireFormat() == sender.wireFormat();
            effects.add(
                    isPeer
                            ? new ControlEffect.Send(sender.id(), answer)
                            : new ControlEffect.Contact(sender.bridge(), answer));
            // The sender begins a handshake from the address of the member with its id. It is either that member after
            // a restart, or a copy of its machine, which would never get our answer.
            if (sync.identityReport() == null
                    && swim.descriptor(sender.id()) instanceof MemberDescriptor member
                    && member.bridge().equals(sender.bridge())) {
                swim.checkForCopy(sender);
            }
        }
        return step == MemberAdmission.Step.MERGE;
    }

    /** Returns why the sender can't be a member; empty if it can. */
    private Optional<Rejection> rejectionOf(NodeId from, Message.Sync sync, @Nullable MemberDescriptor theirs) {
        Optional<Rejection> rejection = compatibilityCheck.rejection(sync);
        if (rejection.isPresent() || theirs == null) {
            return rejection;
        }
        boolean isListed = settings.bridges().containsKey(from);
        return CompatibilityCheck.rejection(theirs)
                .or(() -> rejectionOfVersion(theirs))
                .or(() -> CompatibilityCheck.rejectionOfReplicas(sync.replicas(), theirs, ring.table(), isListed));
    }

    private Optional<Rejection> rejectionOfVersion(MemberDescriptor sender) {
        return CompatibilityCheck.rejectionOfVersion(
                sender, clusterId.mayHaveReplaced(sender) ? ClusterVersion.V0_9 : clusterVersion());
    }

    private static @Nullable MemberDescriptor descriptorOf(NodeId id, Gossip gossip) {
        for (Rumour rumour : gossip.rumours()) {
            if (rumour instanceof Rumour.Alive alive && alive.member().equals(id)) {
                return alive.descriptor();
            }
        }
        return null;
    }

    private void merge(NodeId from, Message.Sync sync) {
        Gossip gossip = sync.gossip();
        swim.handleGossip(from, gossip);
        discovery.memberHeard(from);
        MemberDescriptor ours = descriptorOf(settings.self(), gossip);
        isAccepted |= ours != null && ours.bootId() == settings.bootId();
        Ring before = ring.newestTopology().settled();
        int answers = tables.merge(from, sync, now, effects);
        if (sync.identityReport() instanceof IdentityReport theirs && !tables.isOfAnotherRing(from, gossip)) {
            clusterId.heard(from, theirs, before);
        }
        noteRing(from, gossip);
        lookForRingMembers();
        if (answers > 0) {
            boolean withAllMembers = gossip.membersHash() != swim.membersHash();
            send(from, tables.reply(from, withAllMembers, sync, answers - 1, now.nanos()));
        }
    }

    private void noteRing(NodeId from, Gossip gossip) {
        if (ring.isConfirmedBy(gossip.ringHash())) {
            ringConfirmation.usesSameRing(from);
            tables.ringConfirmed(now.nanos());
        }
    }

    /**
     * Stops searching for nodes that are not in the ring. Call this only after hearing from the cluster, because the
     * ring on the disk may be too old to name any current member.
     */
    private void lookForRingMembers() {
        if (ring.topology().settled().version() > 0) {
            discovery.retain(ring.topology().membersAndEvicted());
        }
    }

    void undeliverable(NodeId to, Message.Control message) {
        if (message instanceof Message.Sync) {
            discovery.undeliverable(to, now.nanos());
        }
        swim.undeliverable(to, message);
    }

    /** Handles another node's refusal of a process with this node's id, which may be this process or a duplicate. */
    private void refused(NodeId from, Message.Refusal refusal) {
        if (refusal.bootId() != settings.bootId()) {
            memberWarnings.warnAboutMember(
                    settings.self(), from + MemberWarnings.REFUSING_DUPLICATE + refusal.reason(), now.nanos());
            return;
        }
        // The refusal may come from another cluster's node that has taken over a former member's address, and must not
        // stop a healthy member. So once this node has a ring, only refusals by its members can stop it.
        if (ring.topology().settled().version() == 0
                || ring.topology().members().contains(from)) {
            startupRefusal.handle(refusal, now.nanos());
        }
        // Another process is the member with this id. If this one went on raising its incarnation to claim the id, the
        // two would keep displacing each other, so it yields for a while.
        if (refusal.reason().equals(Swim.ALREADY_RUNNING)) {
            isDuplicateSeen = true;
            duplicateSeenNanos = now.nanos();
        }
        clusterJoin.refused(from, refusal.reason());
        warn(from, MemberWarnings.REFUSING + refusal.reason());
    }

    private void warn(NodeId id, String text) {
        if (swim.descriptors().containsKey(id) || ring.topology().members().contains(id)) {
            memberWarnings.warnAboutMember(id, text, now.nanos());
        } else {
            memberWarnings.warnAboutUnknownSender(id, "node " + id + ": " + text, now.nanos());
        }
    }

    /** Why this process must stop; empty if it need not. */
    String reasonToStop() {
        long timeoutMillis = settings.timings().unansweredMillis();
        long waitedMillis = TimeUnit.NANOSECONDS.toMillis(now.nanos() - startedNanos);
        if (timeoutMillis > 0 && waitedMillis >= timeoutMillis && discovery.isUnanswered()) {
            return settings.unansweredWarning();
        }
        return startupRefusal.reasonToStop(isAccepted, now.nanos());
    }

    /** Returns the effects since the last call. */
    List<ControlEffect> effects() {
        List<ControlEffect> taken = effects;
        effects = new ArrayList<>();
        return taken;
    }

    @Override
    public void send(NodeId to, Message message) {
        Message sent = message;
        if (message instanceof Message.Sync sync) {
            sent = sync.withIdentityReport(admission.identityReportFor(swim.descriptor(to)));
        } else if (message instanceof Message.Ack ack
                && !buckets.acknowledgements().isSaved()) {
            sent = new Message.Ack(ack.sequence(), ack.gossip(), /* hasUnsavedBuckets= */ true);
        }
        effects.add(new ControlEffect.Send(to, sent));
    }

    @Override
    public void sync(NodeId to, boolean withAllMembers) {
        send(to, tables.introduction(to, withAllMembers, SYNC_REPLIES));
    }

    @Override
    public void contact(String address, boolean withAllMembers) {
        Message.Sync introduction = tables.introduction(null, withAllMembers, SYNC_REPLIES);
        effects.add(new ControlEffect.Contact(
                address, introduction.withIdentityReport(admission.identityReportFor(address))));
    }

    @Override
    public void refuseDuplicate(NodeId id, long bootId, @Nullable MemberDescriptor rival) {
        String memberAddress = swim.descriptor(id) instanceof MemberDescriptor member ? member.bridge() : "";
        if (rival == null || rival.bridge().equals(memberAddress)) {
            memberWarnings.warnAboutCopy(id, memberAddress, now.nanos());
        } else {
            memberWarnings.warnAboutDuplicate(id, rival.bridge(), now.nanos());
        }
        send(id, new Message.Refusal(settings.self(), bootId, /* fatal= */ true, Swim.ALREADY_RUNNING));
    }

    private void refuse(NodeId id, long bootId, String reason) {
        // Messages do arrive here, so this process must not stop as one that nobody answers.
        discovery.memberHeard(id);
        warn(id, MemberWarnings.REFUSED + reason);
        send(id, new Message.Refusal(settings.self(), bootId, /* fatal= */ true, reason));
    }
}
