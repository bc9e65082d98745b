package dev.gramme.cli.cluster;

import dev.gramme.api.cluster.Top;
import dev.gramme.cli.ClientCommand;
import dev.gramme.cli.ExitStatus;
import dev.gramme.tools.rest.Retries;
import java.time.Duration;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code gramme top}: fetches the cluster's traffic statistics from one node, and prints them as {@link TopText}. */
@Command(
        name = "top",
        description = {
            "Show the busiest buckets, the hottest and largest keys, and slow requests.",
            "The figures cover the whole cluster. Key names need the admin permission."
        })
public final class TopCommand extends ClientCommand {
    private static final Duration REFRESH = Duration.ofSeconds(2);
    private static final String CLEAR_SCREEN = "\u001b[H\u001b[J";

    @Option(names = "--watch", description = "Refresh every two seconds until interrupted.")
    private boolean watches;

    @Option(names = "--all", description = "Print all rows instead of five per table, with whole keys and trace ids.")
    private boolean showsAll;

    @Override
    public Integer call() throws InterruptedException {
        show(fetch());
        while (watches && !System.out.checkError()) {
            Thread.sleep(REFRESH);
            show(Retries.within(Retries.FOREVER).withWarning().run(this::fetch));
        }
        return ExitStatus.OK;
    }

    private Top fetch() {
        return restClient.get("/v1/cluster/top", Top.class);
    }

    private void show(Top top) {
        String text = new TopText(top, showsAll).toString();
        boolean isTerminal = System.console() != null && !"dumb".equals(System.getenv("TERM"));
        output.print(top, watches ? (isTerminal ? CLEAR_SCREEN : "\n") + text : text);
    }
}
