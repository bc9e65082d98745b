package dev.gramme.spring.session;

import dev.gramme.client.Gramme;
import dev.gramme.spring.GrammeAutoConfiguration;
import dev.gramme.spring.GrammeProperties;
import java.time.Duration;
import java.util.Optional;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.session.autoconfigure.SessionTimeout;
import org.springframework.context.ApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Import;
import org.springframework.core.serializer.DefaultDeserializer;
import org.springframework.core.serializer.DefaultSerializer;
import org.springframework.session.MapSession;
import org.springframework.session.SessionIdGenerator;
import org.springframework.session.SessionRepository;
import org.springframework.session.UuidSessionIdGenerator;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;

/** Keeps the sessions of a servlet application in Gramme, if it has Spring Session and no other repository. */
@AutoConfiguration(
        after = GrammeAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.session.data.redis.autoconfigure.SessionDataRedisAutoConfiguration",
            "org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration"
        },
        beforeName = "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration")
@ConditionalOnClass(SessionTimeout.class)
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnMissingBean(SessionRepository.class)
@ConditionalOnBooleanProperty(name = "gramme.session.enabled", matchIfMissing = true)
@Import(SpringHttpSessionConfiguration.class)
public final class GrammeSessionAutoConfiguration {
    @Bean
    GrammeSessionRepository sessionRepository(
            Gramme gramme,
            GrammeProperties properties,
            ObjectProvider<SessionTimeout> timeout,
            ObjectProvider<SessionIdGenerator> ids,
            AttributeCodec codec) {
        Duration maxInactive = Optional.ofNullable(timeout.getIfAvailable())
                .map(SessionTimeout::getTimeout)
                .orElse(MapSession.DEFAULT_MAX_INACTIVE_INTERVAL);
        return new GrammeSessionRepository(
                gramme,
                properties.session().bucket(),
                maxInactive,
                ids.getIfAvailable(UuidSessionIdGenerator::getInstance),
                codec);
    }

    @Bean
    @ConditionalOnMissingBean
    AttributeCodec grammeAttributeCodec(ApplicationContext context) {
        return new AttributeCodec(new DefaultSerializer(), new DefaultDeserializer(context.getClassLoader()));
    }
}
