package dev.gramme.http.access;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.gramme.http.FilteredServer;
import dev.gramme.http.RawHttp;
import dev.gramme.http.RawHttp.Answer;
import dev.gramme.model.access.AccessKeyTable;
import dev.gramme.model.access.Grant;
import dev.gramme.model.access.Permission;
import dev.gramme.runtime.security.NewKeyFile;
import dev.gramme.runtime.settings.NodeConfig.Given;
import dev.gramme.runtime.settings.Setting;
import dev.gramme.runtime.settings.Settings;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.awaitility.Awaitility;
import org.jose4j.jwt.JwtClaims;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients with tokens of an identity provider, whose roles have the permissions of the keys named after them. */
class IdentityProviderTest {
    private static final Consumer<JwtClaims> AS_IT_IS = claims -> {};

    private final LocalIdentityProvider provider = new LocalIdentityProvider();
    private AccessKeyTable table = AccessKeyTable.OPEN;
    private final FilteredServer server = FixedKeys.server(() -> table, this::setting);

    IdentityProviderTest() throws IOException {
        add("admin", Permission.ADMIN, Grant.ALL);
        add("role.cashier", Permission.READ, "carts");
        add("role.auditor", Permission.WRITE, "reports");
    }

    private Optional<Given> setting(Setting<?> setting) {
        String text = setting == Settings.OIDC_ISSUER ? provider.issuer() : "";
        return Given.of(setting == Settings.OIDC_ROLES ? "realm_access.roles" : text, "a test");
    }

    private void add(String name, Permission right, String bucket) {
        Grant grant = new Grant(name, List.of(right), List.of(bucket));
        table = table.with(NewKeyFile.key(grant, name + "-" + "x".repeat(32), 0));
    }

    @AfterEach
    void close() {
        server.close();
        provider.close();
    }

    private static Consumer<JwtClaims> withRoles(String... roles) {
        return claims -> claims.setClaim("realm_access", Map.of("roles", List.of(roles)));
    }

    private Answer ask(String method, String path, String token) throws IOException {
        return RawHttp.ask(server.url(), method, path, "Authorization: Bearer " + token);
    }

    /** Asks again while the node fetches the provider's keys. */
    private int statusOfRead(String token) {
        return Awaitility.await()
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(5))
                .until(() -> ask("GET", "/v1/kv/carts/k", token).status(), status -> status != 503);
    }

    @Test
    void a_token_has_the_permissions_of_all_its_roles() throws IOException {
        String token = provider.token(withRoles("cashier", "auditor", "unknown"));
        assertEquals(200, statusOfRead(token));
        assertEquals(200, ask("PUT", "/v1/kv/reports/k", token).status());
        Answer refused = ask("PUT", "/v1/kv/carts/k", token);
        assertEquals(403, refused.status());
        assertTrue(refused.text().contains("the token of checkout lacks the permission write for the bucket carts"));
    }

    @Test
    void a_role_loses_its_permissions_with_its_key() {
        String token = provider.token(withRoles("cashier"));
        assertEquals(200, statusOfRead(token));
        table = table.without(key -> key.name().equals("role.cashier"));
        assertEquals(403, statusOfRead(token));
    }

    @Test
    void a_role_with_the_name_of_an_ordinary_key_allows_nothing() {
        assertEquals(403, statusOfRead(provider.token(withRoles("admin"))));
        assertEquals(403, statusOfRead(provider.token(AS_IT_IS)));
    }

    @Test
    void the_words_of_a_role_are_no_roles() {
        assertEquals(403, statusOfRead(provider.token(withRoles("former cashier"))));
        assertEquals(
                200,
                statusOfRead(provider.token(claims -> claims.setClaim("realm_access", Map.of("roles", "a cashier")))));
    }

    @Test
    void tokens_that_have_ended_or_are_forged_or_for_others_are_refused() {
        Consumer<JwtClaims> cashier = withRoles("cashier");
        assertEquals(200, statusOfRead(provider.token(cashier)));
        String[] wrong = {
            provider.token(cashier.andThen(claims -> claims.setExpirationTimeMinutesInTheFuture(-1))),
            provider.token(cashier.andThen(claims -> claims.unsetClaim("exp"))),
            provider.token(cashier.andThen(claims -> claims.setAudience("another"))),
            provider.token(cashier.andThen(claims -> claims.setIssuer("https://login.example.net"))),
            provider.token(LocalIdentityProvider.newKey("first"), cashier),
            unsigned(provider.token(cashier)),
            "a.b.c",
        };
        for (String token : wrong) {
            assertEquals(401, statusOfRead(token), token);
        }
    }

    private static String unsigned(String token) {
        String header = "{\"alg\":\"none\"}";
        return Base64.getUrlEncoder().withoutPadding().encodeToString(header.getBytes(StandardCharsets.UTF_8))
                + token.substring(token.indexOf('.'), token.lastIndexOf('.') + 1);
    }

    @Test
    void a_new_key_of_the_provider_is_fetched_when_a_token_names_it() {
        String before = provider.token(withRoles("cashier"));
        assertEquals(200, statusOfRead(before));
        provider.changeKey();
        String after = provider.token(withRoles("cashier"));
        Awaitility.await("the new key is known")
                .atMost(Duration.ofSeconds(20))
                .pollInterval(Duration.ofMillis(20))
                .until(() -> ask("GET", "/v1/kv/carts/k", after).status() == 200);
        assertEquals(401, statusOfRead(before));
    }

    @Test
    void while_the_provider_is_away_secrets_are_still_accepted() throws IOException {
        provider.close();
        FilteredServer another = FixedKeys.server(() -> table, this::setting);
        try (another) {
            String token = "Authorization: Bearer " + provider.token(withRoles("cashier"));
            String secret = "Authorization: Bearer role.cashier-" + "x".repeat(32);
            assertEquals(
                    503,
                    RawHttp.ask(another.url(), "GET", "/v1/kv/carts/k", token).status());
            assertEquals(
                    200,
                    RawHttp.ask(another.url(), "GET", "/v1/kv/carts/k", secret).status());
        }
    }
}
