package dev.gramme.it.development;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.client.Range;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Writes and reads the awkward keys and values of clients/cases.json, as cases.ts and cases.py do. */
final class SharedCases {
    static final Path FILE = Path.of("clients/cases.json").toAbsolutePath();

    private static final List<String> KINDS = List.of("siblings", "last-write-wins", "merge", "strong");

    /** Each value is stored under its key, and also as a record beneath the name of its format. */
    private record Format<T>(String name, Class<T> type, Map<String, T> values) {
        void write(Gramme gramme, String bucket) {
            gramme.bucket(bucket, type).putAll(values);
            gramme.bucket(bucket, type).records(name).putAll(values);
        }

        void assertStored(Gramme gramme, String bucketName) {
            Bucket<T> bucket = gramme.bucket(bucketName, type);
            values.forEach((key, value) -> assertThat(bucket.get(key))
                    .as("%s/%s", bucketName, key)
                    .get()
                    .isEqualTo(value));
            Map<String, T> listed = bucket.records(name)
                    .list(Range.all())
                    .collect(Collectors.toMap(Bucket.Entry::sort, Bucket.Entry::value));
            assertThat(listed).as(bucketName).containsExactlyInAnyOrderEntriesOf(values);
        }
    }

    private final ObjectMapper mapper = new ObjectMapper();
    private final JsonNode cases;
    private final Gramme gramme;

    SharedCases(Gramme gramme) throws IOException {
        this.gramme = gramme;
        this.cases = mapper.readTree(FILE.toFile());
    }

    void writeInJava() {
        for (String kind : KINDS) {
            for (String writer : List.of("java-", "typescript-", "python-")) {
                gramme.configure(writer + kind, Map.of("conflictPolicy", kind, "records", true));
            }
            formatsOf(kind).forEach(format -> format.write(gramme, "java-" + kind));
        }
    }

    void assertWrittenIn(String language) {
        for (String kind : KINDS) {
            formatsOf(kind).forEach(format -> format.assertStored(gramme, language + "-" + kind));
        }
    }

    private List<Format<?>> formatsOf(String kind) {
        Format<?> json = format("json", Object.class, value -> mapper.convertValue(value, Object.class));
        Format<?> bytes = format("bytes", byte[].class, hex -> HexFormat.of().parseHex(hex.asText()));
        return kind.equals("merge")
                ? List.of(json)
                : List.of(json, format("text", String.class, JsonNode::asText), bytes);
    }

    private <T> Format<T> format(String name, Class<T> type, Function<JsonNode, T> conversion) {
        Map<String, T> values = new LinkedHashMap<>();
        cases.required(name).forEachEntry((key, value) -> values.put(key, conversion.apply(value)));
        return new Format<>(name, type, values);
    }
}
