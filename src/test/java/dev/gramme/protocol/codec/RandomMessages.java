package dev.gramme.protocol.codec;

import dev.gramme.model.access.AccessKey;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.model.bucket.BucketProperties;
import dev.gramme.model.bucket.BucketProperty;
import dev.gramme.model.bucket.ChangeStream;
import dev.gramme.model.bucket.EndedStream;
import dev.gramme.model.bucket.Index;
import dev.gramme.model.bucket.Indexes;
import dev.gramme.model.bucket.TableDefinition;
import dev.gramme.model.bucket.TaggedValue;
import dev.gramme.model.document.Change;
import dev.gramme.model.request.Action;
import dev.gramme.model.request.AttemptTimes;
import dev.gramme.model.request.BucketPage;
import dev.gramme.model.request.ClientContext;
import dev.gramme.model.request.Failure;
import dev.gramme.model.request.GetCommand;
import dev.gramme.model.request.KeyCommand;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.Preconditions;
import dev.gramme.model.request.PutCommand;
import dev.gramme.model.request.PutOutcome;
import dev.gramme.model.request.Quorum;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.request.TimeToLive;
import dev.gramme.model.request.WriteMode;
import dev.gramme.model.ring.ClusterVersion;
import dev.gramme.model.ring.Eviction;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.Key;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.ring.Phase;
import dev.gramme.model.ring.Proposal;
import dev.gramme.model.ring.Ring;
import dev.gramme.model.ring.RingMember;
import dev.gramme.model.ring.claim.Claim;
import dev.gramme.model.version.Ballot;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.CausalContext;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.model.version.Content;
import dev.gramme.model.version.Dot;
import dev.gramme.model.version.DotRange;
import dev.gramme.model.version.KeyLock;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.model.version.Register;
import dev.gramme.model.version.ReplacedWrite;
import dev.gramme.model.version.ReplacedWrites;
import dev.gramme.model.version.ResentWrites;
import dev.gramme.model.version.Version;
import dev.gramme.model.version.VersionSet;
import dev.gramme.protocol.message.FilePiece;
import dev.gramme.protocol.message.FileRequest;
import dev.gramme.protocol.message.IndexReply;
import dev.gramme.protocol.message.IndexRequest;
import dev.gramme.protocol.message.IntactReply;
import dev.gramme.protocol.message.IntactRequest;
import dev.gramme.protocol.message.KeyDigest;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ListRequest;
import dev.gramme.protocol.message.Message;
import dev.gramme.protocol.message.PurgeReply;
import dev.gramme.protocol.message.PurgeRequest;
import dev.gramme.protocol.message.RepairRequest;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.message.Shard;
import dev.gramme.protocol.message.ShardMessage;
import dev.gramme.protocol.message.StateDelta;
import dev.gramme.protocol.message.TransactionMessage;
import dev.gramme.protocol.message.TreeReply;
import dev.gramme.protocol.message.Vote;
import dev.gramme.protocol.message.VoteRequest;
import dev.gramme.protocol.message.WitnessRequest;
import dev.gramme.protocol.message.cluster.DiskEpoch;
import dev.gramme.protocol.message.cluster.Gossip;
import dev.gramme.protocol.message.cluster.IdentityReport;
import dev.gramme.protocol.message.cluster.MemberDescriptor;
import dev.gramme.protocol.message.cluster.NodeLoad;
import dev.gramme.protocol.message.cluster.PodStatus;
import dev.gramme.protocol.message.cluster.RingSnapshot;
import dev.gramme.protocol.message.cluster.Rumour;
import dev.gramme.protocol.message.cluster.StagedChange;
import dev.gramme.protocol.message.cluster.TransitionProgress;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Creates random messages of every type, with small and extreme values, from a seed. */
public final class RandomMessages {
    public static final int TYPES = 64;

    private final RandomGenerator random;
    private final boolean isOfPreviousRelease;

    public RandomMessages(RandomGenerator random) {
        this(random, /* isOfPreviousRelease= */ false);
    }

    private RandomMessages(RandomGenerator random, boolean isOfPreviousRelease) {
        this.random = random;
        this.isOfPreviousRelease = isOfPreviousRelease;
    }

    /** Creates only what 0.9 can express. The hashes of these messages are recorded, so the draws must not change. */
    public static RandomMessages ofPreviousRelease(RandomGenerator random) {
        return new RandomMessages(random, /* isOfPreviousRelease= */ true);
    }

