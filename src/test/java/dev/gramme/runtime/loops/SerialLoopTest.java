package dev.gramme.runtime.loops;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.Vertx;
import io.vertx.core.VertxOptions;
import io.vertx.core.impl.VertxInternal;
import java.lang.management.ManagementFactory;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class SerialLoopTest {
    private static final long FAR_OFF_NANOS = TimeUnit.HOURS.toNanos(1);

    private final BlockingQueue<String> done = new LinkedBlockingQueue<>();
    private volatile long dueNanos = System.nanoTime() + FAR_OFF_NANOS;
    private final Vertx vertx = Vertx.vertx(new VertxOptions().setEventLoopPoolSize(4));
    private final SerialLoop loop =
            new SerialLoop("gramme-test", 10, new Ticks(), this::runOnEventLoop, failure -> done.add("failed"));

    private void runOnEventLoop(Runnable work) {
        ((VertxInternal) vertx).createEventLoopContext().runOnContext(ignored -> work.run());
    }

    private final class Ticks implements SerialLoop.Ticks {
        @Override
        public long dueNanos(long nowNanos) {
            return dueNanos;
        }

        @Override
        public void tick() {
            dueNanos = System.nanoTime() + FAR_OFF_NANOS;
            done.add("tick");
        }
    }

    @AfterEach
    void close() {
        loop.close();
        vertx.close();
    }

    @Test
    void a_loop_that_sleeps_until_its_next_tick_takes_a_task_at_once() throws InterruptedException {
        loop.start();
        for (int task = 0; task < 1_000; task++) {
            String name = "task " + task;
            assertTrue(loop.hasRoom());
            loop.execute(() -> done.add(name));
            assertEquals(name, next());
        }
    }

    @Test
    void offered_tasks_are_dropped_while_others_with_too_many_bytes_wait() throws InterruptedException {
        for (String name : new String[] {"first", "second", "dropped"}) {
            loop.offer(() -> done.add(name), 600, 1_000);
        }
        loop.start();
        assertEquals("first", next());
        assertEquals("second", next());

        loop.offer(() -> done.add("later"), 600, 1_000);
        assertEquals("later", next());
    }

    @Test
    void a_task_may_make_the_next_tick_sooner() throws InterruptedException {
        loop.start();
        loop.execute(() -> dueNanos = System.nanoTime());
        assertEquals("tick", next());
    }

    /** A task that needs no disk. */
    private record Quick(Runnable work) implements SerialLoop.Task {
        @Override
        public void run() {
            work.run();
        }

        @Override
        public boolean mayWait() {
            return false;
        }
    }

    /** The worker owns the loop when it starts. */
    private void startAndAwaitIdle() {
        loop.start();
        while (loop.queued() > 0) {
            Thread.onSpinWait();
        }
    }

    private void addThread() {
        done.add(Thread.currentThread().getName().replaceAll("-\\d+$", ""));
    }

    @Test
    void an_event_loop_runs_its_tasks_in_one_turn_and_leaves_what_may_wait_for_the_disk() throws InterruptedException {
        startAndAwaitIdle();
        runOnEventLoop(() -> {
            loop.execute(new Quick(this::addThread));
            done.add("back");
            loop.execute(this::addThread);
        });
        assertEquals("back", next());
        assertEquals("vert.x-eventloop-thread", next());
        assertEquals("gramme-test", next());
    }

    @Test
    void an_event_loop_runs_what_another_thread_adds_and_needs_no_disk() throws InterruptedException {
        startAndAwaitIdle();
        loop.execute(new Quick(this::addThread));
        assertEquals("vert.x-eventloop-thread", next());
    }

    @Test
    void deadlines_that_are_withdrawn_in_time_do_not_wake_the_worker() throws InterruptedException {
        Thread worker = startAndAwaitSleep();
        long sleeps = sleepsOf(worker);
        long farOffNanos = dueNanos;
        for (int request = 0; request < 100; request++) {
            runAndAwait(() -> dueNanos = System.nanoTime() + FAR_OFF_NANOS / 2);
            runAndAwait(() -> dueNanos = farOffNanos);
        }
        // A parked thread may also wake for no reason.
        assertTrue(sleepsOf(worker) - sleeps < 3, "woken " + (sleepsOf(worker) - sleeps) + " times");
    }

    @Test
    void a_sleeping_worker_ticks_at_the_deadline_that_an_event_loop_has_set_last() throws InterruptedException {
        startAndAwaitSleep();
        runAndAwait(() -> dueNanos = System.nanoTime() + FAR_OFF_NANOS / 2);
        runOnEventLoop(() -> {
            loop.execute(new Quick(() -> dueNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(20)));
            loop.execute(new Quick(() -> dueNanos += TimeUnit.MILLISECONDS.toNanos(20)));
        });
        assertEquals("tick", next());
    }

    private Thread startAndAwaitSleep() throws InterruptedException {
        BlockingQueue<Thread> threads = new LinkedBlockingQueue<>();
        loop.execute(() -> threads.add(Thread.currentThread()));
        startAndAwaitIdle();
        Thread worker = threads.take();
        while (worker.getState() != Thread.State.TIMED_WAITING) {
            Thread.onSpinWait();
        }
        return worker;
    }

    private static long sleepsOf(Thread thread) {
        return ManagementFactory.getThreadMXBean()
                .getThreadInfo(thread.threadId())
                .getWaitedCount();
    }

    private void runAndAwait(Runnable work) throws InterruptedException {
        runOnEventLoop(() -> {
            loop.execute(new Quick(work));
            done.add("ran");
        });
        assertEquals("ran", next());
    }

    @Test
    @Tag("slow")
    void tasks_of_several_threads_run_one_after_the_other_and_those_of_each_in_order() throws InterruptedException {
        int threads = 4;
        int[] last = new int[threads];
        loop.start();
        for (int i = 0; i < threads; i++) {
            int thread = i;
            runOnEventLoop(() -> addInOrder(thread, 10_000, last));
        }
        for (int i = 0; i < threads; i++) {
            assertEquals("in order", next());
        }
    }

    /** Adds tasks of which every seventh may wait for the disk. */
    private void addInOrder(int thread, int count, int[] last) {
        for (int i = 1; i <= count; i++) {
            int number = i;
            Runnable work = () -> {
                boolean inOrder = last[thread] == number - 1;
                last[thread] = number;
                if (!inOrder || number == count) {
                    done.add(inOrder ? "in order" : "task " + number + " came too early");
                }
            };
            loop.execute(number % 7 == 0 ? work::run : new Quick(work));
        }
    }

    @Test
    void a_closed_loop_runs_nothing_more() {
        loop.start();
        loop.close();
        assertFalse(loop.hasRoom());
        loop.execute(() -> done.add("too late"));
        assertTrue(done.isEmpty() || done.stream().noneMatch("too late"::equals));
    }

    private String next() throws InterruptedException {
        return done.poll(20, TimeUnit.SECONDS);
    }

    @Test
    void a_request_whose_time_ended_in_the_queue_is_refused() throws InterruptedException {
        loop.execute(new ExpiringTask(() -> done.add("done"), System.nanoTime() - 1, () -> done.add("refused")));
        loop.start();
        assertEquals("refused", next());
    }
}
