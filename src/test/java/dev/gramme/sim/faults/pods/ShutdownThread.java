package dev.gramme.sim.faults.pods;

import dev.gramme.protocol.controlplane.follow.StopWait;
import dev.gramme.sim.cluster.NodeProcess;
import dev.gramme.sim.cluster.SimNode;
import dev.gramme.sim.engine.Timeline;
import java.time.Duration;
import java.util.Objects;

/** The thread that holds up the shutdown of a pod after SIGTERM. It keeps running while the pod's loops are stuck. */
final class ShutdownThread {
    static final Duration TIMEOUT = Duration.ofSeconds(3);

    private final SimNode node;
    private final NodeProcess process;
    private final Timeline timeline;
    private final PodsFollowTheirSize checker;
    private final Runnable stop;
    private final StopWait wait;
    private boolean mayStop;
    private long stuckNanos;

    ShutdownThread(SimNode node, PodsFollowTheirSize checker, Runnable stop) {
        this.node = node;
        this.process = Objects.requireNonNull(node.process());
        this.timeline = node.cluster().timeline();
        this.checker = checker;
        this.stop = stop;
        this.wait = new StopWait(node.cluster().tampering().timeoutWithStuckLoops(TIMEOUT));
    }

    void begin() {
        timeline.after(StopWait.POLL_NANOS, this::poll);
    }

    /** Begins with stuck loops. If the whole machine is paused, this thread wakes just before them. */
    void beginStalled(long nanos, boolean isMachinePaused) {
        node.cluster().disturbed();
        node.pause();
        timeline.after(isMachinePaused ? nanos - StopWait.POLL_NANOS : 0, this::poll);
        timeline.after(nanos, () -> {
            node.cluster().disturbed();
            if (node.process() == process) {
                node.resume();
            }
        });
    }

    void allowStop() {
        mayStop = true;
    }

    private void poll() {
        if (node.process() != process) {
            return;
        }
        stuckNanos = node.isPaused() ? stuckNanos + StopWait.POLL_NANOS : 0;
        if (!wait.poll(/* hasFailed= */ false, mayStop, node.isPaused())) {
            checker.waits(node.id(), stuckNanos);
            timeline.after(StopWait.POLL_NANOS, this::poll);
        } else if (mayStop) {
            stop.run();
        } else {
            checker.givesUp(node.id(), stuckNanos);
            node.cluster().disturbed();
            node.crash();
        }
    }
}
