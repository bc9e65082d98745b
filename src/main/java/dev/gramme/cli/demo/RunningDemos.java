package dev.gramme.cli.demo;

import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Tells a user whose command has reached no node on this machine where a demo is running. It finds the nodes in the
 * list of processes, which can't be outdated as a file could, and it contacts none of them.
 */
public final class RunningDemos {
    /** The arguments of a founding member. The nodes of {@code gramme capacity} lack the last flag. */
    private static final Pattern NODE = Pattern.compile(
            " server --data .* --cluster (demo(?:-[0-9a-f]{8})?) --http (127\\.0\\.0\\.1:\\d+) .*--members .* --dynamodb");

    private static final Pattern LOOPBACK = Pattern.compile("https?://(127\\.0\\.0\\.1|localhost)([:/].*)?");

    private RunningDemos() {}

    /** Returns a line for each demo, each after a line break; empty if none runs, or the user meant another machine. */
    public static String advice(List<String> triedUrls) {
        return advice(triedUrls, ProcessHandle.allProcesses().flatMap(each -> each.info().commandLine().stream()));
    }

    static String advice(List<String> triedUrls, Stream<String> commandLines) {
        if (!triedUrls.stream().allMatch(LOOPBACK.asMatchPredicate())) {
            return "";
        }
        SortedMap<String, SortedSet<String>> urlsByDemo = new TreeMap<>();
        commandLines.map(NODE::matcher).filter(Matcher::find).forEach(node -> {
            String url = "http://" + node.group(2);
            if (!triedUrls.contains(url)) {
                urlsByDemo
                        .computeIfAbsent(node.group(1), demo -> new TreeSet<>())
                        .add(url);
            }
        });
        return urlsByDemo.values().stream()
                .map(urls -> "\nA demo is running. To use it: export GRAMME_URL=" + String.join(",", urls))
                .collect(Collectors.joining());
    }
}
