package dev.gramme.it.deployment;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** A namespace under the {@code restricted} Pod Security Standard, for one Helm release named gramme. */
final class Namespace implements AutoCloseable {
    static final String URL = "https://gramme:8080";

    /** Nothing is pulled, and five pods fit on two cores. */
    static final String LOCAL = " --set image.pullPolicy=Never,resources.requests.cpu=100m";

    final String name = "gramme-test-" + Long.toString(System.nanoTime(), 36);

    /** Runs in a checkout, with this namespace as the default of kubectl and Helm. */
    final Host shell;

    Namespace(String... images) {
        Host workstation = Platforms.workstation().after("cd '" + Artifacts.checkout() + "'");
        for (String image : images) {
            workstation.run(Platforms.loadImage() + " " + image);
        }
        workstation.run("""
                kubectl create namespace %1$s
                kubectl label namespace %1$s pod-security.kubernetes.io/enforce=restricted
                kubectl config view --raw --flatten > kubeconfig-%1$s
                chmod 600 kubeconfig-%1$s
                kubectl --kubeconfig kubeconfig-%1$s config set-context --current --namespace %1$s
                """.formatted(name));
        shell = workstation.after("export KUBECONFIG=$PWD/kubeconfig-" + name);
        shell.await("kubectl get serviceaccount default");
    }

    /** Runs the manual's command that contains the text, for an image from Docker instead of one in a registry. */
    String follow(String text, String moreFlags) {
        return shell.run(Manual.KUBERNETES.command(text).replace("registry.example.net/", "") + moreFlags);
    }

    String upgrade(String values) {
        return shell.run("helm upgrade gramme deploy/helm/gramme --reuse-values --set '" + values + "'");
    }

    /** Waits until exactly this many pods exist, all up to date and ready. */
    void awaitPods(int count) {
        shell.await("""
                kubectl get statefulset gramme -o jsonpath='{.metadata.generation} {.status.observedGeneration} \
                {.status.replicas} {.status.readyReplicas} {.status.updatedReplicas}' | \
                grep -Ex '([0-9]+) \\1 %1$d %1$d %1$d'""".formatted(count));
    }

    String gramme(String arguments) {
        return shell.run("kubectl exec gramme-0 -- gramme " + arguments);
    }

    /** Waits for a job, and returns its log. */
    String awaitJob(String job) {
        String end = shell.await(
                "kubectl get job " + job + " -o jsonpath='{.status.conditions[*].type}' | grep -E 'Complete|Failed'");
        // A job retries if its first pod starts before the service has endpoints, so read the logs of all its pods.
        String log = shell.run("kubectl logs --tail=-1 -l job-name=" + job);
        assertThat(end).as(log).contains("Complete");
        return log;
    }

    /** Creates a volume claim for backups, and a pod for clients that has the release's secrets. */
    Host startClient() throws IOException {
        shell.run(
                "kubectl apply -f - <<'END'\n" + Files.readString(Path.of("src/test/resources/kubernetes/client.yaml"))
                        + "END\nkubectl wait --for=condition=Ready --timeout=4m pod/client");
        return Platforms.workstation().inside("client", "kubectl -n " + name + " exec -i client --");
    }

    void uninstall() {
        shell.run("helm uninstall gramme");
        shell.await("[ -z \"$(kubectl get pods -l app.kubernetes.io/name=gramme -o name)\" ]");
    }

    /** Prints what helps to understand a failure. */
    void describe() {
        System.out.println(shell.run("""
                kubectl get pods -o wide; kubectl get events --sort-by=.lastTimestamp | tail -n 30
                for pod in $(kubectl get pods -o name); do echo "== $pod"; kubectl logs --tail=40 $pod || true; done
                """));
    }

    @Override
    public void close() {
        shell.run("""
                helm uninstall gramme --ignore-not-found
                kubectl delete pods --all --force --grace-period=0 --wait=false
                kubectl delete namespace %s --wait=false
                rm "$KUBECONFIG"
                """.formatted(name));
    }
}
