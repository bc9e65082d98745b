package dev.gramme.quarkus.deployment;

import dev.gramme.client.AsyncBucket;
import dev.gramme.client.AsyncGramme;
import dev.gramme.client.Bucket;
import dev.gramme.client.Gramme;
import dev.gramme.quarkus.GrammeBucket;
import dev.gramme.quarkus.GrammeClientName;
import dev.gramme.quarkus.ReactiveBucket;
import dev.gramme.quarkus.ReactiveGramme;
import dev.gramme.quarkus.runtime.GrammeRecorder;
import dev.gramme.quarkus.runtime.GrammeRecorder.Api;
import io.quarkus.arc.deployment.BeanDiscoveryFinishedBuildItem;
import io.quarkus.arc.deployment.SyntheticBeanBuildItem;
import io.quarkus.arc.deployment.SyntheticBeanBuildItem.ExtendedBeanConfigurator;
import io.quarkus.arc.processor.InjectionPointInfo;
import io.quarkus.deployment.annotations.BuildProducer;
import io.quarkus.deployment.annotations.BuildStep;
import io.quarkus.deployment.annotations.ExecutionTime;
import io.quarkus.deployment.annotations.Record;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveClassBuildItem;
import io.quarkus.deployment.builditem.nativeimage.ReflectiveHierarchyBuildItem;
import jakarta.enterprise.context.ApplicationScoped;
import jakarta.enterprise.inject.Default;
import jakarta.enterprise.inject.spi.DefinitionException;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import org.jboss.jandex.AnnotationInstance;
import org.jboss.jandex.AnnotationValue;
import org.jboss.jandex.DotName;
import org.jboss.jandex.Type;

/** Declares a bean for each injected client and bucket. All are application-scoped, so that tests can mock them. */
class InjectionProcessor {
    private static final DotName CLIENT_NAME = DotName.createSimple(GrammeClientName.class);
    private static final DotName BUCKET_NAME = DotName.createSimple(GrammeBucket.class);
    private static final Map<DotName, Api> CLIENTS = Map.of(
            DotName.createSimple(Gramme.class), Api.BLOCKING,
            DotName.createSimple(AsyncGramme.class), Api.ASYNC,
            DotName.createSimple(ReactiveGramme.class), Api.REACTIVE);
    private static final Map<DotName, Api> BUCKETS = Map.of(
            DotName.createSimple(Bucket.class), Api.BLOCKING,
            DotName.createSimple(AsyncBucket.class), Api.ASYNC,
            DotName.createSimple(ReactiveBucket.class), Api.REACTIVE);

    private record InjectedBucket(Type type, String client, String name) {}

    @BuildStep
    InjectedClientsBuildItem findClients(BeanDiscoveryFinishedBuildItem discovery) {
        Set<String> names = new HashSet<>();
        for (InjectionPointInfo point : discovery.getInjectionPoints()) {
            Type type = point.getRequiredType();
            AnnotationInstance name = point.getRequiredQualifier(CLIENT_NAME);
            if (name != null) {
                names.add(name.value().asString());
            } else if (CLIENTS.containsKey(type.name())
                    && point.hasDefaultedQualifier()
                    && !point.isProgrammaticLookup()
                    && discovery.beanStream().withBeanType(type).isEmpty()) {
                names.add(GrammeClientName.DEFAULT);
            }
        }
        injectedBuckets(discovery).forEach(bucket -> names.add(bucket.client()));
        return new InjectedClientsBuildItem(names);
    }

    @BuildStep
    @Record(ExecutionTime.RUNTIME_INIT)
    void clients(
            InjectedClientsBuildItem injected, GrammeRecorder recorder, BuildProducer<SyntheticBeanBuildItem> beans) {
        Set<String> names = injected.names();
        names.add(GrammeClientName.DEFAULT);
        for (String name : names) {
            CLIENTS.forEach((type, api) -> {
                ExtendedBeanConfigurator bean = bean(type)
                        .addType(type)
                        .supplier(recorder.client(api, name))
                        .addQualifier(AnnotationInstance.builder(CLIENT_NAME)
                                .value(name)
                                .build());
                if (name.equals(GrammeClientName.DEFAULT)) {
                    bean.addQualifier(Default.class);
                }
                beans.produce(bean.done());
            });
        }
    }

    @BuildStep
    @Record(ExecutionTime.RUNTIME_INIT)
    void buckets(
            BeanDiscoveryFinishedBuildItem discovery,
            GrammeRecorder recorder,
            BuildProducer<SyntheticBeanBuildItem> beans,
            BuildProducer<ReflectiveClassBuildItem> classes,
            BuildProducer<ReflectiveHierarchyBuildItem> hierarchies) {
        for (InjectedBucket bucket : injectedBuckets(discovery)) {
            Type type = bucket.type();
            Api api = BUCKETS.get(type.name());
            if (api == null
                    || type.kind() != Type.Kind.PARAMETERIZED_TYPE
                    || TypeNames.canonical(type).isEmpty()) {
                throw new DefinitionException("@GrammeBucket(\"" + bucket.name() + "\") can't inject " + type
                        + ". Use a Bucket, AsyncBucket or ReactiveBucket of a concrete type, such as Bucket<Cart>");
            }
            Type value = type.asParameterizedType().arguments().get(0);
            TypeNames.register(value, classes, hierarchies);
            beans.produce(bean(type.name())
                    .addType(type)
                    .addQualifier(AnnotationInstance.builder(BUCKET_NAME)
                            .value(bucket.name())
                            .add("client", bucket.client())
                            .build())
                    .supplier(recorder.bucket(
                            api,
                            bucket.client(),
                            bucket.name(),
                            TypeNames.canonical(value).orElseThrow()))
                    .done());
        }
    }

    private static Set<InjectedBucket> injectedBuckets(BeanDiscoveryFinishedBuildItem discovery) {
        Set<InjectedBucket> buckets = new LinkedHashSet<>();
        for (InjectionPointInfo point : discovery.getInjectionPoints()) {
            AnnotationInstance qualifier = point.getRequiredQualifier(BUCKET_NAME);
            if (qualifier != null) {
                AnnotationValue client = qualifier.value("client");
                buckets.add(new InjectedBucket(
                        point.getRequiredType(),
                        client == null ? GrammeClientName.DEFAULT : client.asString(),
                        qualifier.value().asString()));
            }
        }
        return buckets;
    }

    private static ExtendedBeanConfigurator bean(DotName type) {
        return SyntheticBeanBuildItem.configure(type)
                .scope(ApplicationScoped.class)
                .defaultBean()
                .unremovable()
                .setRuntimeInit();
    }
}
