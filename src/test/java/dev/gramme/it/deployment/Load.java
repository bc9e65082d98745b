package dev.gramme.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import org.awaitility.Awaitility;

/**
 * A client inside a platform's network. Without retries, it writes new keys whose values are their numbers, and reads
 * older ones with the default quorum. Its host needs curl, and the variables {@code GRAMME_CA} and {@code GRAMME_KEY}.
 */
final class Load implements AutoCloseable {
    private static final String OPTIONS = """
            options=(-s --fail --cacert "$GRAMME_CA" -H "Authorization: Bearer $(cat "$GRAMME_KEY")" --max-time 10)
            """;

    private final Host host;
    private final String bucket;
    private final String stopFile;
    private final Host.Running running;

    /** @param urls of nodes or a service, separated by spaces */
    Load(Host host, String bucket, String urls) {
        this.host = host;
        this.bucket = bucket;
        this.stopFile = "/tmp/stop-" + bucket + "-" + System.nanoTime();
        this.running = host.start(OPTIONS + """
                urls=(%s) written=()
                for ((key = 1; ; key++)); do
                  [ ! -e %s ] || exit 0
                  url=${urls[key %% ${#urls[@]}]}/v1/kv/%s
                  requests=("${options[@]}" -X PUT -d $key -w "put $key %%{http_code}\\n" "$url/$key")
                  for _ in ${written[@]+1 2 3}; do
                    old=${written[RANDOM %% ${#written[@]}]}
                    requests+=(--next "${options[@]}" -o /dev/null -w "get $old %%{http_code}\\n" "$url/$old")
                  done
                  said=$(curl "${requests[@]}") || true
                  echo "$said"
                  while read -r _ old status; do
                    [ "$status" != 404 ] ||
                      curl "${options[@]}" -o /dev/null -w "strict $old %%{http_code}\\n" "$url/$old?quorum=strict" || true
                  done <<< "$said"
                  if [[ $said == "put $key 204"* ]]; then written+=("$key"); fi
                  sleep 0.25
                done
                """.formatted(urls, stopFile, bucket));
        awaitWrites();
    }

    /** Waits until some more writes are acknowledged. */
    void awaitWrites() {
        int wanted = acknowledged().size() + 6;
        Awaitility.await("writes to " + bucket)
                .atMost(Host.PATIENCE)
                .failFast(() -> assertThat(running.process().isAlive())
                        .as(running.outputSoFar())
                        .isTrue())
                .until(() -> acknowledged().size() >= wanted);
    }

    /**
     * Stops the load, and checks that no strict read has missed an acknowledged write. A sloppy one may, if its node
     * suspects all owners at once (guarantees.md), which happens for moments on an overloaded machine.
     *
     * @return the share of the requests that succeeded
     */
    double finish() {
        awaitWrites();
        host.run("touch " + stopFile);
        List<String> results = running.output().lines().toList();
        long failed =
                results.stream().filter(line -> !line.matches(".* 20[04]")).count();
        System.out.println(bucket + ": " + failed + " of " + results.size() + " requests failed");
        assertThat(results).as("strict reads of acknowledged writes").noneMatch(line -> line.matches("strict .* 404"));
        assertThat(results)
                .filteredOn(line -> line.matches("get .* 404"))
                .as("sloppy reads that missed an acknowledged write")
                .hasSizeLessThanOrEqualTo(results.size() / 100);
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
        return Pattern.compile("(?m)^put (\\d+) 204$")
                .matcher(running.outputSoFar())
                .results()
                .map((MatchResult put) -> put.group(1))
                .toList();
    }

    @Override
    public void close() {
        running.kill();
    }
}