    Message next() {
        return next(random.nextInt(TYPES));
    }

    private TransactionMessage aboutTransactions() {
        Bytes name = Bytes.utf8("t" + text());
        Dot attempt = new Dot(7, 1 + random.nextInt(1_000));
        return random.nextBoolean()
                ? new TransactionMessage.Working(List.of(
                        new TransactionMessage.Attempt(name, attempt), new TransactionMessage.Attempt(name, null)))
                : new TransactionMessage.Overdue(List.of(
                        new TransactionMessage.LockedKey(recordKey(), new KeyLock(name, attempt, new Dot(8, 2)))));
    }

    private ShardMessage aboutShard() {
        Shard shard = new Shard(text(), number(), random.nextInt(64));
        return switch (random.nextInt(5)) {
            case 0 ->
                new ShardMessage.Changed(
                        number(), shard, List.of(key(), recordKey()), isOfPreviousRelease ? 0 : number() >>> 1);
            case 1 -> new ShardMessage.Watch(shard, number());
            case 2 -> flush(shard);
            case 3 -> new ShardMessage.Flushed(random.nextLong(), shard, random.nextInt(8), 8, random.nextBoolean());
            default ->
                random.nextBoolean()
                        ? new ShardMessage.Published(shard)
                        : new ShardMessage.Pace(shard, random.nextInt(1_000), random.nextInt(5_000));
        };
    }

    private ShardMessage.Flush flush(Shard shard) {
        if (isOfPreviousRelease || random.nextBoolean()) {
            return new ShardMessage.Flush(random.nextLong(), shard, number());
        }
        ShardMessage.Flush.Stage stage =
                random.nextBoolean() ? ShardMessage.Flush.Stage.HINTS : ShardMessage.Flush.Stage.REPAIRS;
        return new ShardMessage.Flush(random.nextLong(), shard, number(), stage, List.of(node()));
    }

    private Message aboutHints() {
        return random.nextBoolean()
                ? new ListRequest.Hinted(number(), count() % 64, range(), random.nextBoolean() ? key() : null)
                : new ListReply.Hinted(
                        number(),
                        status(),
                        List.of(new Message.KeyState(key(), number(), state())),
                        random.nextBoolean() ? key() : null,
                        PurgeFence.of(fence()));
    }

    private StateDelta delta() {
        return new StateDelta(number(), number(), ballot(), ballot(), key().name());
    }

    private NodeLoad load() {
        return new NodeLoad(
                random.nextLong(),
                List.of(new NodeLoad.RequestCount(100, number()), new NodeLoad.RequestCount(200, number())),
                number(),
                number(),
                number(),
                number(),
                number(),
                number(),
                number(),
                number(),
                number(),
                number());
    }

