package dev.gramme.sim;

import dev.gramme.sim.history.Tally;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** The least share of its operations that each checker must judge in a campaign, so that no excuse grows unnoticed. */
final class Floors {
    /** In a smaller campaign, a few seeds with many excuses decide the shares. */
    static final int MIN_SEEDS = 1_000;

    /** The floor of a checker without a row, in percent. */
    private static final int USUAL_PERCENT = 97;

    /** No table lets the checkers demand less of all the requests during faults, in percent. */
    private static final Map<String, Integer> TARGETS =
            Map.of(Tally.Requests.PLAIN.toString(), 70, Tally.Requests.STRONG.toString(), 50);

    /** In percent. A campaign of at least {@link #MIN_SEEDS} prints a new table. */
    static final Floors RECORDED = new Floors("""
            96 BatchesAreStoredWhole
            94 CancelledDeletesStayCancelled
            78 ChangesStay
            96 CountersAreExact
            96 ItemUpdatesCountOnce
            95 LocalIndexesAreConsistent
            91 LocalWritesStayReadable
            68 MajoritiesAreServed
            96 NamesReachLiveTables
            96 OnlyUnorderedWritesAreSaved
            93 PagesShowEachItemOnce
            77 ReachableQuorumsSucceed
            31 RepeatsChangeNothing
            96 RingChangesFollowRules
            88 SloppyReadsSeeOwners
            96 StreamsShowEveryChange
            95 StrictListingsHideDeletes
            96 StrictListingsSeeWrites
            94 StrictReadsSeeWrites
            95 StrongKeysAreLinearizable
            86 StrongPages
            24 TimeFollowsMajority
            96 TransactionsAreSerializable
            95 WritesStayReadable
            70 plain requests
            52 plain requests in large seeds
            72 plain requests in small seeds
            50 strong requests
            29 strong requests in large seeds
            56 strong requests in small seeds
            """);

    private final Map<String, Integer> percents;

    Floors(String table) {
        this.percents = table.lines()
                .map(row -> row.strip().split(" ", 2))
                .collect(Collectors.toMap(row -> row[1], row -> Integer.parseInt(row[0])));
    }

    /** Returns the judged share of each checker, and of each kind of request during faults, in percent. */
    static SortedMap<String, Double> sharesOf(Tally small, Tally large) {
        Tally all = new Tally();
        all.add(small);
        all.add(large);
        SortedMap<String, Double> shares = new TreeMap<>(all.judgedPercents());
        for (Tally.Requests kind : Tally.Requests.values()) {
            shares.put(kind.toString(), all.judgedPercent(kind));
            shares.put(kind + " in small seeds", small.judgedPercent(kind));
            shares.put(kind + " in large seeds", large.judgedPercent(kind));
        }
        return shares;
    }

    List<String> violations(SortedMap<String, Double> shares) {
        return shares.entrySet().stream()
                .filter(share -> share.getValue() < floorOf(share.getKey()))
                .map(share -> String.format(
                        Locale.ROOT,
                        "%s: judged %.1f%%, below the floor of %d%%",
                        share.getKey(),
                        share.getValue(),
                        floorOf(share.getKey())))
                .toList();
    }

    private int floorOf(String name) {
        return percents.getOrDefault(name, USUAL_PERCENT);
    }

    /** Returns floors that let the excused part of each share grow by a third, and by two points more. */
    static String tableFor(SortedMap<String, Double> shares) {
        StringBuilder table = new StringBuilder();
        shares.forEach((name, percent) -> {
            int floor = (int) Math.max(TARGETS.getOrDefault(name, 0), percent - (100 - percent) / 3 - 2);
            if (floor < USUAL_PERCENT) {
                table.append(floor).append(' ').append(name).append('\n');
            }
        });
        return table.toString();
    }
}
