package dev.gramme.cli.migration;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.gramme.cli.LocationFlags;
import dev.gramme.model.table.StoredItems;
import dev.gramme.model.version.Bytes;
import dev.gramme.tools.input.Input;
import dev.gramme.tools.location.Address;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableDescriptionTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '`', textBlock = """
        {"ProvisionedThroughput":{"ReadCapacityUnits":25}}   |      | 12   | has 25 read capacity units, so the import uses 12
        {"ProvisionedThroughput":{"ReadCapacityUnits":25}}   | 1000 | 1000 | has 25 read capacity units, so --read-capacity 1000 can
        {"ProvisionedThroughput":{"ReadCapacityUnits":25}}   | 20   | 20   |
        {"ProvisionedThroughput":{"ReadCapacityUnits":9000}} |      | 1000 |
        {"OnDemandThroughput":{"MaxReadRequestUnits":100}}   |      | 50   | has 100 read capacity units
        {"OnDemandThroughput":{"MaxReadRequestUnits":-1}}    |      | 1000 |
        """)
    void the_import_stays_within_the_capacity_of_its_source_or_warns(
            String table, Integer given, long used, String warning) {
        List<String> warnings = new ArrayList<>();
        long capacity = TableDescription.readCapacity(StoredItems.parse(Bytes.utf8(table)));

        assertThat(FollowFlags.unitsPerSecond(given, capacity, warnings::add)).isEqualTo(used);
        assertThat(warnings).hasSize(warning == null ? 0 : 1).allMatch(text -> text.contains(warning));
    }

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
