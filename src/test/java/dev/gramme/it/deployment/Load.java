package dev.gramme.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * A client inside a platform's network. Without retries, it writes new keys whose values are their numbers, and reads
 * older ones with the default quorum. Its host needs curl, and the variables {@code GRAMME_CA} and {@code GRAMME_KEY}.
 *
 * <p>Every second write has a strict quorum, so its acknowledgement proves that W owners hold it. Fallbacks may hold
 * the others.
 */
final class Load implements AutoCloseable {
    private static final String OPTIONS = """
            options=(-s --fail --cacert "$GRAMME_CA" -H "Authorization: Bearer $(cat "$GRAMME_KEY")" --max-time 10)
            """;

    private final Host host;
    private final String bucket;
    private final String stopFile;
    private final Host.Running running;

    /**
     * For a cluster of at most N nodes, in which any two answers include a holder of each strict write.
     *
     * @param urls of nodes or a service, separated by spaces
     */
    Load(Host host, String bucket, String urls) {
        this(host, bucket, urls, "");
    }

    /**
     * For a larger cluster, whose strict writes wait for all three owners. On an overloaded machine, two owners may be
     * too slow for a read, and the third then confirms it alone (guarantees.md).
     */
    static Load withFallbacks(Host host, String bucket, String urls) {
        return new Load(host, bucket, urls, "&w=3");
    }

    private Load(Host host, String bucket, String urls, String quorum) {
        this.host = host;
        this.bucket = bucket;
        this.stopFile = "/tmp/stop-" + bucket + "-" + System.nanoTime();
        this.running =
                host.start(OPTIONS + """
                urls=(%s) stop=%s written=()
                for ((key = 1; ; key++)); do
                  [ ! -e "$stop" ] || exit 0
                  url=${urls[key %% ${#urls[@]}]}/v1/kv/%s
                  if ((key %% 2)); then put=put query=; else put=owners-put query='?%s'; fi
                  requests=("${options[@]}" -X PUT -d $key -w "$put $key %%{http_code}\\n" "$url/$key$query")
                  for n in ${written[@]+1 2 3}; do
                    old=${written[RANDOM %% ${#written[@]}]}
                    : > "$stop-get$n"
                    requests+=(--next "${options[@]}" --no-fail -o "$stop-get$n")
                    requests+=(-w "get$n $old %%{http_code}\\n" "$url/$old")
                  done
                  said=$(curl "${requests[@]}") || true
                  echo "$said"
                  while read -r get old status; do
                    [[ $get == get* && $status == 404 ]] || continue
                    problem=$(< "$stop-$get")
                    [[ $problem != *key-not-found* || $problem == *'"unconfirmed"'* ]] || echo "unmarked $old 404"
                    curl "${options[@]}" -o /dev/null -w "strict $old %%{http_code}\\n" "$url/$old?quorum=strict" || true
                  done <<< "$said"
                  if [[ $said == "$put $key 204"* ]]; then written+=("$key"); fi
                  sleep 0.25
                done
                """.formatted(urls, stopFile, bucket, "quorum=strict&timeout=2000" + quorum));
        awaitWrites();
    }

    /** Waits until some more writes are acknowledged. */
    void awaitWrites() {
        int wanted = acknowledged().size() + 6;
        Awaitility.await("writes to " + bucket)
                .atMost(Host.TIMEOUT)
                .failFast(() -> assertThat(running.process().isAlive())
                        .as(running.outputSoFar())
                        .isTrue())
                .until(() -> acknowledged().size() >= wanted);
    }

    /**
     * Stops the load, and checks that no strict read has missed an acknowledged write. A sloppy one may miss a write
     * that W owners hold only if it is marked as unconfirmed.
     *
     * @return the share of the requests that succeeded, apart from the strict writes
     */
    double finish() {
        awaitWrites();
        host.run("touch " + stopFile);
        List<String> results = running.output()
                .lines()
                .filter(line -> !line.matches("(owners-put|unmarked) .*"))
                .toList();
        long failed =
                results.stream().filter(line -> !line.matches(".* 20[04]")).count();
        System.out.println(bucket + ": " + failed + " of " + results.size() + " requests failed");
        assertThat(results).as("strict reads of acknowledged writes").noneMatch(line -> line.matches("strict .* 404"));
        assertThat(keysIn("unmarked (\\d+) 404"))
                .as("unmarked misses of writes that W owners hold")
                .noneMatch(keysIn("owners-put (\\d+) 204")::contains);
        return 1 - (double) failed / results.size();
    }

    /** Checks that the cluster at this URL has every acknowledged write. */
    void readBack(String url) {
        List<String> keys = acknowledged();
        String values = host.run("# reading back " + keys.size() + " writes\n" + OPTIONS
                + """
                curl "${options[@]}" --retry 20 --retry-delay 1 -w '\\n' '%s/v1/kv/%s/{%s}?quorum=strict' || true
                """.formatted(url, bucket, String.join(",", keys)));
        assertThat(values.lines()).as("the values in " + bucket).containsExactlyElementsOf(keys);
    }

    private List<String> acknowledged() {
        return keysIn("(?:owners-)?put (\\d+) 204");
    }

    private List<String> keysIn(String line) {
        return Pattern.compile("(?m)^" + line + "$")
                .matcher(running.outputSoFar())
                .results()
                .map((MatchResult found) -> found.group(1))
                .toList();
    }

    @Override
    public void close() {
        running.kill();
    }
}
