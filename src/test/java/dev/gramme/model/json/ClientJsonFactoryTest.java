package dev.gramme.model.json;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonFactoryBuilder;
import com.fasterxml.jackson.core.JsonParser;
import java.io.IOException;
import java.nio.charset.Charset;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ClientJsonFactoryTest {
    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16BE"})
    void a_field_name_does_not_outlive_its_parser(String charset) throws IOException {
        byte[] json = "{\"name\":1}".getBytes(Charset.forName(charset));
        JsonFactory ordinary = new JsonFactory();
        JsonFactory forClients = new ClientJsonFactory(new JsonFactoryBuilder());

        assertThat(firstName(ordinary, json)).isSameAs(firstName(ordinary, json));
        assertThat(firstName(forClients, json)).isEqualTo("name").isNotSameAs(firstName(forClients, json));
    }

    private static String firstName(JsonFactory factory, byte[] json) throws IOException {
        try (JsonParser parser = factory.createParser(json)) {
            parser.nextToken();
            return parser.nextFieldName();
        }
    }
}
