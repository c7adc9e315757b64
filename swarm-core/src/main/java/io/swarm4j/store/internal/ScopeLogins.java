package io.swarm4j.store.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.store.State;
import io.swarm4j.store.Transaction;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The logins of a scope for registries. They are in one record of that scope, where each line has a
 * registry, a space, and the login in the JSON form of the Engine API.
 */
public final class ScopeLogins {
  private static final int LEVEL = 13;
  private static final int MAX_COUNT = 100;
  private static final int MAX_LENGTH = 8192;
  private static final String KEY = "all";
  private static final Pattern HOST =
      Pattern.compile("([A-Za-z0-9][-.A-Za-z0-9]*|\\[[0-9A-Fa-f:]+])(:\\d{1,5})?");
  private static final RecordKind<String> RECORDS =
      RecordKind.of(StoredRecord.RESERVED + "logins", RecordFormat.TEXT);

  private ScopeLogins() {}

  /** Returns the logins of a scope by their registry. */
  public static Map<String, Payload> all(State state, String scope) {
    Map<String, Payload> logins = new TreeMap<>();
    RECORDS
        .in(scope)
        .get(state, KEY, "")
        .lines()
        .map(line -> line.split(" ", 2))
        .forEach(parts -> logins.put(parts[0], Payload.of(parts[1])));
    return logins;
  }

  /** Returns the scope's login for the registry of an image, or null if it has none. */
  public static @Nullable Payload find(State state, String scope, String image) {
    return all(state, scope).entrySet().stream()
        .filter(login -> new ImageReference(image).isInRegistry(login.getKey()))
        .map(Map.Entry::getValue)
        .findFirst()
        .orElse(null);
  }

  /** Returns the spec with the scope's login, unless the spec's own login fits its image. */
  public static ServiceSpec completed(State state, String scope, ServiceSpec spec) {
    String image = spec.task().container().image();
    Payload own = spec.registryLogin();
    Payload ofScope =
        own != null && new ImageReference(image).accepts(own) ? null : find(state, scope, image);
    return ofScope == null ? spec : spec.withRegistryLogin(ofScope);
  }

  /** Adds or replaces the login for a registry. */
  public static void put(
      Transaction tx, String scope, String registry, String user, String password) {
    Map<String, Payload> logins = without(tx, scope, registry);
    Check.of("login")
        .that(
            !user.isEmpty() && user.length() <= MAX_LENGTH,
            "user",
            user.length() + " characters",
            "1 to " + MAX_LENGTH + " characters")
        .that(
            !password.isEmpty() && password.length() <= MAX_LENGTH,
            "password",
            password.isEmpty() ? "" : "a long text",
            "1 to " + MAX_LENGTH + " characters")
        .that(
            logins.size() < MAX_COUNT,
            "registry",
            registry,
            "at most " + MAX_COUNT + " logins in a scope; remove one first")
        .orThrow();
    LevelRaise.require(
        Confinement.whole(tx), LEVEL, "a login of a scope", "a scope cannot have logins yet");
    logins.put(
        registry,
        Payload.of("{\"username\":" + quoted(user) + ",\"password\":" + quoted(password) + "}"));
    store(tx, scope, logins);
  }

  /** Removes the login for a registry, and returns whether there was one. */
  public static boolean remove(Transaction tx, String scope, String registry) {
    Map<String, Payload> rest = without(tx, scope, registry);
    boolean existed = rest.size() < all(tx, scope).size();
    if (existed) {
      store(tx, scope, rest);
    }
    return existed;
  }

  private static Map<String, Payload> without(State state, String scope, String registry) {
    // A text that is no host may be a URL with a password, so the error does not quote it.
    boolean isHost = HOST.matcher(registry).matches();
    Check.of("login")
        .that(
            isHost && registry.matches("localhost|.*[.:].*"),
            "registry",
            isHost ? registry : "(not shown)",
            "the host of a registry as it begins an image's name, such as registry.example.com:5000 or docker.io")
        .orThrow();
    Map<String, Payload> logins = all(state, scope);
    logins.keySet().removeIf(new ImageReference(registry + "/image")::isInRegistry);
    return logins;
  }

  private static void store(Transaction tx, String scope, Map<String, Payload> logins) {
    if (logins.isEmpty()) {
      RECORDS.in(scope).delete(tx, KEY);
    } else {
      RECORDS
          .in(scope)
          .put(
              tx,
              KEY,
              logins.entrySet().stream()
                  .map(login ->
                      login.getKey()
                          + " "
                          + new String(login.getValue().bytes(), StandardCharsets.UTF_8))
                  .collect(Collectors.joining("\n")));
    }
  }

  private static String quoted(String text) {
    return text.chars()
        .mapToObj(each ->
            each < ' ' || each > '~' || each == '"' || each == '\\'
                ? "\\u" + HexFormat.of().toHexDigits((char) each)
                : Character.toString(each))
        .collect(Collectors.joining("", "\"", "\""));
  }
}
