package dev.gramme.cli.demo;

import dev.gramme.cli.OwnExecutable;
import dev.gramme.cli.TextTable;
import java.net.http.HttpClient;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The output of the demo: on a terminal a table that is redrawn in place, elsewhere one line for each change. */
final class DemoScreen {
    private static final int REDRAW_MILLIS = 1_000;

    private final List<DemoNode> nodes;
    private final HttpClient client;
    private final boolean terminal = System.console() != null && !"dumb".equals(System.getenv("TERM"));
    private String shown = "";
    private int linesDrawn;
    private @Nullable List<String> last;

    DemoScreen(List<DemoNode> nodes, HttpClient client) {
        this.nodes = nodes;
        this.client = client;
    }

    /** Asks all nodes for their state once, and shows it. */
    List<String> progress() {
        List<String> states = states();
        draw(states);
        return states;
    }

    void introduce(Path root, DemoNode extra) {
        String url = nodes.get(0).url();
        String second = nodes.get(nodes.size() > 1 ? 1 : 0).url();
        DemoNode victim = nodes.get(nodes.size() - 1);
        String gramme = OwnExecutable.launcher();
        System.out.println();
        System.out.println("All " + nodes.size() + " nodes are ready. In another terminal, try:");
        System.out.println("  export GRAMME_URL=" + url + (second.equals(url) ? "" : "," + second));
        System.out.println("  " + gramme + " put greetings demo hello --replace");
        System.out.println("  curl -i " + second + "/v1/kv/greetings/demo");
        System.out.println("  " + gramme + " explain greetings demo");
        System.out.println("  " + gramme + " status");
        System.out.println("  kill -9 " + pid(victim) + "   # kills " + victim.id() + "; writes still succeed");
        System.out.println("  " + victim.script() + " &   # starts it again");
        if (!victim.zone().equals(nodes.getFirst().zone())) {
            String site = nodes.stream()
                    .filter(node -> node.zone().equals(victim.zone()))
                    .map(DemoScreen::pid)
                    .collect(Collectors.joining(" "));
            System.out.println("  kill -9 " + site + "   # kills all of " + victim.zone() + "; this still succeeds:");
            System.out.println("  curl -i -X PUT -d hi '" + url + "/v1/kv/greetings/site?quorum=local'");
        }
        if (!extra.hasData()) {
            System.out.println("  " + extra.script() + " &   # starts " + extra.id() + ", which waits to join");
        }
        System.out.println("  " + url + "/console in a browser");
        System.out.println("Data, logs and start scripts: " + root + ". Ctrl-C stops every node.");
        System.out.println();
        linesDrawn = 0;
        shown = "";
    }

    void showUntilInterrupted() throws InterruptedException {
        while (!Thread.currentThread().isInterrupted()) {
            draw(states());
            TimeUnit.MILLISECONDS.sleep(REDRAW_MILLIS);
        }
    }

    private List<String> states() {
        return nodes.stream().map(node -> node.state(client)).toList();
    }

    private void draw(List<String> states) {
        if (terminal) {
            drawTable(states);
        } else if (!states.equals(last)) {
            StringBuilder line = new StringBuilder();
            for (int i = 0; i < nodes.size(); i++) {
                line.append(i == 0 ? "" : "  ")
                        .append(nodes.get(i).id())
                        .append(' ')
                        .append(states.get(i));
            }
            System.out.println(line);
        }
        last = states;
    }

    private void drawTable(List<String> states) {
        TextTable table = new TextTable().row("NODE", "STATE", "PID", "REST");
        for (int i = 0; i < nodes.size(); i++) {
            DemoNode node = nodes.get(i);
            table.row(
                    node.zone().isEmpty() ? node.id() : node.id() + " (" + node.zone() + ")",
                    states.get(i),
                    pid(node),
                    node.url());
        }
        String text = table.toString();
        if (!text.equals(shown)) {
            String up = linesDrawn == 0 ? "" : "\u001b[" + linesDrawn + "A";
            System.out.print(up + text.replace("\n", "\u001b[K\n"));
            System.out.flush();
            linesDrawn = (int) text.lines().count();
            shown = text;
        }
    }

    private static String pid(DemoNode node) {
        return node.process().map(p -> Long.toString(p.pid())).orElse("-");
    }
}
