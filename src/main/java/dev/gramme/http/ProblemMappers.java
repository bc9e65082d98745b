package dev.gramme.http;

import dev.gramme.http.access.Routes;
import dev.gramme.http.problem.Problem;
import dev.gramme.http.problem.ProblemKind;
import io.vertx.ext.web.RoutingContext;
import jakarta.inject.Singleton;
import jakarta.ws.rs.NotFoundException;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.HttpHeaders;
import jakarta.ws.rs.core.Response;
import org.jboss.resteasy.reactive.server.ServerExceptionMapper;

/**
 * Turns the exceptions that reach the REST framework, such as its own for an unknown path or method, into
 * {@link Problem} answers, so that all errors have one format.
 */
@Singleton
public final class ProblemMappers {
    /** The framework does not tell which methods a path has, but RFC 9110, section 15.5.6, asks for them. */
    private static final Routes ROUTES = new Routes();

    private final OperationOutcomes outcomes;

    public ProblemMappers(OperationOutcomes outcomes) {
        this.outcomes = outcomes;
    }

    @ServerExceptionMapper
    public Response notFound(NotFoundException failure, RoutingContext http) {
        String uri = KeyPathFilter.uri(http);
        return ProblemReply.of(problemOfStatus(404, "there is no operation at this path"), uri)
                .toResponse();
    }

    @ServerExceptionMapper
    public Response refused(WebApplicationException failure, RoutingContext http) {
        int status = failure.getResponse().getStatus();
        if (status < 400 || status >= 500) {
            return unexpected(failure, http);
        }
        String uri = KeyPathFilter.uri(http);
        Problem problem = problemOfStatus(status, http.request().method() + ": " + failure.getMessage());
        if (status == 405) {
            problem = problem.withHeader(HttpHeaders.ALLOW, ROUTES.allowedMethods(http.normalizedPath()));
        }
        return outcomes.counted(ProblemReply.of(problem, uri), http).toResponse();
    }

    @ServerExceptionMapper
    public Response unexpected(Throwable failure, RoutingContext http) {
        return outcomes.counted(ProblemReply.of(failure, KeyPathFilter.uri(http)), http)
                .toResponse();
    }

    static Problem problemOfStatus(int status, String detail) {
        return Problem.of(
                switch (status) {
                    case 404 -> ProblemKind.NO_SUCH_RESOURCE;
                    case 405 -> ProblemKind.METHOD_NOT_ALLOWED;
                    case 406 -> ProblemKind.NOT_ACCEPTABLE;
                    case 408 -> ProblemKind.BODY_TIMEOUT;
                    case 413 -> ProblemKind.BODY_TOO_LARGE;
                    case 414 -> ProblemKind.KEY_TOO_LONG;
                    case 415 -> ProblemKind.UNSUPPORTED_TYPE;
                    default -> ProblemKind.BAD_REQUEST;
                },
                detail);
    }
}
