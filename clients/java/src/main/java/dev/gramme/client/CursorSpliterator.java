package dev.gramme.client;

import java.util.Collections;
import java.util.Iterator;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Consumer;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/** Reads a {@link Cursor} for a blocking stream. Unlike {@code flatMap}, it reads no page before it is needed. */
final class CursorSpliterator<E> extends Spliterators.AbstractSpliterator<E> {
    private final Calls calls;
    private final Cursor<E> cursor;
    private Iterator<E> page = Collections.emptyIterator();
    private volatile boolean isClosed;

    private CursorSpliterator(Calls calls, Cursor<E> cursor) {
        super(Long.MAX_VALUE, Spliterator.ORDERED);
        this.calls = calls;
        this.cursor = cursor;
    }

    static <E> Stream<E> stream(Calls calls, Cursor<E> cursor) {
        CursorSpliterator<E> elements = new CursorSpliterator<>(calls, cursor);
        return StreamSupport.stream(elements, false).onClose(elements::close);
    }

    @Override
    public boolean tryAdvance(Consumer<? super E> action) {
        while (!isStopped()) {
            if (page.hasNext()) {
                action.accept(page.next());
                return true;
            }
            if (!cursor.hasMore()) {
                break;
            }
            readPage();
        }
        close();
        return false;
    }

    private void readPage() {
        Runnable stop = cursor::close;
        calls.addFollower(stop);
        try {
            page = calls.block(cursor.next());
        } catch (RequestFailedException e) {
            if (!isStopped()) {
                throw e;
            }
        } finally {
            calls.removeFollower(stop);
        }
    }

    private boolean isStopped() {
        return cursor.isEndless()
                && (isClosed || calls.isClosed() || Thread.currentThread().isInterrupted());
    }

    private void close() {
        isClosed = true;
        cursor.close();
    }
}
