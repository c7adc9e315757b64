package platform;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.core.JacksonException;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpHandler;
import io.swarm4j.Records.Codec;
import io.swarm4j.jackson.JsonCodec;
import io.swarm4j.model.*;
import java.io.IOException;
import java.security.MessageDigest;
import java.util.*;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HTTP API for tenants. Each tenant chooses a token at sign-up and sends it with every request.
 */
record Api(Platform platform) implements HttpHandler {
  private static final String NAME = "([a-z][a-z0-9]{0,30})";
  private static final Pattern PATH = Pattern.compile("/" + NAME + "(?:/" + NAME + "(/\\w+)?)?");
  private static final Codec<Platform.Release> RELEASE = JsonCodec.of(Platform.Release.class);
  private static final Codec<Object> ANY = JsonCodec.of(Object.class);

  @Override
  public void handle(HttpExchange http) throws IOException {
    try (http) {
      int status = 200;
      Object answer;
      try {
        answer = answer(http);
      } catch (Exception refused) {
        status = status(refused);
        answer = Map.of("error", String.valueOf(refused.getMessage()));
      }
      byte[] json = ANY.encode(answer);
      http.getResponseHeaders().set("Content-Type", "application/json");
      http.sendResponseHeaders(status, json.length);
      http.getResponseBody().write(json);
    } catch (Exception failed) {
      throw new IOException(failed);
    }
  }

  private Object answer(HttpExchange http) throws Exception {
    Matcher path = PATH.matcher(http.getRequestURI().getPath());
    String token = http.getRequestHeaders().getFirst("Authorization");
    if (!path.matches()) {
      throw new NotFoundException(
          "unknown path; use /TENANT or /TENANT/APP, where each name matches " + NAME);
    } else if (token == null || !token.matches("Bearer \\S{16,}")) {
      throw new PermissionDeniedException(
          "the token is missing or too short; send the header 'Authorization: Bearer TOKEN' with a token of at least 16 characters");
    }
    String tenant = path.group(1);
    String app = path.group(2);
    String route = http.getRequestMethod() + (app == null ? " tenant" : " app");
    byte[] hash = MessageDigest.getInstance("SHA-256").digest(token.getBytes(UTF_8));
    var caller = new Platform.Tenant(HexFormat.of().formatHex(hash));
    if (route.equals("PUT tenant")) {
      platform.signUp(tenant, caller);
    }
    if (!platform.tenants.get(tenant).equals(caller)) {
      throw new PermissionDeniedException(
          "tenant "
              + tenant
              + " signed up with a different token; send that token, or choose another name");
    }
    switch (route + Objects.toString(path.group(3), "")) {
      case "PUT tenant", "GET tenant" -> {
        Bill bill = platform.bills.get(tenant);
        return Map.of("used", bill, "cents", bill.cents());
      }
      case "DELETE tenant" -> platform.tenants.remove(tenant);
      case "PUT app" -> {
        String key = http.getRequestHeaders().getFirst("Idempotency-Key");
        Platform.Release release = RELEASE.decode(http.getRequestBody().readNBytes(4096));
        platform.deploy(key == null ? UUID.randomUUID().toString() : key, tenant, app, release);
      }
      case "GET app" -> {
        return platform.status(tenant, app);
      }
      case "POST app/promote" -> platform.servicesOf(tenant).promote(app);
      case "POST app/abort" -> platform.servicesOf(tenant).abort(app);
      case "DELETE app" -> platform.apps.remove(App.host(tenant, app));
      default -> throw new NotFoundException("no such operation: " + route);
    }
    return Map.of();
  }

  private static int status(Exception refused) {
    return refused instanceof InvalidSpecException || refused instanceof JacksonException
        ? 400
        : refused instanceof PermissionDeniedException
            ? 403
            : refused instanceof NotFoundException
                ? 404
                : refused instanceof ConflictException
                    ? 409
                    : refused instanceof UnavailableException ? 503 : 500;
  }
}
