package dev.gramme.protocol.coordinator.list;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.request.Failure;
import dev.gramme.model.request.KeyPage;
import dev.gramme.model.request.KeyRange;
import dev.gramme.model.request.ListCommand;
import dev.gramme.model.request.ListOutcome;
import dev.gramme.model.request.RequestOptions;
import dev.gramme.model.ring.FullName;
import dev.gramme.model.ring.NodeId;
import dev.gramme.model.version.Bytes;
import dev.gramme.model.version.PurgeFence;
import dev.gramme.protocol.coordinator.FiveNodes;
import dev.gramme.protocol.dataplane.MiniCluster;
import dev.gramme.protocol.message.ListReply;
import dev.gramme.protocol.message.ReplicaStatus;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DoubtfulPagesTest {
    private static final NodeId FIRST = FiveNodes.OWNERS.getFirst();
    private static final NodeId SECOND = FiveNodes.OWNERS.get(1);
    private static final ListCommand.Keys KEYS =
            new ListCommand.Keys(0, KeyRange.all("b"), 9, false, RequestOptions.STRICT);

    private final SurveyedPartition survey = new SurveyedPartition(2, FiveNodes.OWNERS);

    @Test
    void a_survey_counts_neither_a_duplicate_nor_a_refusal() {
        survey.answered(survey.nextOwner(Set.of()), page(null));
        survey.answered(FIRST, page(null));
        survey.answered(survey.nextOwner(Set.of()), null);
        assertThat(survey.outcome(KEYS, false)).isNull();

        survey.answered(survey.nextOwner(Set.of()), page(null));
        assertThat(survey.outcome(KEYS, false)).isEqualTo(new ListOutcome.Keys(List.of(), null));
    }

    @Test
    void a_survey_does_not_take_an_empty_page_that_continues_for_an_empty_partition() {
        survey.answered(survey.nextOwner(Set.of()), page(null));
        survey.answered(survey.nextOwner(Set.of()), page(FullName.of(Bytes.utf8("k"))));

        assertThat(survey.outcome(KEYS, false)).isNull();
    }

    @ParameterizedTest
    @CsvSource({"7, 7, true", "7, 8, false", "0, 0, false"})
    void sorted_pages_agree_only_by_equal_and_known_digests(long first, long second, boolean isReliable) {
        List<ListReply> replies = Stream.of(first, second)
                .<ListReply>map(digest -> new ListReply.Sorted(1, ReplicaStatus.OK, List.of(), false, digest))
                .toList();

        assertThat(new SortedPage(new ListCommand.Sorted(KEYS, "price"), replies).isReliable(FiveNodes.without()))
                .isEqualTo(isReliable);
    }

    @Test
    void a_duplicated_page_does_not_complete_a_quorum() {
        MiniCluster nodes = new MiniCluster(5, 3);
        nodes.silentlyDown(FIRST);
        nodes.silentlyDown(SECOND);
        nodes.doubled = true;

        assertThat(nodes.list(
                        FiveNodes.OTHERS.getFirst(),
                        new ListCommand.Keys(0, KEYS.range(), 9, false, RequestOptions.STRICT.withTimeoutMillis(900))))
                .extracting("failure", "detail")
                .containsExactly(Failure.TIMEOUT, "1 of 2 owners answered before the deadline");
    }

    private static ListReply.Keys page(@Nullable FullName last) {
        return new ListReply.Keys(1, ReplicaStatus.OK, new KeyPage(List.of(), last), PurgeFence.NONE);
    }
}
