package dev.gramme.http;

import dev.gramme.http.access.AccessFilter;
import dev.gramme.runtime.ServingNode;
import dev.gramme.runtime.security.NodeCertificates;
import dev.gramme.runtime.settings.NodeConfig;
import io.micrometer.core.instrument.MeterRegistry;
import io.quarkus.vertx.http.runtime.filters.Filters;
import io.smallrye.mutiny.Uni;
import io.vertx.core.http.HttpMethod;
import io.vertx.ext.web.Router;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Inject;
import jakarta.ws.rs.PathParam;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Assertions;
import org.junit.platform.commons.support.ReflectionSupport;

/**
 * The REST API without Quarkus, for tests that need several nodes or a simulated one. The routes come from the
 * annotations of the resources, and each bean is built from its constructor when it is first needed.
 */
public final class RestApi {
    private static final List<ServedRoutes.Route> ROUTES = Assertions.assertDoesNotThrow(ServedRoutes::all);

    private final List<Object> beans;

    /** @param others further beans, for the routes that need more than a {@link ServingNode} */
    public RestApi(NodeConfig config, ServingNode node, MeterRegistry meters, Object... others) {
        AuditLog audit = new AuditLog();
        beans = new ArrayList<>(List.of(
                config,
                new NodeCertificates(config),
                new IdempotencyKeys(),
                meters,
                audit,
                new RequestRunner(meters, audit, new BodyMemory(256 << 20), node.outcomes()),
                node.outcomes(),
                node.coordinator(),
                node.ring(),
                node.buckets(),
                node.accessKeys(),
                node.contexts(),
                node.transactions(),
                node.changes()));
        beans.addAll(List.of(others));
    }

    /** Call this before {@link #addRoutes}. */
    public void addFilters(Router router) {
        Filters filters = new Filters();
        for (Class<?> type : List.of(KeyPathFilter.class, AccessFilter.class)) {
            ReflectionSupport.invokeMethod(
                    ReflectionSupport.findMethod(type, "registerFilter", Filters.class)
                            .orElseThrow(),
                    bean(type),
                    filters);
        }
        filters.getFilters().forEach(filter -> router.route().handler(filter.getHandler()));
    }

    public void addRoutes(Router router) {
        for (ServedRoutes.Route route : ROUTES) {
            router.route(HttpMethod.valueOf(route.verb()), route.path().replaceAll("\\{(\\w+)}", ":$1"))
                    .handler(http -> Uni.createFrom()
                            .deferred(() -> call(route.method(), http))
                            .onFailure()
                            .recoverWithItem(failure ->
                                    ProblemReply.of(failure, http.request().uri()))
                            .subscribe()
                            .with(reply -> reply.writeTo(http.response())));
        }
    }

    private Uni<Reply> call(Method method, RoutingContext http) {
        Object[] arguments = Stream.of(method.getParameters())
                .map(parameter -> parameter.getAnnotation(PathParam.class) instanceof PathParam name
                        ? http.pathParam(name.value())
                        : http)
                .toArray();
        return ((Uni<?>) ReflectionSupport.invokeMethod(method, bean(method.getDeclaringClass()), arguments))
                .map(Reply.class::cast);
    }

    /** Returns null for an interface that the caller has not supplied. */
    private synchronized Object bean(Class<?> type) {
        return beans.stream()
                .filter(type::isInstance)
                .findFirst()
                .orElseGet(() -> type.isInterface() ? null : build(type));
    }

    private Object build(Class<?> type) {
        Constructor<?> constructor = Stream.of(type.getDeclaredConstructors())
                .max(Comparator.comparing(each -> each.isAnnotationPresent(Inject.class)))
                .orElseThrow();
        constructor.setAccessible(true);
        Object[] arguments =
                Stream.of(constructor.getParameterTypes()).map(this::bean).toArray();
        beans.add(Assertions.assertDoesNotThrow(() -> constructor.newInstance(arguments)));
        return beans.getLast();
    }
}
