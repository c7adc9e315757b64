package io.swarm4j.engine.internal.routes;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import java.util.Base64;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Parses the registry credentials in the {@code X-Registry-Auth} header, which is JSON encoded in
 * standard or URL-safe Base64.
 */
final class RegistryHeader {
  static final String NAME = "X-Registry-Auth";

  /**
   * The decoded header values that mean no credentials. Clients send an empty object if the user is
   * not logged in.
   */
  private static final List<String> NOTHING = List.of("", "{}", "null");

  private RegistryHeader() {}

  /** Returns whether the request has no usable registry credentials. */
  static boolean isAbsent(Call call) {
    try {
      Payload login = of(call);
      return login == null
          || Stream.of("username", "password", "auth", "identitytoken", "registrytoken")
              .map(Json.object(login.bytes())::path)
              .allMatch(value -> value.asText().isEmpty());
    } catch (ApiException malformed) {
      return true; // Container engines also ignore a malformed header.
    }
  }

  /**
   * Returns the registry credentials of a request, or null if the header is absent or empty.
   *
   * @throws ApiException 400 if the header is malformed
   */
  static @Nullable Payload of(Call call) {
    String header = call.request().header(NAME);
    if (header == null || header.isBlank()) {
      return null;
    }
    try {
      String plain = header.strip().replace('+', '-').replace('/', '_').replaceFirst("=+$", "");
      byte[] login = Base64.getUrlDecoder().decode(plain);
      if (NOTHING.contains(new String(login, UTF_8).strip())) {
        return null;
      }
      Json.object(login);
      return new Payload(login);
    } catch (IllegalArgumentException | InvalidSpecException malformed) {
      throw new ApiException(
          // The message omits the header's value, which may contain a password.
          400, "invalid " + NAME + " header: expected a JSON object in base64");
    }
  }

  /**
   * Returns the registry credentials for a service update. These come from the request's header if
   * it has any, and otherwise from the current or previous spec, as {@code registryAuthFrom}
   * selects.
   */
  static @Nullable Payload of(Call call, Service present) {
    Payload given = of(call);
    if (given != null) {
      return given;
    }
    String from = call.query().get("registryAuthFrom", "");
    return switch (from) {
      case "", "spec" -> present.spec().registryLogin();
      case "previous-spec" -> {
        ServiceSpec previous = present.previousSpec();
        if (previous == null) {
          throw new ApiException(
              400, "registryAuthFrom: service " + present.name() + " has no previous spec");
        }
        yield previous.registryLogin();
      }
      default ->
          throw new ApiException(
              400, "unsupported registryAuthFrom value '" + from + "': use spec or previous-spec");
    };
  }
}
