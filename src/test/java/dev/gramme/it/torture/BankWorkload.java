package dev.gramme.it.torture;

import com.fasterxml.jackson.databind.JsonNode;
import dev.gramme.it.harness.Values;
import dev.gramme.it.harness.clients.Workload;
import dev.gramme.sim.checks.TransactionsAreSerializable;
import dev.gramme.sim.checks.TransactionsAreSerializable.Account;
import java.net.http.HttpRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Clients that transfer money in transactions, and audit all accounts. One order must explain what they see. */
final class BankWorkload implements Workload {
    private static final String PATH = "/v1/transactions?" + Clients.STRICT;
    private static final List<String> ACCOUNTS = List.of("ann", "bob", "cay", "dan", "eve", "fay");

    /** On a slow host, the backlog after a fault would keep so few accounts locked, and time out, for minutes. */
    private static final int MAX_IN_FLIGHT = 4;

    private final Semaphore room = new Semaphore(MAX_IN_FLIGHT);
    private final Clients clients;
    private final AtomicInteger names = new AtomicInteger();
    private final TransactionsAreSerializable history = new TransactionsAreSerializable();

    BankWorkload(Clients clients) {
        this.clients = clients;
    }

    @Override
    public Duration gap() {
        return Duration.ofMillis(500);
    }

    @Override
    public void prepare() {
        clients.insist("/v1/buckets/bank", request -> Clients.withJson(request, "PUT", "{\"consistency\":\"strong\"}"));
        clients.awaitEverywhere("/v1/buckets/bank", "\"consistency\":\"strong\"");
    }

    @Override
    public void step(Random random) {
        if (room.tryAcquire()) {
            try {
                transferOrAudit(random);
            } finally {
                room.release();
            }
        }
    }

    private void transferOrAudit(Random random) {
        List<String> accounts = new ArrayList<>(ACCOUNTS);
        Collections.shuffle(accounts, random);
        int amount = random.nextInt(1, 100);
        if (random.nextInt(4) == 0) {
            audit(request -> clients.send(PATH, request));
        } else {
            List<String> two = accounts.subList(0, 2);
            run(
                    two,
                    two,
                    Stream.of(patch(two.getFirst(), -amount), patch(two.getLast(), amount)),
                    request -> clients.send(PATH, request));
        }
    }

    private static String patch(String account, int amount) {
        return "{\"op\":\"patch\",\"bucket\":\"bank\",\"key\":\"" + account + "\",\"json\":" + Account.change(amount)
                + "}";
    }

    private void audit(Function<UnaryOperator<HttpRequest.Builder>, List<Answer>> sending) {
        run(
                ACCOUNTS,
                List.of(),
                ACCOUNTS.stream().map(key -> "{\"op\":\"get\",\"bucket\":\"bank\",\"key\":\"" + key + "\"}"),
                sending);
    }

    private void run(
            List<String> accounts,
            List<String> written,
            Stream<String> operations,
            Function<UnaryOperator<HttpRequest.Builder>, List<Answer>> sending) {
        String name = "t" + names.incrementAndGet();
        String body = operations.toList().toString();
        TransactionsAreSerializable.Operation operation = history.begin(name, written, clients.nowNanos());
        for (Answer answer : sending.apply(request -> Clients.withJson(
                request.headers("Idempotency-Key", name, "Prefer", "return=representation"), "POST", body))) {
            history.sent(operation);
            if (answer.isServed()) {
                JsonNode results = Values.json(answer.body());
                List<Account> found = results.valueStream()
                        .map(each -> Account.of(each.path("text").asText()))
                        .toList();
                SortedMap<String, Long> versions = new TreeMap<>();
                IntStream.range(0, accounts.size())
                        .forEach(i -> versions.put(accounts.get(i), found.get(i).version()));
                history.decided(operation, true, versions, answer.endedNanos());
                if (written.isEmpty()) {
                    history.audited(operation, found);
                }
            } else if (answer.hasFailed()) {
                history.failed(operation);
            }
        }
    }

    @Override
    public void finish() {
        audit(request -> List.of(clients.insist(PATH, request)));
        if (history.committed() == 0) {
            history.report("no transfer has committed");
        }
    }

    @Override
    public List<String> violations() {
        return history.violations();
    }
}
