package dev.gramme.it.development;

import dev.gramme.client.Bucket;
import dev.gramme.client.Change;
import dev.gramme.client.Gramme;
import dev.gramme.client.Lock;
import dev.gramme.it.harness.Shell;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;

/**
 * A process with five contenders for one lock. Each holder raises a count without any condition but the lock, and logs
 * its token. The name of a signal on standard input makes the next holder send it to this process before its commit.
 */
final class LockContenders {
    record Ledger(int count, List<Long> tokens) {}

    private static final Queue<String> SIGNALS = new ConcurrentLinkedQueue<>();

    private LockContenders() {}

    public static void main(String[] urls) {
        Gramme gramme = Gramme.builder(urls).timeout(Duration.ofSeconds(3)).connect();
        for (int i = 0; i < 5; i++) {
            Thread.ofPlatform().daemon().start(() -> {
                while (true) {
                    contend(gramme);
                }
            });
        }
        new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                .lines()
                .forEach(SIGNALS::add);
    }

    private static void contend(Gramme gramme) {
        Bucket<Ledger> ledgers = gramme.bucket("locks", Ledger.class);
        try (Lock lock =
                gramme.locks("locks").withLease(Duration.ofSeconds(3)).acquire("ledger", Duration.ofHours(1))) {
            int count = ledgers.get("ledger").orElseThrow().count();
            String signal = SIGNALS.poll();
            if (signal != null) {
                lock.lost().thenRun(() -> System.out.println("told of the loss"));
                System.out.println("holding at " + signal);
                Shell.run(
                        "kill",
                        "-" + signal,
                        Long.toString(ProcessHandle.current().pid()));
            }
            gramme.transaction()
                    .holding(lock)
                    .patch(
                            ledgers,
                            "ledger",
                            Change.set("/count", count + 1).and(Change.append("/tokens", lock.token())))
                    .commit();
        } catch (Exception e) {
            System.out.println(e);
        }
    }
}
