package dev.gramme.http;

import io.vertx.core.http.HttpServerResponse;
import jakarta.ws.rs.WebApplicationException;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.ext.Provider;
import java.io.OutputStream;
import java.lang.annotation.Annotation;
import java.lang.reflect.Type;
import org.jboss.resteasy.reactive.server.core.ResteasyReactiveRequestContext;
import org.jboss.resteasy.reactive.server.spi.ResteasyReactiveResourceInfo;
import org.jboss.resteasy.reactive.server.spi.ServerMessageBodyWriter;
import org.jboss.resteasy.reactive.server.spi.ServerRequestContext;

/**
 * Lets resources return a {@link Reply}: the framework calls this writer, and the reply writes itself straight to the
 * Vert.x response. That bypasses the framework's handling of headers and content types. The answer to a {@code HEAD}
 * has no body to write, and goes through {@link Reply#replaceHeadOf} instead.
 */
@Provider
public class ReplyWriter implements ServerMessageBodyWriter<Reply> {

    @Override
    public boolean isWriteable(Class<?> type, Type generic, ResteasyReactiveResourceInfo target, MediaType mediaType) {
        return type == Reply.class;
    }

    @Override
    public boolean isWriteable(Class<?> type, Type generic, Annotation[] annotations, MediaType mediaType) {
        return type == Reply.class;
    }

    @Override
    public void writeResponse(Reply reply, Type generic, ServerRequestContext context) {
        ResteasyReactiveRequestContext request = (ResteasyReactiveRequestContext) context;
        // Otherwise the framework would replace the reply's content type with the negotiated one.
        request.setResponseContentType((MediaType) null);
        reply.writeTo(request.serverRequest().unwrap(HttpServerResponse.class));
    }

    @Override
    public void writeTo(
            Reply reply,
            Class<?> type,
            Type generic,
            Annotation[] annotations,
            MediaType mediaType,
            MultivaluedMap<String, Object> headers,
            OutputStream stream) {
        throw new WebApplicationException("only the server writes replies");
    }
}