    public Message next(int type) {
        return switch (type) {
            case 0 ->
                new Message.CoordinatePut(
                        number(), command(), PurgeFence.of(fence()), fence(), random.nextInt(8) == 0 ? number() : 0);
            case 1 -> new Message.CoordinatePutReply(number(), outcome());
            case 2 ->
                random.nextInt(4) > 0
                        ? new Message.ReplicaPut(
                                number(), key(), state(), nodeOrNone(), PurgeFence.of(fence()), fence())
                        : new Message.ReplicaPut(
                                number(), key(), VersionSet.EMPTY, null, PurgeFence.NONE, fence(), delta());
            case 3 ->
                random.nextBoolean()
                        ? new Message.ReplicaPutReply(number(), status())
                        : new Message.ReplicaDigest(
                                number(), random.nextLong(), PurgeFence.of(fence()), PurgeFence.of(fence()));
            case 4 -> new Message.ReplicaGet(number(), key(), number(), fence());
            case 5 ->
                new Message.ReplicaGetReply(
                        number(),
                        status(),
                        random.nextBoolean(),
                        random.nextBoolean(),
                        state(),
                        PurgeFence.of(fence()),
                        PurgeFence.of(fence()));
            case 6 ->
                new Message.PullPartition(
                        number(),
                        count() % 64,
                        proposal(),
                        keyOrNone(),
                        random.nextBoolean(),
                        count(),
                        PurgeFence.of(fence()),
                        random.nextBoolean() ? List.of() : List.of(number(), number()));
            case 7 -> buckets();
            case 8 -> new Message.Refusal(node(), number(), random.nextBoolean(), text());
            case 9 -> new Message.PullKeys(number(), count() % 64, proposal(), List.of(key(), key()));
            case 10 ->
                new Message.StatesPage(
                        number(),
                        status(),
                        List.of(new Message.KeyState(key(), number(), state())),
                        random.nextBoolean(),
                        PurgeFence.of(fence()),
                        PurgeFence.of(fence()));
            case 11 -> new Message.Ping(number(), gossip());
            case 12 -> new Message.Ack(number(), gossip(), random.nextBoolean());
            case 13 -> new Message.PingRequest(number(), node(), gossip());
            case 14 -> new Message.Nack(number(), gossip());
            case 15 -> new Message.Rumours(gossip());
            case 16 ->
                new RepairRequest.TreeNodes(
                        number(),
                        count() % 64,
                        number(),
                        random.nextInt(4),
                        List.of(0, 4_095),
                        number(),
                        PurgeFence.of(fence()));
            case 17 ->
                new TreeReply.TreeHashes(
                        number(), status(), random.nextBoolean(), List.of(number(), number()), PurgeFence.of(fence()));
            case 18 -> new RepairRequest.LeafKeys(number(), count() % 64, number(), List.of(7), keyOrNone(), count());
            case 19 -> new TreeReply.LeafDigests(number(), status(), List.of(leaf(), leaf()));
            case 20 ->
                random.nextBoolean()
                        ? new RepairRequest.RepairStates(number(), count() % 64, number(), List.of(key(), key()))
                        : new Message.AbsenceRequest(number(), count() % 64, List.of(key(), key()));
            case 21 -> new Message.Outdated(number(), count() % 64, PurgeFence.of(number()), PurgeFence.of(number()));
            case 22 -> new PurgeRequest.Ask(number(), count() % 64, number(), leaf().entries());
            case 23 ->
                new PurgeReply.Keys(
                        number(), status(), PurgeFence.of(number()), PurgeFence.of(number()), number(), List.of(0, 7));
            case 24 ->
                new PurgeRequest.Raise(
                        number(),
                        count() % 64,
                        number(),
                        PurgeFence.of(number()),
                        PurgeFence.of(number()),
                        number(),
                        count() % 2 == 0);
            case 25 ->
                random.nextBoolean()
                        ? new PurgeRequest.Inquiry(number(), count() % 64, PurgeFence.of(number()))
                        : new PurgeRequest.Commit(
                                number(), count() % 64, number(), PurgeFence.of(number()), leaf().entries());
            case 26 ->
                random.nextBoolean()
                        ? new PurgeReply.PurgeStatus(number(), PurgeReply.Knowledge.values()[random.nextInt(4)])
                        : new PurgeReply.Done(number(), status(), PurgeFence.of(number()), random.nextBoolean());
            case 27 -> keysRequest();
            case 56 -> new ListRequest.Steady(keysRequest());
            case 57 -> new Message.CoordinatePage(number(), count() % 64, range(), 1 + random.nextInt(1_000));
            case 58 ->
                new ListRequest.Survey(
                        (ListRequest.Page) next(random.nextBoolean() ? 27 : 29), List.of(count() % 64, 300));
            case 59 ->
                new ListReply.Survey(
                        number(),
                        status(),
                        count() % 64,
                        new TreeMap<>(Map.of(1, keysReply(/* isStrong= */ false), 300, (ListReply.Page) next(30))));
            case 28 -> keysReply(/* isStrong= */ random.nextInt(4) == 0);
            case 60 ->
                new ListRequest.Sorted(
                        number(),
                        count() % 64,
                        fence(),
                        KeyRange.ofRecords("b", Bytes.utf8(text()), Bytes.utf8(text()), null, random.nextBoolean()),
                        count(),
                        text(),
                        random.nextBoolean());
            case 62 ->
                switch (random.nextInt(4)) {
                    case 3 ->
                        new Message.StoragePoll(
                                number(),
                                random.nextBoolean(),
                                new Message.StorageReport(
                                        number(),
                                        List.of((long) count(), 0L, 1L << 40),
                                        BitSet.valueOf(new long[] {number()})));
                    case 0 -> new Message.EvictionQuestion(number(), count(), new NodeId("n3"), text());
                    case 1 ->
                        new Message.EvictionAnswer(
                                number(), Message.EvictionAnswer.Consent.values()[random.nextInt(6)], number());
                    default -> new Message.FatalError(text());
                };
            case 63 ->
                new Message.VersionReport(
                        random.nextLong(),
                        random.nextLong(),
                        clusterVersion(),
                        random.nextBoolean(),
                        random.nextBoolean());
            case 61 ->
                new ListReply.Sorted(
                        number(),
                        status(),
                        List.of(FullName.of(Bytes.utf8(text())).joined()),
                        random.nextBoolean(),
                        number());
            case 29 -> new ListRequest.Buckets(number(), count() % 64, text());
            case 30 ->
                new ListReply.Buckets(
                        number(),
                        status(),
                        new BucketPage(
                                List.of(new BucketPage.BucketSize(text(), number(), number())), random.nextBoolean()));
            case 31 ->
                !isOfPreviousRelease && random.nextBoolean()
                        ? aboutHints()
                        : new ListRequest.Dots(number(), count() % 64);
            case 32 -> new ListReply.Dots(number(), status(), state().context().vector());
            case 33 ->
                new RepairRequest.LeafStates(
                        number(),
                        count() % 64,
                        number(),
                        List.of(new Message.LeafRange(0, 7), new Message.LeafRange(9, 4_095)),
                        keyOrNone());
            case 34 -> new Message.LoadRequest(number());
            case 35 -> new Message.LoadReport(number(), load());
            case 36 ->
                switch (random.nextInt(4)) {
                    case 0 -> new VoteRequest.Look(number(), key(), number(), number());
                    case 1 -> new VoteRequest.Prepare(number(), key(), number(), ballot(), number(), number());
                    case 2 -> new VoteRequest.AcceptDelta(number(), key(), number(), delta());
                    default -> new VoteRequest.Accept(number(), key(), number(), strongState());
                };
            case 38 -> {
                Key first = recordKey();
                Key second = Key.of(
                        first.bucket(), new FullName(first.name(), first.sort().next()), 8);
                yield new Message.Requests(List.of(
                        new Message.ReplicaPut(number(), first, state(), nodeOrNone(), PurgeFence.of(fence())),
                        new Message.ReplicaPut(number(), second, state(), null, PurgeFence.NONE)));
            }
            case 45 -> new Message.Fragment(number(), random.nextInt(5), count(), count(), Bytes.utf8(text()));
            case 49 ->
                random.nextBoolean()
                        ? new WitnessRequest(number(), count() % 64, number())
                        : new FileRequest(
                                number(), count() % 64, number(), number(), Bytes.utf8(text()), count(), number());
            case 50 ->
                new FilePiece(
                        number(),
                        status(),
                        number(),
                        List.of(Bytes.utf8(text()), Bytes.EMPTY),
                        Bytes.utf8(text()),
                        PurgeFence.of(fence()),
                        PurgeFence.of(fence()));
            case 52 -> new IntactRequest(number(), count() % 64);
            case 53 -> new IntactReply(number(), status());
            case 44 ->
                random.nextBoolean()
                        ? new Message.Progress(number())
                        : new Message.Declined(number(), random.nextBoolean(), random.nextBoolean());
            case 54 ->
                new Message.DiskEpochs(
                        random.nextLong(),
                        random.nextLong(),
                        new DiskEpoch(number(), random.nextLong(), number()),
                        new DiskEpoch(number(), random.nextLong(), number()),
                        random.nextBoolean(),
                        random.nextBoolean());
            case 51 ->
                new Message.PodPoll(
                        random.nextLong(),
                        random.nextBoolean(),
                        new PodStatus(
                                random.nextInt(-1, 9),
                                PodStatus.Stage.values()[random.nextInt(4)],
                                random.nextBoolean(),
                                random.nextBoolean(),
                                number(),
                                random.nextInt(4)));
            case 55 ->
                random.nextBoolean()
                        ? new Message.ClockRequest(number())
                        : new Message.ClockReply(number(), number(), number(), number(), random.nextBoolean());
            case 43 -> aboutShard();
            case 46 -> aboutTransactions();
            case 47 -> new Message.ReportRequest(number(), text());
            case 48 ->
                switch (random.nextInt(3)) {
                    case 0 -> new Message.Report(number(), Bytes.utf8(text()));
                    case 1 -> new Message.LinkProbe(random.nextBoolean(), random.nextBoolean(), bytes(40));
                    default -> new Message.LinkProbeReply(number(), random.nextBoolean(), bytes(40));
                };
            case 42 ->
                new IndexRequest(
                        number(),
                        number(),
                        List.of(new IndexRequest.Item(
                                count(), random.nextInt(256), key(), state(), PurgeFence.of(number()))));
            case 41 ->
                new IndexReply(
                        number(),
                        List.of(new IndexReply.Answer(
                                count(), random.nextBoolean(), number(), PurgeFence.of(number()))));
            case 39 ->
                new Message.Replies(List.of(
                        new Message.ReplicaPutReply(number(), status()),
                        new Message.ReplicaPutReply(number(), status())));
            case 37 ->
                new Vote(
                        number(),
                        status(),
                        random.nextBoolean(),
                        ballot(),
                        random.nextBoolean(),
                        random.nextBoolean() ? state() : strongState());
            default ->
                new Message.Sync(
                        text(),
                        count(),
                        count(),
                        random.nextBoolean() ? 0 : random.nextLong(),
                        random.nextInt(256),
                        gossip(),
                        random.nextBoolean() ? ringSnapshot() : null,
                        random.nextBoolean() ? buckets() : null,
                        random.nextInt(3) == 0 ? accessKeys() : null,
                        random.nextBoolean() ? identityReport() : null);
        };
    }

