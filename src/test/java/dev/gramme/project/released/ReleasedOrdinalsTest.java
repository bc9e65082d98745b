package dev.gramme.project.released;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Files and messages identify these constants by their positions, so a new constant must go at the end of its enum. */
class ReleasedOrdinalsTest {
    @ParameterizedTest
    @CsvSource({
        "model.access.Permission, READ WRITE ADMIN METRICS",
        "model.bucket.BucketDrop$Phase, ANNOUNCED SWEEPING FENCING EMPTY DONE",
        "model.bucket.TimeOrder, TEXT REBUILDING REBUILT INSTANTS",
        "model.document.ExpiryRule, KEEP LIMIT EXTEND SET FORCE",
        "model.document.FieldCondition$Test, EQUALS NOT_EQUALS EXISTS LESS_THAN AT_MOST GREATER_THAN AT_LEAST "
                + "CONTAINS LACKS",
        "model.document.crdt.Part$Kind, OBJECT SET LIST VALUE ARRAY ORDER ITEM MEMBER APPENDED",
        "model.expression.Condition$Operator, EQUAL NOT_EQUAL LESS AT_MOST GREATER AT_LEAST BETWEEN IN EXISTS "
                + "NOT_EXISTS HAS_TYPE BEGINS_WITH CONTAINS",
        "model.expression.Update$Kind, SET REMOVE ADD DELETE",
        "model.item.ItemWrite$Returned, NONE ALL_OLD UPDATED_OLD ALL_NEW UPDATED_NEW",
        "model.request.Failure, UNAVAILABLE TIMEOUT OVERLOADED IMPOSSIBLE_QUORUM STORAGE_FULL STORAGE_BROKEN "
                + "TOO_MANY_SIBLINGS IDEMPOTENCY_KEY_REUSED CHANGE_REFUSED CONDITION_FAILED LOCKED DATA_LOST "
                + "LATE_ATTEMPT UNSENT_CHANGES_FULL HISTORY_BEHIND BATCH_FULL READ_AGAIN BUCKET_DROPPED",
        "model.request.Quorum, SLOPPY STRICT LOCAL",
        "model.ring.ClusterVersion, V0_9 HELD RISING V1_0",
        "model.ring.Phase, PREPARED RECEIVED LOCKED READY",
        "model.table.Value$Type, S N B BOOL NULL L M SS NS BS",
        "model.version.ConflictPolicy, SIBLINGS LAST_WRITE_WINS MERGE STRONG",
        "model.version.Visibility, VISIBLE HIDDEN UNCERTAIN",
        "protocol.backup.restore.StateKind$Holds, NO_VALUE VALUE STRONG_VALUE INTERNAL",
        "protocol.codec.Lane, MEMBERS SMALL MEDIUM LARGE TRANSFERS",
        "protocol.deletion.BackgroundDelete$State, RUNNING DONE CANCELLED",
        "protocol.message.cluster.MemberDescriptor$ServingState, SERVING IDLE LEAVING_FOR_RESTART",
        "protocol.message.Message$EvictionAnswer$Consent, GIVEN OTHER_RING NO_SETTING TOO_EARLY INCOMPLETE NOT_EMPTY",
        "protocol.message.cluster.PodStatus$Stage, RUNNING LEAVING WAITING STOPPING",
        "protocol.message.cluster.IdentityReport$Fact, PREDATES_IDS MEMBER LONE_FOUNDER BACKED LISTS_RECEIVER KNEW_RECEIVER",
        "protocol.message.PurgeReply$Knowledge, CARRIED_OUT PROMISED MISSED NONE",
        "protocol.message.ReplicaStatus, OK OVERLOADED STORAGE_FULL STORAGE_BROKEN NOT_OWNER INCOMPLETE OUTDATED "
                + "NOT_COLLECTING DAMAGED LACKS_BASE STILL_SCANNING BUILDING_TREE MAY_HAVE_KEYS BUCKET_IS_STRONG "
                + "ONLY_COPIED",
        "protocol.message.cluster.StagedChange$Kind, NONE JOIN LEAVE REPLACE REMOVE WEIGHT ZONE REPLICAS EVICT",
        "protocol.strong.RecentRequests$Result, DONE CONDITION_FAILED CHANGE_REFUSED",
        "protocol.transaction.TransactionStatus$State, OPEN DECIDED ENDED",
        "storage.sstable.SstableEntry$Kind, REMOVAL PLAIN SPLIT",
        "storage.sstable.Section, STATES RECORDS NAMES PURGE_TIMES ITEM_TIMES BUCKETS LEAVES"
    })
    void released_constants_keep_their_positions(String type, String constants) throws ClassNotFoundException {
        assertThat(Class.forName("dev.gramme." + type).getEnumConstants())
                .extracting(constant -> ((Enum<?>) constant).name())
                .startsWith(constants.split(" "));
    }
}
