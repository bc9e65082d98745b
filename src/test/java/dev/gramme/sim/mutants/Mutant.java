package dev.gramme.sim.mutants;

import dev.gramme.model.request.Quorum;
import dev.gramme.model.ring.Sites;
import dev.gramme.model.ring.Topology;
import dev.gramme.model.version.ConflictPolicy;
import dev.gramme.protocol.core.background.BackgroundWork;
import dev.gramme.protocol.message.ReplicaStatus;
import dev.gramme.protocol.replica.UnorderedWrites;
import dev.gramme.sim.backups.RestoresFinish;
import dev.gramme.sim.changes.MissedBucketsKeepPromises;
import dev.gramme.sim.changes.OnlyUnorderedWritesAreSaved;
import dev.gramme.sim.changes.StreamsShowEveryChange;
import dev.gramme.sim.checks.AcknowledgementsAreDurable;
import dev.gramme.sim.checks.AutomaticChangesDoNoHarm;
import dev.gramme.sim.checks.BackgroundWorkIsAdmitted;
import dev.gramme.sim.checks.CachedStatesAreCurrent;
import dev.gramme.sim.checks.CatalogueKeepsChanges;
import dev.gramme.sim.checks.ClusterConverges;
import dev.gramme.sim.checks.ClustersStayApart;
import dev.gramme.sim.checks.CompleteBackupsHaveEverything;
import dev.gramme.sim.checks.ConditionsExcludeEachOther;
import dev.gramme.sim.checks.IdempotencyKeysNameOneWrite;
import dev.gramme.sim.checks.IndexesEqualTheirValues;
import dev.gramme.sim.checks.ItemUpdatesCountOnce;
import dev.gramme.sim.checks.LocalWritesStayReadable;
import dev.gramme.sim.checks.LossesHaveWitnesses;
import dev.gramme.sim.checks.MajoritiesAreServed;
import dev.gramme.sim.checks.NoLockIsLeft;
import dev.gramme.sim.checks.OnlyOwnersDenyKeys;
import dev.gramme.sim.checks.ReachableQuorumsSucceed;
import dev.gramme.sim.checks.RepeatsChangeNothing;
import dev.gramme.sim.checks.RingChangesFollowRules;
import dev.gramme.sim.checks.RollbacksAreNoticed;
import dev.gramme.sim.checks.SitesWaitForNoOther;
import dev.gramme.sim.checks.SloppyReadsSeeOwners;
import dev.gramme.sim.checks.TimeFollowsMajority;
import dev.gramme.sim.checks.TransactionsAreSerializable;
import dev.gramme.sim.checks.UpkeepRunsByItself;
import dev.gramme.sim.checks.VersionRisesSafely;
import dev.gramme.sim.checks.VotesAreDurable;
import dev.gramme.sim.checks.WritesStayReadable;
import dev.gramme.sim.checks.history.AcknowledgedWritesSurvive;
import dev.gramme.sim.checks.history.BatchesAreStoredWhole;
import dev.gramme.sim.checks.history.BulkDeletesLeaveNothing;
import dev.gramme.sim.checks.history.BulkDeletesSpareLaterWrites;
import dev.gramme.sim.checks.history.CancelledDeletesStayCancelled;
import dev.gramme.sim.checks.history.CountersAreExact;
import dev.gramme.sim.checks.history.DeletedValuesStayDeleted;
import dev.gramme.sim.checks.history.DocumentsConverge;
import dev.gramme.sim.checks.history.DocumentsEqualTheirModel;
import dev.gramme.sim.checks.history.DocumentsExpireWhole;
import dev.gramme.sim.checks.history.DotsAreUnique;
import dev.gramme.sim.checks.history.FailedWritesNeverAppear;
import dev.gramme.sim.checks.history.HedgesKeepLaterWrites;
import dev.gramme.sim.checks.history.LaterWritesWin;
import dev.gramme.sim.checks.history.ListingsAreComplete;
import dev.gramme.sim.checks.history.ListsKeepAppends;
import dev.gramme.sim.checks.history.RetriesKeepLaterWrites;
import dev.gramme.sim.checks.history.SiblingsAreConcurrent;
import dev.gramme.sim.checks.history.StrictListingsHideDeletes;
import dev.gramme.sim.checks.history.StrictListingsSeeWrites;
import dev.gramme.sim.checks.history.StrictReadsSeeWrites;
import dev.gramme.sim.checks.history.StrongKeysAreLinearizable;
import dev.gramme.sim.checks.history.ValidWritesAreAccepted;
import dev.gramme.sim.checks.history.ValuesAreAsWritten;
import dev.gramme.sim.checks.history.ValuesExpireOnTime;
import dev.gramme.sim.checks.history.WritersSeeTheirWrites;
import dev.gramme.sim.cluster.Tampering;
import dev.gramme.sim.faults.pods.PodsFollowTheirSize;
import dev.gramme.sim.history.Bucket;
import dev.gramme.sim.queries.PagesShowEachItemOnce;
import dev.gramme.sim.scenario.Scenario;
import dev.gramme.sim.tables.DropsLeaveNothing;
import dev.gramme.sim.tables.LocalIndexesAreConsistent;
import dev.gramme.sim.tables.NamesReachLiveTables;
import dev.gramme.sim.tables.OnlyDueItemsVanish;
import java.util.function.Supplier;