    private IdentityReport identityReport() {
        Set<IdentityReport.Fact> facts = EnumSet.allOf(IdentityReport.Fact.class);
        facts.removeIf(fact -> random.nextBoolean());
        return new IdentityReport(
                random.nextLong(),
                isOfPreviousRelease ? ClusterVersion.V0_9 : clusterVersion(),
                number(),
                random.nextLong(),
                facts,
                random.nextLong(),
                text());
    }

    private ClusterVersion clusterVersion() {
        return ClusterVersion.values()[random.nextInt(ClusterVersion.values().length)];
    }

    private Ballot ballot() {
        return new Ballot(number(), number(), number());
    }

    VersionSet strongState() {
        Version version = new Version(new Dot(number(), 1 + count()), number(), content());
        KeyLock lock =
                random.nextBoolean() ? null : new KeyLock(bytes(16), new Dot(number(), 1 + count()), version.dot());
        VersionSet state = Register.promising(
                Register.proposed(
                        ballot(),
                        version,
                        bytes(48),
                        lock,
                        random.nextBoolean() ? Bytes.EMPTY : Bytes.utf8("a stream, changes")),
                ballot());
        return random.nextBoolean() ? state : Register.withPreConsensusHistory(state, causalContext());
    }

    private KeyRange range() {
        return switch (random.nextInt(4)) {
            case 0 -> new KeyRange(text(), bytes(5), name(), null, true, false);
            case 1 ->
                KeyRange.ofRecords(
                        text(), bytes(5), bytes(3), random.nextBoolean() ? null : bytes(3), random.nextBoolean());
            default -> new KeyRange(text(), bytes(5), bytes(9));
        };
    }

