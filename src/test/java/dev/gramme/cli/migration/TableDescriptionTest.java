package dev.gramme.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.cli.LocationFlags;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.location.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class TableDescriptionTest {
    @Test
    void only_the_attributes_of_the_remaining_keys_are_defined(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(directory.resolve("table.json"), """
                {"Table": {
                  "AttributeDefinitions": [{"AttributeName": "id"}, {"AttributeName": "cut"}, {"AttributeName": "city"}],
                  "KeySchema": [{"AttributeName": "id"}],
                  "GlobalSecondaryIndexes": [{"KeySchema": [{"AttributeName": "city"}]}]}}
                """);
        ObjectNode request =
                TableDescription.toRequest(Input.of(new Address(file.toString()), new LocationFlags()), "orders");
        assertThat(request.path("AttributeDefinitions").findValuesAsText("AttributeName"))
                .containsExactly("id", "city");
    }
}
