package dev.gramme.runtime.follow;

import dev.gramme.model.ring.NodeId;
import dev.gramme.protocol.controlplane.follow.PodSet;
import dev.gramme.runtime.follow.KubernetesApi.Answer;
import io.vertx.core.json.JsonObject;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jboss.logging.Logger;

/**
 * Deletes the <em>stuck</em> pods of this node's StatefulSet: those that can't start, and whose template has been
 * corrected since. Kubernetes then recreates them, with their volumes.
 *
 * <p>A rollout would never get to them. It replaces the highest pod and waits until that is ready, but that pod waits
 * for the others, to form the first ring or to join together with them.
 *
 * <p>Only a pod of the latest template acts, because it proves that this template starts. It never deletes a pod
 * whose node is running: that one may be serving clients, and only seem absent because this node is cut off.
 */
final class StuckPods {
    private static final Logger LOG = Logger.getLogger("gramme");
    private static final Duration TIMEOUT = Duration.ofSeconds(2);
    private static final String REVISION = "/metadata/labels/controller-revision-hash";
    private static final String CONTAINERS = "/status/containerStatuses/";
    private static final String NODE_CONTAINER = "gramme";

    /** The reasons for which a container waits during an ordinary start. */
    private static final Set<String> STARTING = Set.of("", "ContainerCreating", "PodInitializing");

    private final KubernetesApi api;
    private final NodeId self;

    StuckPods(KubernetesApi api, NodeId self) {
        this.api = api;
        this.self = self;
    }

    /** Does nothing if the service account lacks the permissions. */
    void replace(List<NodeId> absent) throws InterruptedException {
        try {
            Answer set = api.get(KubernetesApi.STATEFUL_SETS + PodSet.of(self).name(), TIMEOUT);
            if (!isRollingOut(set)) {
                return;
            }
            String latest = set.text("/status/updateRevision");
            if (!get(self).text(REVISION).equals(latest)) {
                return;
            }
            for (NodeId id : absent) {
                Answer pod = get(id);
                Optional<String> failure = whyItCannotStart(pod);
                if (failure.isPresent()
                        && !mayRunNode(pod)
                        && !pod.text(REVISION).equals(latest)
                        && pod.at("/metadata/deletionTimestamp") == null) {
                    delete(id, pod, failure.get());
                }
            }
        } catch (IOException e) {
            LOG.debug("can't look for pods that are stuck", e);
        }
    }

    /** With another strategy or a partition, the operator decides which pods get the latest template. */
    private static boolean isRollingOut(Answer set) {
        return set.text("/spec/updateStrategy/type").equals("RollingUpdate")
                && number(set, "/spec/updateStrategy/rollingUpdate/partition") == 0
                && number(set, "/status/observedGeneration") == number(set, "/metadata/generation")
                && number(set, "/status/updatedReplicas") < number(set, "/status/replicas");
    }

    private static long number(Answer answer, String pointer) {
        return answer.at(pointer) instanceof Number number ? number.longValue() : 0;
    }

    /** If no container has the chart's name for the node, any of them could be the node. */
    private static boolean mayRunNode(Answer pod) {
        boolean isAnyRunning = false;
        for (int i = 0; pod.at(CONTAINERS + i) != null; i++) {
            boolean isRunning = pod.at(CONTAINERS + i + "/state/running") != null;
            if (pod.text(CONTAINERS + i + "/name").equals(NODE_CONTAINER)) {
                return isRunning;
            }
            isAnyRunning |= isRunning;
        }
        return isAnyRunning;
    }

    private static Optional<String> whyItCannotStart(Answer pod) {
        for (int i = 0; pod.at("/status/conditions/" + i) != null; i++) {
            if (pod.text("/status/conditions/" + i + "/reason").equals("Unschedulable")) {
                return Optional.of("Unschedulable");
            }
        }
        for (String containers : List.of("/status/initContainerStatuses/", CONTAINERS)) {
            for (int i = 0; pod.at(containers + i) != null; i++) {
                String reason = pod.text(containers + i + "/state/waiting/reason");
                if (!STARTING.contains(reason)) {
                    return Optional.of(reason);
                }
                // Between restarts, some versions of the kubelet report the last exit instead of CrashLoopBackOff.
                if (number(pod, containers + i + "/state/terminated/exitCode") != 0
                        && number(pod, containers + i + "/restartCount") > 1) {
                    return Optional.of("CrashLoopBackOff");
                }
            }
        }
        return Optional.empty();
    }

    private Answer get(NodeId pod) throws IOException, InterruptedException {
        return api.get(KubernetesApi.PODS + pod, TIMEOUT);
    }

    /** The preconditions spare a pod that has started since it was read, and a successor with the same name. */
    private void delete(NodeId id, Answer pod, String failure) throws IOException, InterruptedException {
        JsonObject unchanged = JsonObject.of(
                "uid", pod.text("/metadata/uid"), "resourceVersion", pod.text("/metadata/resourceVersion"));
        String options = JsonObject.of("preconditions", unchanged).encode();
        if (api.send("DELETE", KubernetesApi.PODS + id, options, TIMEOUT).status() / 100 == 2) {
            LOG.infof("deleted the pod %s, which can't start (%s) and has an outdated template", id, failure);
        }
    }
}