    private FullName name() {
        return new FullName(bytes(9), random.nextInt(4) == 0 ? bytes(3) : Bytes.EMPTY);
    }

    private ListRequest.Keys keysRequest() {
        KeyRange range = range();
        return new ListRequest.Keys(
                number(), count() % 64, fence(), range, count(), range.hasRecords() && random.nextBoolean());
    }

    private ListReply.Keys keysReply(boolean isStrong) {
        return new ListReply.Keys(number(), status(), keyPage(isStrong), PurgeFence.of(fence()));
    }

    private KeyPage keyPage(boolean isStrong) {
        TreeSet<FullName> names = new TreeSet<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            names.add(name());
        }
        List<KeyPage.ListedKey> keys = names.stream()
                .map(name -> name.isRecord() || isStrong
                        ? new KeyPage.ListedKey(
                                name,
                                random.nextBoolean(),
                                number(),
                                random.nextBoolean() ? null : isStrong ? strongState() : state())
                        : new KeyPage.ListedKey(name, random.nextBoolean()))
                .toList();
        KeyPage page = new KeyPage(keys, random.nextBoolean() ? null : name());
        // A plain key has a state only in a page with digests, and no real digest is 0.
        return page.hasDigestsOfPlainKeys()
                ? page
                : new KeyPage(
                        keys.stream()
                                .map(key -> key.name().isRecord() ? key : key.nameOnly())
                                .toList(),
                        page.last());
    }

    private long fence() {
        return random.nextBoolean() ? 0 : number();
    }

    private Message.Leaf leaf() {
        TreeSet<Key> keys = new TreeSet<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            keys.add(key());
        }
        List<KeyDigest> entries =
                keys.stream().map(key -> new KeyDigest(key, number())).toList();
        return new Message.Leaf(entries, random.nextBoolean());
    }

    ClientContext context() {
        return new ClientContext(causalContext(), number(), nodeOrNone());
    }

    Key key() {
        return random.nextInt(16) == 0 ? recordKey() : new Key("bucket-" + random.nextInt(10), bytes(20));
    }

    private Key recordKey() {
        return Key.of("bucket-" + random.nextInt(10), new FullName(bytes(9), bytes(9).next()), 1 + random.nextInt(999));
    }

    VersionSet state() {
        CausalContext context = causalContext();
        TreeSet<Dot> dots = new TreeSet<>();
        for (int i = 0; i < context.size(); i++) {
            for (int j = random.nextInt(3); j > 0; j--) {
                dots.add(new Dot(context.actor(i), 1 + Math.floorMod(random.nextLong(), context.counter(i))));
            }
        }
        List<Version> siblings = new ArrayList<>();
        dots.forEach(dot -> siblings.add(new Version(dot, number(), content(), random.nextBoolean())));
        return new VersionSet(context, siblings, replaced(context));
    }

    private ReplacedWrites replaced(CausalContext context) {
        ReplacedWrites replaced = ReplacedWrites.NONE;
        for (int i = context.size() == 0 ? 0 : random.nextInt(4); i > 0; i--) {
            Dot dot = new Dot(context.actor(0), 1 + Math.floorMod(random.nextLong(), context.counter(0)));
            ReplacedWrite entry = new ReplacedWrite(number(), number(), dot, random.nextInt(3) - 1);
            replaced = replaced.with(entry);
            if (random.nextInt(8) == 0) {
                replaced = replaced.withResent(
                        new ResentWrites(List.of(new ResentWrites.Entry(entry, random.nextBoolean()))));
            }
        }
        return replaced;
    }

    private CausalContext causalContext() {
        CausalContext context = CausalContext.EMPTY;
        for (int i = random.nextInt(5); i > 0; i--) {
            context = context.withUpTo(new Dot(random.nextLong(), 1 + Math.floorMod(number(), Long.MAX_VALUE)));
        }
        for (int i = random.nextBoolean() ? 0 : random.nextInt(3); i > 0; i--) {
            long first = 1 + Math.floorMod(number(), Long.MAX_VALUE / 2);
            context = context.withRanges(
                    List.of(new DotRange(random.nextLong(), first, first + (random.nextBoolean() ? 0 : count()))));
        }
        return context;
    }

    private KeyCommand command() {
        int ttl = random.nextBoolean() ? TimeToLive.BUCKET_DEFAULT : 1 + random.nextInt(TimeToLive.MAX_SECONDS);
        RequestOptions options = new RequestOptions(
                count(),
                count(),
                Quorum.values()[random.nextInt(Quorum.values().length)],
                random.nextInt(60_000),
                ttl,
                nodeOrNone(),
                random.nextInt(4) == 0 ? new AttemptTimes(count(), count(), count()) : null,
                RequestOptions.Duplicate.values()[Math.max(0, random.nextInt(-8, 3))]);
        if (random.nextInt(16) == 0) {
            return new GetCommand(key(), options);
        }
        Action action = action();
        return new PutCommand(
                key(), causalContext(), number(), action, options, random.nextBoolean() ? 0 : number(), mode(action));
    }

    private Action action() {
        Dot dot = new Dot(number(), 1 + random.nextInt(1_000));
        return switch (random.nextInt(20)) {
            case 0 -> patch("{\"increment\":{\"/n\":1}}");
            case 1 -> patch("{\"append\":{\"/l\":[7]}}");
            case 2 -> patch("""
                    {"if":{"/due":{"atMost":"2027-03-01T13:00:00Z","asTimes":["atMost"]}},"increment":{"/n":1}}""");
            case 3 -> new Action.ItemChange(bytes(20), bytes(8));
            case 4 -> new Action.Restore(state(), PurgeFence.of(fence()), random.nextBoolean());
            case 5 -> new Action.Lock(bytes(16), dot, random.nextBoolean());
            case 6 -> new Action.Release(dot, random.nextBoolean() ? null : content());
            case 7 -> new Action.Trim(random.nextBoolean() ? null : dot, random.nextBoolean() ? 0 : count());
            default -> new Action.Put(content());
        };
    }

    private Action patch(String json) {
        return Change.patch(Bytes.utf8(json)).asPatch(bytes(8));
    }

    private WriteMode mode(Action action) {
        if (!(action instanceof Action.Put || action instanceof Action.Patch)) {
            return new Preconditions(action instanceof Action.Lock && random.nextBoolean(), tags(), tags());
        }
        return switch (random.nextInt(6)) {
            case 0 -> new Preconditions(random.nextBoolean(), tags(), tags());
            case 1, 2 ->
                new WriteMode.AfterRead(
                        state(),
                        PurgeFence.of(fence()),
                        random.nextInt(3) == 0,
                        random.nextInt(4) == 0,
                        random.nextInt(4) == 0 ? causalContext() : null);
            default -> WriteMode.DIRECT;
        };
    }

    private Preconditions.@Nullable Tags tags() {
        return switch (random.nextInt(4)) {
            case 0 -> Preconditions.Tags.ANY;
            case 1 -> new Preconditions.Tags(false, List.of(new Dot(number(), 7)));
            default -> null;
        };
    }

    private PutOutcome outcome() {
        return switch (random.nextInt(3)) {
            case 0 ->
                new PutOutcome.Written(
                        new Dot(random.nextLong(), 1 + count()),
                        number(),
                        causalContext(),
                        node(),
                        count(),
                        count(),
                        count(),
                        expiresMillis(),
                        random.nextInt(4) == 0 ? content() : null);
            case 1 ->
                random.nextInt(4) == 0
                        ? List.of(PutOutcome.UNSENT_CHANGES_FULL, PutOutcome.HISTORY_BEHIND, PutOutcome.BATCH_FULL)
                                .get(random.nextInt(3))
                        : new PutOutcome.Failed(
                                Failure.values()[random.nextInt(Failure.LATE_ATTEMPT.ordinal() + 1)], text());
            default -> new PutOutcome.Indeterminate(count(), count(), text());
        };
    }

    private Content content() {
        SortedMap<String, String> metadata = new TreeMap<>();
        for (int i = random.nextInt(3); i > 0; i--) {
            metadata.put(text(), text());
        }
        boolean tombstone = random.nextInt(4) == 0;
        return new Content(
                tombstone,
                tombstone ? Bytes.EMPTY : bytes(300),
                text(),
                metadata,
                bytes(30),
                tombstone ? 0 : expiresMillis());
    }

    private long expiresMillis() {
        return random.nextInt(3) > 0 ? 0 : number() & Long.MAX_VALUE;
    }

    private Proposal.Id proposal() {
        return new Proposal.Id(random.nextInt(1_000), node(), number());
    }

    private @Nullable Key keyOrNone() {
        return random.nextBoolean() ? key() : null;
    }

    private Gossip gossip() {
        List<Rumour> rumours = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            rumours.add(
                    random.nextBoolean()
                            ? new Rumour.Alive(descriptor())
                            : new Rumour.Accused(node(), incarnation(), random.nextBoolean(), node()));
        }
        return new Gossip(number(), number(), number(), number(), rumours);
    }

    private long incarnation() {
        return Math.floorMod(random.nextLong(), MemberDescriptor.MAX_INCARNATION + 1);
    }

    private MemberDescriptor descriptor() {
        MemberDescriptor.ServingState[] servingStates = MemberDescriptor.ServingState.values();
        int gained = random.nextInt(100);
        boolean inProgress = random.nextBoolean();
        TransitionProgress progress = new TransitionProgress(
                random.nextInt(1_000),
                inProgress ? proposal() : null,
                inProgress ? Phase.values()[random.nextInt(Phase.values().length)] : null,
                gained,
                random.nextInt(gained + 1),
                number(),
                number());
        return new MemberDescriptor(
                node(),
                number(),
                incarnation(),
                servingStates[random.nextInt(servingStates.length)],
                text(),
                text(),
                text(),
                count(),
                random.nextBoolean(),
                count(),
                text(),
                number(),
                progress);
    }

    private RingSnapshot ringSnapshot() {
        List<RingMember> members =
                List.of(new RingMember(new NodeId("a"), "z", 100), new RingMember(new NodeId("b"), "", 7));
        Ring ring = Claim.first(1 + random.nextInt(8), 1 + random.nextInt(3), members);
        if (random.nextInt(4) == 0) {
            RingMember evicted = new RingMember(new NodeId("c"), "z", 100);
            ring = ring.withEviction(new Eviction(evicted, BitSet.valueOf(new byte[] {1}), random.nextBoolean()));
        }
        StagedChange zone = new StagedChange(new NodeId("b"), 1, 1, StagedChange.Kind.ZONE, 0, null, "y", 0);
        return new RingSnapshot(ring, null, random.nextInt(4) == 0 ? List.of(zone) : List.of());
    }

    private Message.CataloguePage buckets() {
        List<BucketProperties> buckets = new ArrayList<>();
        for (int i = random.nextInt(4); i > 0; i--) {
            ConflictPolicy policy = ConflictPolicy.values()[random.nextInt(ConflictPolicy.values().length)];
            buckets.add(BucketProperties.builder(text())
                    .policy(policy)
                    .quorums(count(), count())
                    .ttlSeconds(random.nextBoolean() ? 0 : count())
                    .resolvesToLatest(random.nextInt(4) == 0)
                    .hasRecords(random.nextInt(8) == 0)
                    .indexes(
                            random.nextInt(8) == 0
                                    ? Indexes.of(List.of(
                                            new Index(text(), List.of(text(), text()), number(), random.nextBoolean())))
                                    : Indexes.NONE)
                    .table(random.nextInt(8) == 0 ? new TableDefinition(text(), random.nextBoolean()) : null)
                    .isLocal(random.nextInt(8) == 0)
                    .stream(
                            random.nextInt(8) == 0
                                    ? new ChangeStream(random.nextBoolean(), random.nextInt(65), number())
                                    : null)
                    .endedStreams(
                            random.nextInt(8) == 0
                                    ? List.of(new EndedStream(new ChangeStream(true, 4, number()), number(), text()))
                                    : List.of())
                    .time(number())
                    .times(
                            random.nextInt(8) == 0
                                    ? BucketProperty.FIXED.stream()
                                            .map(property -> number())
                                            .toList()
                                    : List.of())
                    .tagged(random.nextInt(16) == 0 ? List.of(new TaggedValue(200, number(), text())) : List.of())
                    .build());
        }
        return new Message.CataloguePage(buckets, random.nextInt(8) == 0 ? List.of(random.nextLong(), 0L) : List.of());
    }

    private AccessKeyTable accessKeys() {
        AccessKeyTable table = AccessKeyTable.OPEN;
        for (int i = random.nextInt(4); i > 0; i--) {
            byte[] hash = new byte[32];
            random.nextBytes(hash);
            List<String> buckets =
                    List.of("carts", "team-*", Grant.ALL, "carts/a%FF*").subList(0, 1 + random.nextInt(4));
            // The permission to administer is for whole buckets.
            Permission right = Permission.values()[random.nextInt(buckets.size() < 4 ? 4 : 2)];
            Grant grant = new Grant(
                    "key" + i,
                    new TreeSet<>(List.of(right, Permission.READ)),
                    buckets,
                    number(),
                    count(),
                    count(),
                    random.nextInt(4) == 0 ? "shop" : "",
                    false);
            AccessKey key = new AccessKey(new Dot(number(), 1 + random.nextInt(3)), grant, number(), Bytes.of(hash));
            table = table.with(key).rotate(key, new Dot(number(), 7), Bytes.of(hash), number(), 0);
        }
        return random.nextBoolean() ? table : table.without(key -> random.nextBoolean());
    }

    private ReplicaStatus status() {
        int known = isOfPreviousRelease ? ReplicaStatus.DAMAGED.ordinal() + 1 : ReplicaStatus.values().length;
        return ReplicaStatus.values()[random.nextInt(known)];
    }

    private NodeId node() {
        return new NodeId("node-" + random.nextInt(100));
    }

    private @Nullable NodeId nodeOrNone() {
        return random.nextBoolean() ? node() : null;
    }

    private int count() {
        return random.nextBoolean() ? random.nextInt(10) : random.nextInt(Integer.MAX_VALUE);
    }

    /** Returns a number of any size, 0 and the extremes included. */
    private long number() {
        return switch (random.nextInt(8)) {
            case 0 -> 0;
            case 1 -> Long.MIN_VALUE;
            case 2 -> Long.MAX_VALUE;
            default -> random.nextLong() >> random.nextInt(64);
        };
    }

    private Bytes bytes(int most) {
        byte[] bytes = new byte[random.nextInt(most + 1)];
        random.nextBytes(bytes);
        return Bytes.of(bytes);
    }

    private String text() {
        String letters = "abcé€\uFFFD😀 /";
        StringBuilder text = new StringBuilder();
        for (int i = random.nextInt(12); i > 0; i--) {
            text.appendCodePoint(letters.codePointAt(letters.offsetByCodePoints(0, random.nextInt(9))));
        }
        return text.toString();
    }
}
