package dev.gramme.protocol.codec;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.protocol.message.Message;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class MessageTypesTest {
    private final List<Class<?>> messageClasses = recordsOf(Message.class).toList();

    @Test
    void every_message_class_has_exactly_one_row() {
        assertThat(messageClasses).contains(Message.Ping.class);
        for (Class<?> messageClass : messageClasses) {
            assertThat(MessageTypes.all())
                    .filteredOn(type -> type.messageClass().isAssignableFrom(messageClass))
                    .as("the rows of %s in MessageTypes", messageClass.getName())
                    .hasSize(1);
        }
    }

    @Test
    void no_two_rows_have_the_same_number() {
        assertThat(MessageTypes.all().stream().map(MessageType::number)).doesNotHaveDuplicates();
    }

    @Test
    void the_tests_of_the_codec_cover_every_message_class() {
        RandomMessages messages = new RandomMessages(new SplittableRandom(1));
        Stream<Class<?>> generated =
                Stream.generate(messages::next).limit(5_000).map(Message::getClass);
        assertThat(generated.distinct()).as("the classes in RandomMessages").containsAll(messageClasses);
    }

    private static Stream<Class<?>> recordsOf(Class<?> type) {
        return type.isSealed()
                ? Stream.of(type.getPermittedSubclasses()).flatMap(MessageTypesTest::recordsOf)
                : Stream.of(type);
    }
}
