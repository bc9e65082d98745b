package dev.gramme.it.limits;

import static org.assertj.core.api.Assertions.assertThat;

import dev.gramme.http.dynamodb.ServedOperations;
import dev.gramme.it.harness.Program;
import dev.gramme.it.harness.TestNode;
import dev.gramme.testing.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.io.TempDir;

/**
 * Sends every data operation of both APIs at its limits, 50 at once, to a node with {@code --memory 512m}. {@code
 * -Dlimits.rows} chooses rows by a regular expression, such as {@code 'batch|Query: index'}.
 */
@Tag("native-in-ci")
class RequestsAtLimitsIT {
    private static final Pattern CHOSEN = Pattern.compile(System.getProperty("limits.rows", ""));

    private static TestNode node;
    private static int port;
    private static Fixture data;

    private boolean hasPassedLastRow;

    @BeforeAll
    static void create(@TempDir Path directory) {
        List<Integer> ports = FreePorts.next(2);
        port = ports.get(0);
        data = new Fixture(port);
        node = new TestNode(
                        "n1",
                        port,
                        directory,
                        List.of(
                                "--bridge",
                                "127.0.0.1:" + ports.get(1),
                                "--data",
                                directory.resolve("data").toString()))
                .with("--memory=512m", "--replicas=1", "--partitions=8", "--loops=2", "--event-loops=2", "--dynamodb")
                .upgradeTo(Program.withMemory(512 << 20));
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static Stream<Row> rows() {
        RestRows rest = new RestRows(data);
        return Stream.of(rest.all(), new DynamoDbRows(data).all(), rest.last()).flatMap(some -> some);
    }

    @Test
    void every_operation_has_a_row_or_is_known_to_touch_no_values() throws Exception {
        Set<String> served = new TreeSet<>(ServedOperations.names());
        Pattern.compile("operationId: (\\w+)")
                .matcher(Files.readString(Path.of("src/main/resources/META-INF/openapi.yaml")))
                .results()
                .forEach(id -> served.add(id.group(1)));
        Set<String> known = new TreeSet<>(rows().map(Row::operation).toList());
        known.addAll(RestRows.WITHOUT_VALUES);
        known.addAll(DynamoDbRows.WITHOUT_VALUES);

        assertThat(known).containsExactlyElementsOf(served);
    }

    @TestFactory
    Stream<DynamicTest> the_node_serves_or_refuses_each_request_and_goes_on() {
        return rows().filter(row -> CHOSEN.matcher(row.name()).find())
                .map(row -> DynamicTest.dynamicTest(row.name(), () -> {
                    // One row that ends the node must not fail all others.
                    if (!hasPassedLastRow && !node.runs()) {
                        node.start().awaitReady();
                    }
                    hasPassedLastRow = false;
                    try {
                        check(row);
                    } catch (Exception e) {
                        String log = node.log();
                        throw new AssertionError(row.name() + "\n" + log.substring(Math.max(0, log.length() - 600)), e);
                    }
                    hasPassedLastRow = true;
                }));
    }

    private static void check(Row row) throws Exception {
        List<Request> requests =
                IntStream.range(0, Row.CLIENTS).mapToObj(row.requests()).toList();
        long beganNanos = System.nanoTime();
        List<Answer> answers = sendAtOnce(requests);
        long served = answers.stream().filter(row::isSuccess).count();
        System.out.printf("%s: %d served in %d ms%n", row.name(), served, (System.nanoTime() - beganNanos) / 1_000_000);

        assertThat(answers.stream()
                        .filter(answer -> !row.isSuccess(answer) && !answer.isRefusal())
                        .findAny())
                .as(row.name())
                .isEmpty();
        assertThat(answers.stream().allMatch(Answer::lacksMemory))
                .as("all refused for lack of memory")
                .isFalse();
        if (served == 0) {
            // On a busy machine, those that were admitted may all have missed their deadlines.
            data.until(requests.getFirst(), row::isSuccess);
        }
        data.must(Request.get("/q/health/live"));
    }

    /** A bystander writes a small value meanwhile. */
    private static List<Answer> sendAtOnce(List<Request> requests) throws Exception {
        try (ExecutorService clients = Executors.newFixedThreadPool(requests.size())) {
            List<Future<Answer>> pending = requests.stream()
                    .map(request -> clients.submit(() -> request.sendTo(port)))
                    .toList();
            data.must(Request.of("POST", "/v1/kv/bystander").json("1"));
            List<Answer> answers = new ArrayList<>();
            for (Future<Answer> answer : pending) {
                answers.add(answer.get());
            }
            return answers;
        }
    }
}
