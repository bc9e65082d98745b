package dev.gramme.protocol.controlplane.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.model.encoding.ByteWriter;
import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.codec.DiskMarkCodec;
import dev.gramme.protocol.codec.Formats;
import dev.gramme.protocol.message.DiskMark;
import org.junit.jupiter.api.Test;

class SavedMarksTest {
    private static final NodeId MEMBER = new NodeId("n2");
    private static final DiskMark MARK = new DiskMark(1, 7, 3);

    @Test
    void the_format_of_a_member_survives_a_restart() {
        SavedMarks marks = SavedMarks.NONE.with(MEMBER, MARK, 17).withNextMark(5);
        assertThat(SavedMarks.decode(marks.encode()).formatOf(MEMBER)).isEqualTo(17);
    }

    @Test
    void the_file_of_version_0_6_shows_that_its_members_know_marks() {
        ByteWriter file = new ByteWriter(64).u8(1).count(0).count(1).text(MEMBER.name());
        DiskMarkCodec.writeMark(file, MARK);

        SavedMarks marks = SavedMarks.decode(file.toBytes().array());

        assertThat(marks.of(MEMBER)).isEqualTo(MARK);
        assertThat(marks.formatOf(MEMBER)).isEqualTo(Formats.DISK_MARKS);
    }
}
