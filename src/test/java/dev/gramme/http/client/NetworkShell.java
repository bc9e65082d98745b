package dev.gramme.http.client;

import dev.gramme.client.Gramme;
import dev.gramme.client.GrammeException;
import dev.gramme.client.OutcomeUnknownException;
import dev.gramme.testing.network.NetworkCases;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Scanner;
import java.util.UUID;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** The Java client for {@link NetworkCases}. Only as a program with its own hosts file can it resolve names. */
final class NetworkShell implements NetworkCases.Client {
    private final Gramme gramme;

    NetworkShell(String url, int timeoutMillis, @Nullable Path ca) {
        Gramme.Builder builder = Gramme.builder(url)
                .discovery(false)
                .timeout(Duration.ofMillis(timeoutMillis))
                .headers(() -> Map.of("X-Own-Request", UUID.randomUUID().toString()));
        gramme = (ca == null ? builder : builder.ca(ca)).connect();
    }

    public static void main(String[] arguments) throws IOException {
        try (NetworkShell shell = new NetworkShell(
                arguments[0], Integer.parseInt(arguments[1]), arguments.length > 2 ? Path.of(arguments[2]) : null)) {
            for (Scanner input = new Scanner(System.in, StandardCharsets.UTF_8); input.hasNextLine(); ) {
                System.out.println(shell.ask(input.nextLine()));
            }
        }
    }

    @Override
    public String ask(String command) throws IOException {
        var bucket = gramme.bucket("b", String.class).async();
        String[] words = command.split(" ", 2);
        if (words[0].equals("resolve")) {
            Path hosts = Path.of(System.getProperty("jdk.net.hosts.file"));
            String lines = words[1].replaceAll("(\\S+) ?", "$1 " + NetworkCases.NAME + "\n");
            Files.move(Files.writeString(Path.of(hosts + ".next"), lines), hosts, StandardCopyOption.ATOMIC_MOVE);
            return "ok";
        }
        var calls = words[0].equals("put")
                ? List.of(bucket.put("k", "v").thenApply(done -> "ok"))
                : IntStream.range(0, Integer.parseInt(words[1]))
                        .mapToObj(i -> bucket.get("k" + i).thenApply(value -> value.orElse("absent")))
                        .toList();
        return calls.stream()
                .map(call -> call.exceptionally(NetworkShell::outcome)
                        .toCompletableFuture()
                        .join())
                .distinct()
                .collect(Collectors.joining(" "));
    }

    private static String outcome(Throwable failure) {
        return switch (failure.getCause()) {
            case OutcomeUnknownException e -> "unknown";
            case GrammeException e -> e.isTransient() ? "transient" : "failed";
            default -> failure.toString();
        };
    }

    @Override
    public void close() {
        gramme.close();
    }
}
