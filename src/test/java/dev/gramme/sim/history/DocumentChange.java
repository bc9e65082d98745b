package dev.gramme.sim.history;

import dev.gramme.model.version.Bytes;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import java.util.List;
import java.util.SortedSet;

/**
 * A change of a document that a client asks for. Each change but a delete adds its own name to the set {@code items},
 * and so each read tells which changes it contains. Patches also increment {@code count}, by {@link #amount}.
 *
 * @param write the request with all attempts at it. {@link Write#seen} has the numbers of the changes that the writer,
 *     or the asked node, has read: {@code versions} those that each attempt has read, {@code writes} all of them
 * @param element a further element of the set, which a discard removes and any other change adds; empty for none
 * @param kept the other elements of a document that is written back
 */
public record DocumentChange(Write write, Kind kind, String element, SortedSet<String> kept) {
    public enum Kind {
        /** Adds to the document. */
        ADD,
        /** Also appends to the list {@code log}. */
        APPEND,
        /** Removes the element, and adds the name. */
        DISCARD,
        /** Replaces what the client has read. */
        PUT,
        /** Deletes what the client has read. */
        DELETE,
        /** Extends the expiry and nothing else. */
        RENEW,
        /** Makes what the client has read expire, unless another change is concurrent. */
        EXPIRE
    }

    private static final int MAX_AMOUNT = 7;

    public int amount() {
        return kind == Kind.ADD || kind == Kind.APPEND || kind == Kind.DISCARD ? amountOf(write.number()) : 0;
    }

    /** Returns by how much the patch with this number increments {@code count}. */
    public static int amountOf(int number) {
        return 1 + number % MAX_AMOUNT;
    }

    /** Returns the elements that the change adds, unless its writer had seen them in the set. */
    public List<String> added() {
        if (kind == Kind.DELETE || kind == Kind.RENEW || kind == Kind.EXPIRE) {
            return List.of();
        }
        return kind == Kind.DISCARD || element.isEmpty() ? List.of(write.name()) : List.of(write.name(), element);
    }

    /** Returns the elements that the change appends. Two of them are equal, and all changes share the last. */
    public List<String> appended() {
        return kind == Kind.APPEND ? List.of(write.name(), write.name(), "end") : List.of();
    }

    /** Returns the body of a patch. */
    public Bytes operations() {
        JsonArray added = new JsonArray().add(write.name());
        JsonObject json = new JsonObject()
                .put("increment", new JsonObject().put("/count", amount()))
                .put("add", new JsonObject().put("/items", added));
        if (kind == Kind.DISCARD) {
            json.put("discard", new JsonObject().put("/items", element));
        } else if (kind == Kind.APPEND) {
            json.put("append", new JsonObject().put("/log", new JsonArray(appended())));
        } else if (!element.isEmpty()) {
            added.add(element);
        }
        return Bytes.utf8(json.encode());
    }

    boolean removes(String item) {
        return switch (kind) {
            case ADD, APPEND, RENEW -> false;
            case DISCARD -> element.equals(item);
            case PUT, DELETE, EXPIRE -> !kept.contains(item) && !added().contains(item);
        };
    }

    /**
     * Returns whether this change may have removed the element that another one added. A put or delete removes only
     * what its writer has read. A discard also removes what its coordinator has, and that may be more.
     */
    public boolean mayRemove(String item, DocumentChange add) {
        return removes(item)
                && (write.seen().writes().get(add.write.number())
                        || (kind == Kind.DISCARD && add.write.beganNanos() < write.endedNanos()));
    }

    /** Returns whether the writer may have read what the other change has written. */
    public boolean hasSeen(DocumentChange other) {
        return write.seen().writes().get(other.write.number());
    }

    /** Returns whether this change must have removed the element, if it was carried out. */
    public boolean mustRemove(String item, DocumentChange add) {
        return kind != Kind.EXPIRE && removes(item) && write.seen().versions().get(add.write.number());
    }

    /** Returns whether this put may have found the element that another change added, and left it as it was. */
    public boolean mayKeep(String item, DocumentChange add) {
        return kind == Kind.PUT
                && add != this
                && add.added().contains(item)
                && write.seen().writes().get(add.write.number());
    }
}