/** The mutants. Each is a node that breaks one rule. In its scenario the named checker must notice. */
enum Mutant {
    ACKNOWLEDGES_BEFORE_FSYNC(
            "all nodes crash at once", AcknowledgedWritesSurvive.class, DiskMutants.AcknowledgesBeforeFsync::new),
    KEEPS_OUTBOX_IN_MEMORY(
            "indexes despite isolated nodes", IndexesEqualTheirValues.class, IndexMutants.KeepsOutboxInMemory::new),
    IGNORES_CONTRADICTIONS(
            "indexes despite isolated nodes", IndexesEqualTheirValues.class, IndexMutants.IgnoresContradictions::new),
    REMOVES_NO_ENTRIES("indexes", IndexesEqualTheirValues.class, IndexMutants.RemovesNoEntries::new),
    SORTS_AT_ONE_OWNER(
            "indexes despite isolated nodes", LocalIndexesAreConsistent.class, IndexMutants.SortsAtOneOwner::new),
    BUILDS_NOTHING("indexes", IndexesEqualTheirValues.class, IndexMutants.BuildsNothing::new),
    NEVER_CHECKS_ENTRIES(
            "indexes despite a lost disk", IndexesEqualTheirValues.class, IndexMutants.NeverChecksEntries::new),
    NOTIFIES_ONLY_AS_COORDINATOR(
            "changed keys during network partitions",
            StreamsShowEveryChange.class,
            ChangeMutants.NotifiesOnlyAsCoordinator::new),
    DROPS_EQUAL_NOTICES(
            "changed keys during crashes", StreamsShowEveryChange.class, ChangeMutants.DropsEqualNotices::new),
    DROPS_NOTICES_AFTER_NEW_CHANGES(
            "changed keys during crashes",
            StreamsShowEveryChange.class,
            ChangeMutants.DropsNoticesAfterNewChanges::new),
    DROPS_NOTICES_WHEN_SENT(
            "changed keys during crashes", StreamsShowEveryChange.class, ChangeMutants.DropsNoticesWhenSent::new),
    READS_CHANGES_FROM_ONE_OWNER(
            "changed keys during network partitions",
            StreamsShowEveryChange.class,
            ChangeMutants.ReadsChangesFromOneOwner::new),
    OVERWRITES_HEADS(
            "a history with rival publishers", StreamsShowEveryChange.class, ChangeMutants.OverwritesHeads::new),
    STAMPS_NO_PAGES("a history that loses its head", StreamsShowEveryChange.class, ChangeMutants.StampsNoPages::new),
    OVERLOOKS_LOST_PAGES(
            "a history that loses its head", StreamsShowEveryChange.class, ChangeMutants.OverlooksLostPages::new),
    CLOSES_SHARDS_AT_ONCE("a history that ends", StreamsShowEveryChange.class, ChangeMutants.ClosesShardsAtOnce::new),
    COPIES_NO_PAGES("a history during crashes", StreamsShowEveryChange.class, ChangeMutants.CopiesNoPages::new),
    READS_BEFORE_TRIMMING(
            "a history during crashes", StreamsShowEveryChange.class, ChangeMutants.ReadsBeforeTrimming::new),
    TRIMS_BEFORE_PUBLISHING(
            "a history with rival publishers", StreamsShowEveryChange.class, ChangeMutants.TrimsBeforePublishing::new),
    TRIMS_ALL_CHANGES("a history during crashes", StreamsShowEveryChange.class, ChangeMutants.TrimsAllChanges::new),
    PURGES_UNSENT_CHANGES(
            "a history during crashes", StreamsShowEveryChange.class, ChangeMutants.PurgesUnsentChanges::new),
    SETS_ALL_PROPERTIES(
            "the catalogue during network partitions",
            CatalogueKeepsChanges.class,
            CatalogueMutants.SetsAllProperties::new),
    ACKNOWLEDGES_UNSAVED_PROPERTIES(
            "the catalogue on full disks",
            CatalogueKeepsChanges.class,
            CatalogueMutants.AcknowledgesUnsavedProperties::new),
    CHANGES_TABLES_ALONE(
            "the catalogue during network partitions",
            CatalogueKeepsChanges.class,
            CatalogueMutants.ChangesTablesAlone::new),
    OVERWRITES_TABLES(
            "the catalogue during network partitions",
            CatalogueKeepsChanges.class,
            CatalogueMutants.OverwritesTables::new),
    SENDS_WHOLE_CATALOGUE(
            "the catalogue during network partitions",
            CatalogueKeepsChanges.class,
            CatalogueMutants.SendsWholeCatalogue::new),
    LOSES_HINTS_AT_RESTART(
            "a flapping node crashes", AcknowledgedWritesSurvive.class, DiskMutants.LosesHintsAtRestart::new),
    KEEPS_ACTORS_AFTER_CRASH(
            "disks stall, then nodes crash + CRASH_ALL + DROP + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            AcknowledgedWritesSurvive.class,
            DiskMutants.KeepsActorsAfterCrash::new),
    REUSES_DOTS_AFTER_CRASH("crashes", DotsAreUnique.class, DiskMutants.ReusesDotsAfterCrash::new),
    MINTS_HINTS_AS_OWNER("a flapping fallback", AcknowledgedWritesSurvive.class, ReplicaMutants.MintsHintsAsOwner::new),
    KEEPS_HINT_ACTOR("a flapping fallback", AcknowledgedWritesSurvive.class, ReplicaMutants.KeepsHintActor::new),
    SENDS_NEWEST_SIBLING_ONLY("no faults", AcknowledgedWritesSurvive.class, ReplicaMutants.SendsNewestSiblingOnly::new),
    OVERWRITES_INSTEAD_OF_MERGING(
            "crashes", AcknowledgedWritesSurvive.class, ReplicaMutants.OverwritesInsteadOfMerging::new),
    ACCEPTS_CONTEXTS_OF_OTHER_KEYS(
            "no faults", AcknowledgedWritesSurvive.class, RequestMutants.AcceptsContextsOfOtherKeys::new),
    IGNORES_CONTEXTS("no faults", SiblingsAreConcurrent.class, RequestMutants.IgnoresContexts::new),
    IGNORES_IDEMPOTENCY_KEYS(
            "duplicates and retries", SiblingsAreConcurrent.class, RequestMutants.IgnoresIdempotencyKeys::new),
    DATES_FORWARDED_PUTS_ANEW("stalled connections", LaterWritesWin.class, RequestMutants.DatesForwardedPutsAnew::new),
    RETURNS_EMPTY_CONTEXTS("no faults", WritersSeeTheirWrites.class, RequestMutants.ReturnsEmptyContexts::new),
    PURGES_TOMBSTONES_AT_ONCE(
            "network splits and crashes", DeletedValuesStayDeleted.class, ReplicaMutants.PurgesTombstonesAtOnce::new),
    ANSWERS_BEFORE_PROMISING(
            "tombstone purges despite isolated nodes",
            DeletedValuesStayDeleted.class,
            PurgeMutants.AnswersBeforePromising::new),
    PROMISES_DESPITE_HINTS(
            "tombstone purges despite isolated nodes",
            DeletedValuesStayDeleted.class,
            PurgeMutants.PromisesDespiteHints::new),
    PURGES_NOTHING(
            "no faults + IDLE_DAY + FEW_CLIENTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 3 seconds",
            UpkeepRunsByItself.class,
            PurgeMutants.PurgesNothing::new),
    ACCEPTS_OLD_FENCES("tombstone purges", DeletedValuesStayDeleted.class, PurgeMutants.AcceptsOldFences::new),
    TRUSTS_STALE_PARTITIONS(
            "tombstone purges despite restored disk images",
            DeletedValuesStayDeleted.class,
            PurgeMutants.TrustsStalePartitions::new),
    RESTORES_OUTDATED_BACKUPS(
            "a backup restored after tombstone purges",
            DeletedValuesStayDeleted.class,
            RestoreMutants.RestoresOutdatedBackups::new),
    DATES_BACKUPS_TOO_LATE(
            "a backup restored after tombstone purges",
            DeletedValuesStayDeleted.class,
            RestoreMutants.DatesBackupsTooLate::new),
    RETURNS_EXPIRED_VALUES("values expire", ValuesExpireOnTime.class, ExpiryMutants.ReturnsExpiredValues::new),
    FORGETS_EXPIRY("values expire", ValuesExpireOnTime.class, ExpiryMutants.ForgetsExpiry::new),
    EXPIRES_VALUES_EARLY("values expire", ValuesExpireOnTime.class, ExpiryMutants.ExpiresValuesEarly::new),
    FORGETS_REPLACED_WRITES(
            "crashes on a flaky network + LOSE_VERSIONS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            DeletedValuesStayDeleted.class,
            ReplicaMutants.ForgetsReplacedWrites::new),
    COUNTS_ITSELF_AS_OWNER(
            "owners are absent in turn", SloppyReadsSeeOwners.class, ReadMutants.CountsItselfAsOwner::new),
    CONFIRMS_EVERY_READ("owners are cut off", OnlyOwnersDenyKeys.class, ReadMutants.ConfirmsEveryRead::new),
    READS_ONE_REPLICA(
            "network splits and isolated nodes", StrictReadsSeeWrites.class, RequestMutants.ReadsOneReplica::new),
    USES_NO_FALLBACKS("crashes", ReachableQuorumsSucceed.class, RequestMutants.UsesNoFallbacks::new),
    REFUSES_GETS_AFTER_PAUSE(
            "paused processes", ReachableQuorumsSucceed.class, RecoveryMutants.RefusesGetsAfterPause::new),
    REFUSES_GETS_AT_SLOW_DISK(
            "crashes + SLOW_DISK", ReachableQuorumsSucceed.class, RecoveryMutants.RefusesGetsAtSlowDisk::new),
    REFUSES_PUTS_AT_SLOW_DISK(
            "no faults + SLOW_DISK + STEADY_CLIENT",
            ReachableQuorumsSucceed.class,
            RecoveryMutants.RefusesPutsAtSlowDisk::new),
    IGNORES_LATE_REPLIES(
            "no faults + DELAY + STEADY_CLIENT",
            ReachableQuorumsSucceed.class,
            RequestMutants.IgnoresSlowReplicas::new),
    JOINER_NEEDS_ALL_MEMBERS(
            "nodes join and leave while nodes crash",
            ReachableQuorumsSucceed.class,
            RequestMutants.JoinerNeedsAllMembers::new),
    REPEATS_NO_GET(
            "two replicas despite isolated nodes + 2 nodes + DROP + STEADY_CLIENT + FEW_PARTITIONS + RARE_TICKS"
                    + " + NO_BACKUPS",
            ReachableQuorumsSucceed.class,
            RequestMutants.RepeatsNoGet::new),
    SPARES_FALLBACKS(
            "two replicas despite isolated nodes + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            ReachableQuorumsSucceed.class,
            RecoveryMutants.SparesFallbacks::new),
    REFUSES_DOCUMENTS_WHILE_OWNER_IS_SILENT(
            "documents + ISOLATE_ONE + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            ReachableQuorumsSucceed.class,
            RecoveryMutants.RefusesDocumentsWhileOwnerIsSilent::new),
    REFUSES_PUTS_AFTER_SHORT_PAUSE(
            "no faults + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 5 seconds",
            ReachableQuorumsSucceed.class,
            RecoveryMutants.RefusesPutsAfterShortPause::new),
    READMITS_SLOWLY(
            "no faults + CLEAN_RESTART + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            ReachableQuorumsSucceed.class,
            RecoveryMutants.ReadmitsSlowly::new),
    AWAITS_VERDICT_ON_SUSPECTS(
            "crashes + CLEAN_RESTART", ReachableQuorumsSucceed.class, MemberMutants.AwaitsVerdictOnSuspects::new),
    REPLACES_NO_SILENT_REPLICA("crashes", ReachableQuorumsSucceed.class, MemberMutants.ReplacesNoSilentReplica::new),
    REPORTS_INDETERMINATE_AS_FAILED(
            "network splits and isolated nodes",
            FailedWritesNeverAppear.class,
            RequestMutants.ReportsIndeterminateAsFailed::new),
    ANSWERS_BEFORE_WRITING("no faults", AcknowledgementsAreDurable.class, RequestMutants.AnswersBeforeWriting::new),
    NEVER_DELIVERS_HINTS("crashes", ClusterConverges.class, ReplicaMutants.NeverDeliversHints::new),
    DROPS_SOME_ANSWERS("no faults", ClusterConverges.class, RequestMutants.DropsSomeAnswers::new),
    NEVER_EXCHANGES("a wiped disk", ClusterConverges.class, AntiEntropyMutants.NeverExchanges::new),
    COUNTS_INCOMPLETE_OWNERS(
            "disks wiped one after another", WritesStayReadable.class, AntiEntropyMutants.CountsIncompleteOwners::new),
    COMPLETE_AFTER_ONE_EXCHANGE(
            "disks wiped one after another",
            WritesStayReadable.class,
            AntiEntropyMutants.CompleteAfterOneExchange::new),
    NEVER_MARKS_ALL_INCOMPLETE(
            "disks wiped after one node became five",
            WritesStayReadable.class,
            AntiEntropyMutants.NeverMarksAllIncomplete::new),
    NEVER_COMPLETE_AGAIN(
            "disks wiped one after another", ClusterConverges.class, AntiEntropyMutants.NeverCompleteAgain::new),
    SKIPS_TREE_LEAVES("a rolled-back disk", ClusterConverges.class, AntiEntropyMutants.SkipsTreeLeaves::new),
    OMITS_COUNTERS_FROM_DIGESTS(
            "a rolled-back disk", ClusterConverges.class, AntiEntropyMutants.OmitsCountersFromDigests::new),
    OMITS_CONTENTS_FROM_DIGESTS(
            "bits flip in memory", ClusterConverges.class, AntiEntropyMutants.OmitsContentsFromDigests::new),
    READS_NEW_OWNERS_AT_COMMIT("nodes join", WritesStayReadable.class, RingChangeMutants.ReadsNewOwnersAtCommit::new),
    IGNORES_WRITES_AS_NEW_OWNER(
            "a second commit overtakes the first",
            WritesStayReadable.class,
            RingChangeMutants.IgnoresWritesAsNewOwner::new),
    DROPS_PARTITIONS_AT_COMMIT(
            "nodes join", StrictReadsSeeWrites.class, RingChangeMutants.DropsPartitionsAtCommit::new),
    REPORTS_CAUGHT_UP_EARLY(
            "a second commit overtakes the first",
            RingChangesFollowRules.class,
            RingChangeMutants.ReportsCaughtUpEarly::new),
    REPORTS_RECEIVED_BEFORE_FSYNC(
            "nodes join", RingChangesFollowRules.class, RingChangeMutants.ReportsReceivedBeforeFsync::new),
    SKIPS_LAST_TRANSFER_PAGE("nodes join", RingChangesFollowRules.class, RingChangeMutants.SkipsLastTransferPage::new),
    DROPS_HINTS_FOR_FORMER_OWNERS(
            "commits on both halves of a split network",
            RingChangesFollowRules.class,
            RingChangeMutants.DropsHintsForFormerOwners::new),
    FORGETS_HINT_OWNERS(
            "commits on both halves of four nodes", WritesStayReadable.class, RingChangeMutants.ForgetsHintOwners::new),
    KEEPS_FORMER_PARTITIONS("nodes leave", ClusterConverges.class, RingChangeMutants.KeepsFormerPartitions::new),
    KEEPS_ACTOR_AFTER_DROP("weights change", RingChangesFollowRules.class, RingChangeMutants.KeepsActorAfterDrop::new),
    PLANS_WITH_AVERAGE_SIZES(
            "tombstone purges despite evictions",
            AutomaticChangesDoNoHarm.class,
            RingChangeMutants.PlansWithAverageSizes::new),
    PURGES_WITHOUT_EVICTED_MEMBER(
            "tombstone purges despite evictions",
            AcknowledgedWritesSurvive.class,
            RingChangeMutants.ForgetsEvictedMember::new),
    READS_ALL_OWNERS_BUT_THE_EVICTED(
            "tombstone purges despite evictions",
            StrictReadsSeeWrites.class,
            RingChangeMutants.ForgetsEvictedMember::new),
    TRUSTS_RING_ON_DISK("removed members return", StrictReadsSeeWrites.class, MemberMutants.TrustsRingOnDisk::new),
    IGNORES_CLUSTER_IDS("foreign volumes", ClustersStayApart.class, IdentityMutants.IgnoresClusterIds::new),
    IGNORES_HOLDS("an upgrade without other faults", VersionRisesSafely.class, IdentityMutants.IgnoresHolds::new),
    RISES_IN_ONE_STEP("an upgrade without other faults", VersionRisesSafely.class, IdentityMutants.RisesInOneStep::new),
    SERVES_UNADMITTED_NODES("foreign volumes", ClustersStayApart.class, IdentityMutants.ServesUnadmittedNodes::new),
    GIVES_UP_ON_SUSPECTS(
            "three nodes pause in turn", ReachableQuorumsSucceed.class, MemberMutants.GivesUpOnSuspects::new),
    NEVER_ADMITS_TRANSFERS(
            "nodes join", ClusterConverges.class, () -> new BackgroundMutants.NeverAdmits(BackgroundWork.RANGES_GIVEN)),
    NEVER_ADMITS_EXCHANGES(
            "a wiped disk", ClusterConverges.class, () -> new BackgroundMutants.NeverAdmits(BackgroundWork.EXCHANGES)),
    SETS_FILES_ASIDE_ALONE("bad sectors", LossesHaveWitnesses.class, DiskMutants.SetsFilesAsideAlone::new),
    VOUCHES_WHILE_UNREADABLE(
            "bad sectors",
            LossesHaveWitnesses.class,
            () -> new DiskMutants.Testifies(ReplicaStatus.STORAGE_BROKEN, ReplicaStatus.OK)),
    VOUCHES_WHILE_INCOMPLETE(
            "bad sectors",
            LossesHaveWitnesses.class,
            () -> new DiskMutants.Testifies(ReplicaStatus.INCOMPLETE, ReplicaStatus.OK)),
    NEVER_VOUCHES(
            "bad sectors",
            ClusterConverges.class,
            () -> new DiskMutants.Testifies(ReplicaStatus.OK, ReplicaStatus.INCOMPLETE)),
    USES_VERSIONS_FROM_BEFORE_PURGES(
            "truncated files", DeletedValuesStayDeleted.class, DiskMutants.UsesVersionsFromBeforePurges::new),
    IGNORES_CHECKSUMS("bits flip in files", ValuesAreAsWritten.class, DiskMutants.IgnoresChecksums::new),
    BACKS_UP_A_MINORITY(
            "a snapshot restored twice + SLOW_READS + LATE_TIMERS + SMALL_PAGES + ITEMS",
            CompleteBackupsHaveEverything.class,
            BackupMutants.CountsMinority::new),
    BACKS_UP_INCOMPLETE_COPIES(
            "a snapshot restored twice + SLOW_READS + LATE_TIMERS + SMALL_PAGES + ITEMS",
            CompleteBackupsHaveEverything.class,
            BackupMutants.CountsIncompleteCopies::new),
    BACKS_UP_TOO_FEW_LEAVES("no faults", CompleteBackupsHaveEverything.class, BackupMutants.SkipsChangedLeaf::new),
    FORGETS_LOSS_OF_ALL_OWNERS(
            "all owners of a partition are removed",
            RingChangesFollowRules.class,
            AntiEntropyMutants.InheritsNoLoss::new),
    BACKS_UP_ONE_PAGE_OF_HINTS(
            "a member misses new buckets", CompleteBackupsHaveEverything.class, BackupMutants.ReadsOneHintPage::new),
    BACKS_UP_FOREIGN_VOLUMES(
            "foreign volumes", CompleteBackupsHaveEverything.class, BackupMutants.IgnoresClusterIds::new),
    BACKS_UP_ONE_CATALOGUE(
            "a member misses new buckets", CompleteBackupsHaveEverything.class, BackupMutants.TakesOneCatalogue::new),
    TAKES_LATER_WRITES_FOR_LOSSES(
            "a restored backup + FEW_CLIENTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            RestoresFinish.class,
            RestoreMutants.TakesLaterWritesForLosses::new),
    RESTORES_AS_NEW_WRITES(
            "a restored backup + FEW_CLIENTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            DeletedValuesStayDeleted.class,
            RestoreMutants.RestoresAsNewWrites::new),
    LISTS_ONE_REPLICA(
            "listings despite isolated nodes", StrictListingsSeeWrites.class, ListingMutants.ListsOneReplica::new),
    LISTS_TOMBSTONES(
            "listings despite isolated nodes", StrictListingsHideDeletes.class, ListingMutants.ListsTombstones::new),
    TRUSTS_THE_FIRST_OWNER(
            "records despite isolated nodes", StrictReadsSeeWrites.class, RecordMutants.TrustsTheFirstOwner::new),
    PAGES_ONLY_FORWARDS(
            "records despite isolated nodes", StrictListingsSeeWrites.class, RecordMutants.PagesOnlyForwards::new),
    SENDS_RECORDS_ONE_BY_ONE(
            "records despite crashes", BatchesAreStoredWhole.class, RecordMutants.SendsRecordsOneByOne::new),
    WRITES_REPEATED_BATCHES_TWICE(
            "listings despite isolated nodes", SiblingsAreConcurrent.class, RequestMutants.IgnoresIdempotencyKeys::new),
    CUTS_QUERIES_SHORT(
            "queries during crashes and network partitions",
            PagesShowEachItemOnce.class,
            ListingMutants.CutsListingsShort::new),
    CUTS_LISTINGS_SHORT(
            "listings despite isolated nodes", ListingsAreComplete.class, ListingMutants.CutsListingsShort::new),
    DELETES_LATER_WRITES(
            "background deletes while nodes crash",
            BulkDeletesSpareLaterWrites.class,
            BulkDeleteMutants.CountsLaterDots::new),
    MISSES_KEYS_TO_DELETE(
            "background deletes while nodes crash",
            BulkDeletesLeaveNothing.class,
            ListingMutants.CutsListingsShort::new),
    IGNORES_RENEWALS(
            "requests without contexts despite crashes", ValuesExpireOnTime.class, ExpiryMutants.IgnoresRenewals::new),
    REPLACES_RENEWED_VALUES(
            "requests without contexts despite crashes",
            AcknowledgedWritesSurvive.class,
            ExpiryMutants.ReplacesRenewedValues::new),
    RECOGNISES_ONLY_OWN_WRITES(
            "a few busy keys", RetriesKeepLaterWrites.class, RepeatMutants.RecognisesOnlyOwnWrites::new),
    IGNORES_DATES_OF_HEDGES("crashes", HedgesKeepLaterWrites.class, RepeatMutants.IgnoresDatesOfHedges::new),
    SHARES_CONDITION_LOCKS(
            "crashes + CONDITIONS + FEW_CLIENTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            ConditionsExcludeEachOther.class,
            ConditionMutants.SharesLocks::new),
    FORGETS_DELETES_OF_MISSING_KEYS(
            "requests without contexts despite crashes",
            RepeatsChangeNothing.class,
            RepeatMutants.ForgetsDeletesOfMissingKeys::new),
    FORGETS_REPEATED_REQUESTS(
            "requests without contexts despite crashes",
            RepeatsChangeNothing.class,
            RequestMutants.IgnoresIdempotencyKeys::new),
    NAMES_ALL_RECORDS_ALIKE(
            "background deletes while nodes crash",
            IdempotencyKeysNameOneWrite.class,
            BulkDeleteMutants.NamesAllRecordsAlike::new),
    FORGETS_CANCELLATIONS(
            "background deletes while nodes crash",
            CancelledDeletesStayCancelled.class,
            BulkDeleteMutants.ForgetsCancellations::new),
    COUNTS_REPEATED_INCREMENTS("documents", CountersAreExact.class, RequestMutants.IgnoresIdempotencyKeys::new),
    IGNORES_WHAT_PUTS_HAVE_SEEN(
            "documents", DocumentsEqualTheirModel.class, DocumentMutants.IgnoresWhatPutsHaveSeen::new),
    REPLACES_UNSEEN_CHANGES("documents", DocumentsEqualTheirModel.class, DocumentMutants.ReplacesUnseenChanges::new),
    DROPS_UNKNOWN_CONTEXTS(
            "documents despite isolated nodes",
            DocumentsEqualTheirModel.class,
            DocumentMutants.DropsUnknownContexts::new),
    REFUSES_STALE_CONTEXTS("documents", ValidWritesAreAccepted.class, DocumentMutants.RefusesStaleContexts::new),
    REFUSES_UNEXPIRED_DOCUMENTS(
            "the link between two sites is cut + CRASH_ALL + DOCUMENTS",
            SitesWaitForNoOther.class,
            DocumentMutants.RefusesUnexpiredDocuments::new),
    ONLY_RENEWS_DOCUMENTS("documents", DocumentsEqualTheirModel.class, DocumentMutants.OnlyRenews::new),
    ACKNOWLEDGES_DELTAS_WITHOUT_BASE(
            "documents despite isolated nodes",
            AcknowledgementsAreDurable.class,
            DocumentMutants.AcknowledgesDeltasWithoutBase::new),
    FORGETS_EARLIER_SAVES("documents", DocumentsEqualTheirModel.class, DocumentMutants.ForgetsEarlierSaves::new),
    TAKES_ONE_SIBLING(
            "documents despite isolated nodes", DocumentsEqualTheirModel.class, DocumentMutants.TakesOneSibling::new),
    FORGETS_WHAT_DELETES_HAVE_SEEN(
            "documents despite isolated nodes",
            DocumentsEqualTheirModel.class,
            DocumentMutants.ForgetsWhatDeletesHaveSeen::new),
    VOTES_BEFORE_FSYNC(
            "strong keys at durability interval", VotesAreDurable.class, DiskMutants.AcknowledgesBeforeFsync::new),
    FORGETS_BALLOTS(
            "strong keys despite isolated nodes", StrongKeysAreLinearizable.class, StrongMutants.ForgetsBallots::new),
    WAITS_FOR_SILENT_PROPOSER(
            "strong keys despite isolated nodes", MajoritiesAreServed.class, StrongMutants.WaitsForSilentProposer::new),
    FORGETS_STRONG_REQUESTS(
            "strong keys despite crashes", StrongKeysAreLinearizable.class, StrongMutants.ForgetsRequests::new),
    TAKES_LATE_WRITES_FOR_FRESH(
            "items that arrive later than their keys remember",
            StrongKeysAreLinearizable.class,
            StrongMutants.TakesLateWritesForFresh::new),
    DECIDES_ITEMS_AT_ANY_NODE(
            "items during crashes", StrongKeysAreLinearizable.class, StrongMutants.DecidesItemsAtAnyNode::new),
    DELETES_RENEWED_ITEMS("items expire", OnlyDueItemsVanish.class, () -> new UpkeepMutants.DeletesPlainly(true)),
    TEARS_RENEWED_ITEMS("items expire", OnlyDueItemsVanish.class, () -> new UpkeepMutants.DeletesPlainly(false)),
    EXPIRES_BY_OLD_DEFINITIONS("items expire", OnlyDueItemsVanish.class, UpkeepMutants.TrustsItsCatalogue::new),
    EXPIRES_ITEMS_EARLY("items expire", OnlyDueItemsVanish.class, UpkeepMutants.ExpiresEarly::new),
    MISSES_EXPIRED_ITEMS("items expire", OnlyDueItemsVanish.class, UpkeepMutants.SkipsPartitions::new),
    LEAVES_DELETED_TABLES("items expire", OnlyDueItemsVanish.class, UpkeepMutants.LeavesDeletedTables::new),
    READS_ONE_OWNER(
            "strong keys despite isolated nodes", StrongKeysAreLinearizable.class, StrongMutants.ReadsOneOwner::new),
    IGNORES_ACCEPTED_STATES(
            "strong keys despite crashes", StrongKeysAreLinearizable.class, StrongMutants.IgnoresAcceptedStates::new),
    LETS_INCOMPLETE_OWNERS_VOTE(
            "strong keys despite wiped disks",
            StrongKeysAreLinearizable.class,
            AntiEntropyMutants.CountsIncompleteOwners::new),
    COMMITS_WITHOUT_CONDITION(
            "transactions", TransactionsAreSerializable.class, TransactionMutants.CommitsWithoutCondition::new),
    READS_WITHOUT_DECIDING(
            "transactions", TransactionsAreSerializable.class, TransactionMutants.ReadsWithoutDeciding::new),
    ADOPTS_LOCKS("transactions", TransactionsAreSerializable.class, TransactionMutants.AdoptsLocks::new),
    DROPS_LOCKS_AFTER_LOST_ABORT(
            "transactions", TransactionsAreSerializable.class, TransactionMutants.DropsLocksAfterLostAbort::new),
    EXPIRES_DECIDED_RECORDS(
            "transactions", TransactionsAreSerializable.class, TransactionMutants.ExpiresDecidedRecords::new),
    ANSWERS_BEFORE_RELEASES(
            "transactions", TransactionsAreSerializable.class, TransactionMutants.AnswersBeforeReleases::new),
    RELEASES_ANY_LOCK("transactions", TransactionsAreSerializable.class, TransactionMutants.ReleasesAnyLock::new),
    WRITES_PAST_LOCKS("transactions", TransactionsAreSerializable.class, TransactionMutants.WritesPastLocks::new),
    PURGES_LOCKED_KEYS("transactions", TransactionsAreSerializable.class, TransactionMutants.PurgesLockedKeys::new),
    EXPIRES_LOCKED_VALUES(
            "transactions",
            TransactionsAreSerializable.class,
            () -> new TransactionMutants.ExpiresLockedValues(always -> true)),
    NEVER_SWEEPS("transactions during crashes", NoLockIsLeft.class, TransactionMutants.NeverSweeps::new),
    KEEPS_NOTES_IN_MEMORY(
            "transactions while all nodes crash", NoLockIsLeft.class, IndexMutants.KeepsOutboxInMemory::new),
    REPEATS_APPENDS(
            "lists during crashes, with wrong clocks", ListsKeepAppends.class, DocumentMutants.RepeatsAppends::new),
    DELETES_INSTEAD_OF_EXPIRING(
            "documents expire during network partitions",
            DocumentsExpireWhole.class,
            DocumentMutants.DeletesInsteadOfExpiring::new),
    ORDERS_ELEMENTS_BY_NODE("documents", DocumentsConverge.class, DocumentMutants.OrdersElementsByNode::new),
    COUNTS_FAR_OWNERS("sites crash", LocalWritesStayReadable.class, () -> new SiteMutants.CountsOthers(Quorum.STRICT)),
    COUNTS_FALLBACKS_AS_LOCAL(
            "sites crash", LocalWritesStayReadable.class, () -> new SiteMutants.CountsOthers(Quorum.SLOPPY)),
    FORWARDS_TO_OTHER_SITES("sites crash", LocalWritesStayReadable.class, SiteMutants.ForwardsToOtherSites::new),
    READS_ONE_OWNER_OF_SITE("nodes join lagging sites", StrictReadsSeeWrites.class, SiteMutants.ReadsOneOwner::new),
    PAIRS_OWNERS_ACROSS_SITES(
            "nodes join lagging sites", LocalWritesStayReadable.class, SiteMutants.PairsOwnersAcrossSites::new),
    ASKS_ONLY_OLD_OWNERS_OF_SITE(
            "nodes join lagging sites", LocalWritesStayReadable.class, RingChangeMutants.IgnoresWritesAsNewOwner::new),
    REMOVES_SITE_WITHOUT_MERGING(
            "a lost site is removed", StrongKeysAreLinearizable.class, SiteMutants.ShrinksWithoutMerging::new),
    SHRINKS_WITHOUT_MERGING(
            "five owners become three", StrongKeysAreLinearizable.class, SiteMutants.ShrinksWithoutMerging::new),
    LOWERS_N_WITHOUT_MERGING(
            "N changes on a flaky network - SLOW_DISK + 30 seconds + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            WritesStayReadable.class,
            SiteMutants.ShrinksWithoutMerging::new),
    CHANGES_ZONES_WITHOUT_MERGING(
            "members change their sites", LocalWritesStayReadable.class, SiteMutants.ShrinksWithoutMerging::new),
    USES_THE_OLD_W(
            "N changes on a flaky network",
            WritesStayReadable.class,
            () -> new PlacementMutants.UsesOneW(Topology::settled)),
    USES_THE_NEW_W(
            "N changes on a flaky network",
            WritesStayReadable.class,
            () -> new PlacementMutants.UsesOneW(Topology::latest)),
    COPIES_NO_PROMISES(
            "N changes under strong keys", RingChangesFollowRules.class, PlacementMutants.CopiesNoPromises::new),
    COUNTS_BEFORE_ROLLBACK_CHECK(
            "a snapshot restored twice + BACKGROUND_DELETES + DOCUMENTS + STRONG_KEYS",
            RollbacksAreNoticed.class,
            RollbackMutants.CountsBeforeCheck::new),
    SKIPS_REBUILD_AFTER_ROLLBACK(
            "a snapshot restored twice", RollbacksAreNoticed.class, RollbackMutants.SkipsRebuild::new),
    FORGETS_EPOCHS_OF_OTHERS(
            "a snapshot with a late witness", RollbacksAreNoticed.class, RollbackMutants.ForgetsEpochsOfOthers::new),
    FORGETS_OWN_EPOCHS(
            "a snapshot with a late witness", RollbacksAreNoticed.class, RollbackMutants.ForgetsOwnEpochs::new),
    TESTIFIES_ONCE("a snapshot restored twice", RollbacksAreNoticed.class, RollbackMutants.TestifiesOnce::new),
    MAKES_EPOCHS_ONLY_AT_STARTS(
            "a snapshot restored twice", RollbacksAreNoticed.class, RollbackMutants.MakesEpochsOnlyAtStarts::new),
    IGNORES_LATE_WITNESSES(
            "a snapshot with a late witness", RollbacksAreNoticed.class, RollbackMutants.IgnoresLateWitnesses::new),
    RESUMES_ACTOR_AT_ONCE("an image restored twice", DotsAreUnique.class, RollbackMutants.ResumesActorAtOnce::new),
    TRUSTS_RESTARTED_WITNESSES(
            "all disks restored from snapshots", DotsAreUnique.class, RollbackMutants.TrustsRestartedWitnesses::new),
    REBUILDS_NOTHING_AFTER_ROLLBACK(
            "a snapshot with a late witness + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + STRICT_BUCKETS",
            WritesStayReadable.class,
            LossMutants.RebuildsNothingAfterRollback::new),
    FORGETS_STRONG_KEYS_AFTER_ROLLBACK(
            "all disks restored from snapshots + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            StrongKeysAreLinearizable.class,
            () -> new LossMutants.ForgetsKeysAfterLoss(Bucket.STRONG::equals, 6)),
    FORGETS_RECOVERED_KEYS(
            "all disks restored from snapshots + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            StrongKeysAreLinearizable.class,
            () -> new LossMutants.ForgetsRecoveredKeys(Bucket.STRONG)),
    FORGETS_RECOVERED_ACCOUNTS(
            "all disks restored from snapshots + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + TRANSACTIONS",
            TransactionsAreSerializable.class,
            () -> new LossMutants.ForgetsRecoveredKeys(Bucket.STRONG)),
    FORGETS_RECOVERED_ITEMS(
            "indexes + RESTORE_ALL_SNAPSHOTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 18 seconds",
            LocalIndexesAreConsistent.class,
            () -> new LossMutants.ForgetsRecoveredKeys(Bucket.indexed(ConflictPolicy.STRONG))),
    FORGETS_PAGES_OF_OTHER_SHARDS(
            "a snapshot with a late witness + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + FEW_CLIENTS + STREAMS + 4 nodes",
            StreamsShowEveryChange.class,
            LossMutants.ForgetsPagesOfOtherShards::new),
    FORGETS_WHAT_SNAPSHOTS_HAVE(
            "all disks restored from snapshots + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            AcknowledgedWritesSurvive.class,
            () -> new LossMutants.ForgetsKeysAfterLoss(Bucket.SIBLINGS::equals, 0)),
    DELETES_ITEMS_AFTER_LOSS(
            "items during crashes + WIPE_ONCE + FEW_CLIENTS + NO_BACKUPS",
            ItemUpdatesCountOnce.class,
            LossMutants.DeletesItemsAfterLoss::new),
    RESTORES_NO_ENTRIES_AFTER_ROLLBACK(
            "indexes + LATE_WITNESS + FEW_PARTITIONS + NO_BACKUPS",
            IndexesEqualTheirValues.class,
            LossMutants.RestoresNoEntries::new),
    FORGETS_WRITES_OF_ONE_COPY(
            "a flapping fallback - FLAPPING + WIPE_ONCE + 8 seconds + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            AcknowledgedWritesSurvive.class,
            LossMutants.ForgetsWritesOfOneCopy::new),
    READS_ITEMS_FROM_ONE_OWNER(
            "tables are created again + DROP + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            NamesReachLiveTables.class,
            MaskedMutants.ReadsItemsFromOneOwner::new),
    SKIPS_ENTRIES_OF_WRITABLE_TABLES(
            "queries during crashes and network partitions + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            PagesShowEachItemOnce.class,
            MaskedMutants.SkipsEntriesOfWritableTables::new),
    NEGATES_BALANCES_AFTER_ROLLBACK(
            "transactions + RESTORE_ALL_SNAPSHOTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 14 seconds",
            TransactionsAreSerializable.class,
            MaskedMutants.NegatesBalances::new),
    EXPIRES_LOCKED_VALUES_AFTER_ROLLBACK(
            "transactions + RESTORE_ALL_SNAPSHOTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 18 seconds",
            TransactionsAreSerializable.class,
            () -> new TransactionMutants.ExpiresLockedValues(MaskedMutants::hasLostVotes)),
    LOCKS_NOTHING_AFTER_ROLLBACK(
            "transactions + RESTORE_ALL_SNAPSHOTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            TransactionsAreSerializable.class,
            MaskedMutants.LocksNothing::new),
    BACKS_UP_NO_RECOVERED_KEYS(
            "all disks restored from snapshots + FEW_PARTITIONS + RARE_TICKS",
            CompleteBackupsHaveEverything.class,
            MaskedMutants.OmitsRecoveredKeys::new),
    STOPS_ALL_SHARDS_AFTER_ROLLBACK(
            "a snapshot with a late witness + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + FEW_CLIENTS + STREAMS + 4 nodes",
            StreamsShowEveryChange.class,
            MaskedMutants.StopsAllShards::new),
    FORGETS_UNTOUCHED_ENTRIES(
            "indexes + RESTORE_ALL_SNAPSHOTS + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 12 seconds",
            IndexesEqualTheirValues.class,
            MaskedMutants.ForgetsUntouchedEntries::new),
    FORGETS_ITEMS_OF_OTHER_TABLES(
            "items expire + RESTORE_ALL_SNAPSHOTS + RECREATED_TABLES + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 14 seconds",
            OnlyDueItemsVanish.class,
            MaskedMutants.ForgetsItemsOfOtherTables::new),
    UNDOES_PROPERTIES_BEFORE_LOSS(
            "the catalogue during network partitions + WIPE_ONCE + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            CatalogueKeepsChanges.class,
            MaskedMutants.UndoesPropertiesBeforeLoss::new),
    CONFIRMS_WHILE_REBUILDING(
            "two replicas despite isolated nodes + WIPE_ONCE + LONG_ABSENCE + FEW_PARTITIONS + NO_BACKUPS",
            OnlyOwnersDenyKeys.class,
            LossMutants.ConfirmsWhileRebuilding::new),
    STORES_PART_OF_BATCHES(
            "read errors + RECORDS + FEW_CLIENTS + NO_BACKUPS",
            BatchesAreStoredWhole.class,
            LossMutants.StoresPartOfBatches::new),
    DENIES_LOST_KEYS(
            "all owners of a partition are removed + RARE_TICKS + FEW_CLIENTS + NO_BACKUPS",
            OnlyOwnersDenyKeys.class,
            LossMutants.DeniesLostKeys::new),
    FOLLOWS_OWN_CLOCK("one clock is far off", TimeFollowsMajority.class, ClockMutants.FollowsOwnClock::new),
    TRUSTS_UNCHECKED_CLOCK("one clock is far off", TimeFollowsMajority.class, ClockMutants.TrustsUncheckedClock::new),
    COMPARES_CLOCKS_ONCE("all clocks step at once", TimeFollowsMajority.class, ClockMutants.ComparesClocksOnce::new),
    KEEPS_NO_SECOND_COPY("one owner in each site", LocalWritesStayReadable.class, SiteMutants.KeepsNoSecondCopy::new),
    READY_WITHOUT_DATA(
            "three nodes are drained in turn", AcknowledgedWritesSurvive.class, MemberMutants.ReadyWithoutData::new),
    POD_IS_READY_WHILE_REBUILDING(
            "three pods are evicted", AcknowledgedWritesSurvive.class, MemberMutants.ReadyWithoutData::new),
    POD_STOPS_BEFORE_HANDOFF(
            "pods are scaled by a flaky API", PodsFollowTheirSize.class, PodMutants.StopsBeforeHandoff::new),
    SAVES_DELETED_VALUES(
            "an emptied bucket becomes strong + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS",
            OnlyUnorderedWritesAreSaved.class,
            CatalogueMutants.ForgetsPreConsensusHistories::new),
    DROPS_BUCKETS_WITHOUT_SWEEP(
            "a bucket is dropped + FEW_PARTITIONS + RARE_TICKS + FEW_CLIENTS + NO_BACKUPS",
            DropsLeaveNothing.class,
            CatalogueMutants.SweepsNothing::new),
    DROPS_UNORDERED_WRITES(
            "a member misses new buckets", MissedBucketsKeepPromises.class, CatalogueMutants.DropsUnorderedWrites::new),
    FORGETS_SAVED_WRITES_AFTER_LOSS(
            "a member misses new buckets + WIPE_ONCE + FEW_PARTITIONS + RARE_TICKS + NO_BACKUPS + 8 seconds",
            MissedBucketsKeepPromises.class,
            () -> new LossMutants.ForgetsKeysAfterLoss(UnorderedWrites.BUCKET::equals, 0)),
    POD_KEEPS_UNWANTED_JOINS("scaling is interrupted", PodsFollowTheirSize.class, PodMutants.KeepsUnwantedJoins::new),
    POD_SHRINKS_WITHOUT_SIZE(
            "pods are scaled by a flaky API", PodsFollowTheirSize.class, PodMutants.ShrinksWithoutSize::new),
    POD_STOPS_WHEN_A_LOOP_STALLS(
            "pods stall while they stop", PodsFollowTheirSize.class, () -> new PodMutants.WaitsForStuckLoops(0)),
    POD_WAITS_FOR_STUCK_LOOPS_FOREVER(
            "pods stall while they stop",
            PodsFollowTheirSize.class,
            () -> new PodMutants.WaitsForStuckLoops(Integer.MAX_VALUE)),
    POD_RESTARTS_OUT_OF_TURN("pods are deleted together", PodsFollowTheirSize.class, PodMutants.RestartsOutOfTurn::new),
    TAKES_SITES_FOR_ONE("two sites", SitesWaitForNoOther.class, () -> new SiteMutants.SeesSites(sites -> Sites.ONE)),
    NEEDS_OTHER_SITES_TO_START(
            "nodes restart while the link is cut",
            SitesWaitForNoOther.class,
            () -> new SiteMutants.SeesSites(sites -> sites.confirmed(false))),
    INSTALLS_COPIES_ON_TOP(
            "one replica while nodes join and leave + SLOW_READS",
            WritesStayReadable.class,
            FileTransferMutants.InstallsOnTop::new),
    SKIPS_COMPARISON_AFTER_COPY(
            "one replica while nodes join and leave + SLOW_READS",
            WritesStayReadable.class,
            FileTransferMutants.SkipsComparison::new),
    CACHES_OVERTAKEN_READS(
            "strong keys while nodes join and leave + SLOW_READS",
            CachedStatesAreCurrent.class,
            DiskMutants.CachesOvertakenReads::new),
    DELIVERS_HINTS_WITHOUT_ADMISSION(
            "crashes", BackgroundWorkIsAdmitted.class, () -> new BackgroundMutants.AlwaysAdmits(BackgroundWork.HINTS));

    private final String scenario;
    private final Class<?> checker;
    private final Supplier<Tampering> tampering;

    Mutant(String scenario, Class<?> checker, Supplier<Tampering> tampering) {
        this.scenario = scenario;
        this.checker = checker;
        this.tampering = tampering;
    }

    Scenario scenario() {
        return Scenario.named(scenario);
    }

    /** The checker that must report a finding. */
    Class<?> checker() {
        return checker;
    }

    /** Returns a new instance for each run. */
    Tampering tampering() {
        return tampering.get();
    }
}
