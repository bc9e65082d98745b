package dev.gramme.model.document.crdt;

import dev.gramme.model.document.Leaf;
import dev.gramme.model.document.Stamp;
import dev.gramme.model.document.compat.PreviousContent;
import dev.gramme.model.document.compat.PreviousState;
import dev.gramme.model.document.crdt.Part.Kind;
import dev.gramme.model.version.HybridLogicalClock;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes a {@link Document} of what versions before 1.0 have stored. It shows the same JSON, and its parts keep their
 * dots, so replicas that convert different versions of a document can still merge them. All its changes are forgotten,
 * apart from their receipts and increments.
 */
final class Conversion {
    private final Document document = new Document();

    private Conversion() {}

    static Document of(PreviousState previous, PreviousContent content) {
        Conversion conversion = new Conversion();
        Document document = conversion.document;
        document.context = content.context();
        document.forgotten = content.context();
        document.latestTime = content.latest().time();
        document.journal.addReceipts(content.recent().stream().map(Receipt::of).toList());
        document.journal.droppedTime =
                Math.min(previous.forgottenTime(), content.latest().time());
        content.pieces().stream()
                .collect(Collectors.groupingBy(piece -> piece.leaf().path(), TreeMap::new, Collectors.toList()))
                .forEach((path, pieces) ->
                        conversion.addField(path, pieces, content.objects().contains(path)));
        content.sums().forEach(conversion::addSum);
        document.pastIncrements.retainFor(document.journal, Stream.empty());
        document.pastIncrements.limitSize();
        document.attempts.linkAmong(document.journal.find(any -> true));
        // A replica that has settled such a write has it under its own dot, so the derived one is like a retry.
        content.derived().forEach((own, derived) -> document.attempts.link(List.of(own, derived)));
        conversion.markObjects(document.root);
        document.forgottenTime = document.latestTime;
        long bornTime = content.pieces().stream()
                .mapToLong(piece -> piece.written().time())
                .min()
                .orElse(document.latestTime);
        document.lifetime = new Lifetime(
                Lifetime.from(previous.expiresMillis()), content.latest(), HybridLogicalClock.millis(bornTime), 0);
        return document;
    }

    private void addField(String path, List<PreviousContent.Piece> pieces, boolean isObject) {
        List<Part> parts = document.root.at(path).parts;
        Stamp lastMember = null;
        for (PreviousContent.Piece piece : pieces) {
            Stamp written = piece.written();
            String text = piece.leaf().text();
            document.latestTime = Math.max(document.latestTime, written.time());
            switch (piece.leaf().kind()) {
                case VALUE -> {
                    // An empty object used to compete with other values by its time, and would now hide them.
                    if (!text.equals(Leaf.EMPTY_OBJECT)) {
                        parts.add(new Part(text.startsWith("[") ? Kind.ARRAY : Kind.VALUE, written, text));
                    } else if (isObject) {
                        parts.add(new Part(Kind.OBJECT, written, ""));
                    }
                }
                case ELEMENT -> {
                    // Members are shown in the order of their times, so their places stand in for these.
                    parts.add(new Part(
                            Kind.MEMBER, new Stamp(written.dot(), parts.size()), 0, text, /* isCounted= */ true));
                    lastMember = lastMember == null || lastMember.compareTo(written) < 0 ? written : lastMember;
                }
                case APPENDED ->
                    parts.add(new Part(Kind.APPENDED, written, piece.leaf().index(), text, /* isCounted= */ true));
            }
        }
        if (lastMember != null) {
            // A set used to hide arrays. It must go on hiding these, but not the copy of itself that an unsettled write
            // has made elsewhere, which replaces its members.
            boolean hidesArray = parts.stream().anyMatch(part -> part.kind() == Kind.ARRAY);
            parts.add(new Part(hidesArray ? Kind.SET : Kind.LIST, lastMember, ""));
        } else {
            parts.stream()
                    .filter(part -> part.kind() == Kind.APPENDED)
                    .max(Part.ORDER)
                    .ifPresent(last -> parts.add(new Part(Kind.LIST, last.written(), "")));
        }
    }

    private void addSum(PreviousContent.Sum sum) {
        if (sum.isLive()) {
            Counter counter = Counter.NONE.plus(runOf(sum, sum.whole()));
            for (PreviousContent.Span repeated : sum.repeated()) {
                counter = counter.minus(runOf(sum, repeated));
            }
            Field field = document.root.at(sum.path());
            counter.runs().forEach(run -> field.counter = field.counter.plus(run));
        }
        sum.recent().forEach(one -> document.pastIncrements.add(new At<>(sum.path(), runOf(sum, one))));
        if (sum.cut() instanceof PreviousContent.Cut cut) {
            document.cuts.add(
                    new Cuts.Cut(sum.path(), sum.actor(), new Run.Point(cut.counter(), cut.total()), cut.by()));
        }
    }

    private static Run runOf(PreviousContent.Sum sum, PreviousContent.Span span) {
        return new Run(
                sum.actor(),
                new Run.Point(span.afterCounter(), span.totalBefore()),
                new Run.Point(span.counter(), span.total()));
    }

    /** An object used to exist only through its fields. Returns a change that has written within this field. */
    private @Nullable Stamp markObjects(Field field) {
        List<Stamp> within = field.children().values().stream()
                .map(this::markObjects)
                .filter(Objects::nonNull)
                .toList();
        if (!within.isEmpty() && !field.has(Kind.OBJECT)) {
            field.parts.add(new Part(Kind.OBJECT, Collections.max(within), ""));
        }
        return Stream.concat(
                        field.parts.stream().map(Part::written),
                        field.counter.runs().stream().map(run -> new Stamp(run.lastDot(), 0)))
                .max(Comparator.naturalOrder())
                .orElse(null);
    }
}
