package dev.gramme.spring.session;

import dev.gramme.client.Gramme;
import dev.gramme.spring.GrammeAutoConfiguration;
import dev.gramme.spring.GrammeProperties;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Stream;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBooleanProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnWebApplication;
import org.springframework.boot.convert.DurationStyle;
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
import org.springframework.session.config.SessionRepositoryCustomizer;
import org.springframework.session.config.annotation.web.http.SpringHttpSessionConfiguration;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/** Keeps the sessions of a servlet application in Gramme, if it has Spring Session and no other repository. */
@AutoConfiguration(
        after = GrammeAutoConfiguration.class,
        afterName = {
            "org.springframework.boot.session.data.redis.autoconfigure.SessionDataRedisAutoConfiguration",
            "org.springframework.boot.session.jdbc.autoconfigure.JdbcSessionAutoConfiguration"
        },
        beforeName = "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration")
@ConditionalOnClass(
        value = SessionRepository.class,
        name = "org.springframework.boot.session.autoconfigure.SessionAutoConfiguration")
@ConditionalOnWebApplication(type = ConditionalOnWebApplication.Type.SERVLET)
@ConditionalOnMissingBean(SessionRepository.class)
@ConditionalOnBooleanProperty(name = "gramme.session.enabled", matchIfMissing = true)
@Import(SpringHttpSessionConfiguration.class)
public final class GrammeSessionAutoConfiguration {
    @Bean
    GrammeSessionRepository sessionRepository(
            Gramme gramme,
            GrammeProperties properties,
            ApplicationContext context,
            ObjectProvider<SessionRepositoryCustomizer<GrammeSessionRepository>> customizers,
            ObjectProvider<SessionIdGenerator> ids,
            AttributeCodec codec) {
        GrammeSessionRepository repository = new GrammeSessionRepository(
                gramme,
                properties.session().bucket(),
                timeout(context).orElse(MapSession.DEFAULT_MAX_INACTIVE_INTERVAL),
                ids.getIfAvailable(UuidSessionIdGenerator::getInstance),
                codec);
        customizers.orderedStream().forEach(customizer -> customizer.customize(repository));
        return repository;
    }

    /** Spring Boot 4.0.0 has no {@link SessionTimeout}. */
    private static Optional<Duration> timeout(ApplicationContext context) {
        if (ClassUtils.isPresent(
                "org.springframework.boot.session.autoconfigure.SessionTimeout", context.getClassLoader())) {
            SessionTimeout bean = context.getBeanProvider(SessionTimeout.class).getIfAvailable();
            if (bean != null) {
                return Optional.ofNullable(bean.getTimeout());
            }
        }
        return Stream.of("spring.session.timeout", "server.servlet.session.timeout")
                .map(name -> context.getEnvironment().getProperty(name, ""))
                .filter(StringUtils::hasText)
                .findFirst()
                .map(text -> DurationStyle.detectAndParse(text, ChronoUnit.SECONDS));
    }

    @Bean
    @ConditionalOnMissingBean
    AttributeCodec grammeAttributeCodec(ApplicationContext context) {
        return new AttributeCodec(new DefaultSerializer(), new DefaultDeserializer(context.getClassLoader()));
    }
}
