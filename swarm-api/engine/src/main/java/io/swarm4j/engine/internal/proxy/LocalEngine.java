package io.swarm4j.engine.internal.proxy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.timeout.ReadTimeoutException;
import io.swarm4j.ImageResolver;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.docker.EngineRegistry;
import io.swarm4j.docker.RegistryCredentials;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.ApiVersion;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.http.Peer;
import io.swarm4j.engine.internal.http.PeerClient;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import io.swarm4j.time.internal.Failures;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
import java.net.URLEncoder;
import java.net.UnixDomainSocketAddress;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The client for the node's own container engine. The engine handles the Engine API requests that
 * do not concern the swarm.
 *
 * <p>This class owns the HTTP client for the engine, and caches the range of API versions that the
 * engine supports. The range is queried again when {@link RestartWatch} reports that the engine may
 * have been replaced. Timers run on a dedicated loop, and responses complete on the HTTP client's
 * I/O thread. This class is thread-safe.
 *
 * <p>A request waits at most one second for the engine to report its API version, and then uses the
 * last known version. An unresponsive engine therefore cannot stall a Docker client that is
 * negotiating its API version. However, the client may then choose a version that the engine does
 * not support. {@link #target(String)} replaces an unsupported version in the request path with a
 * supported one.
 */
public final class LocalEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEngine.class);

  /**
   * The maximum time that a request waits for the engine's API version. It is below the 2 seconds
   * for which the docker CLI waits.
   */
  private static final Duration VERSION_LIMIT = Duration.ofSeconds(1);

  private static final Duration PAUSE = Duration.ofSeconds(1);

  private final Time time;
  private final EngineAddress address;
  private final Loop loop;
  private final Duration versionLimit;
  private final Peer peer;
  private final PeerClient client;
  private final RestartWatch restarts;

  private final Object lock = new Object();
  private @Nullable CompletableFuture<ApiVersion> versionQuery; // Guarded by lock.
  private Instant askAgain = Instant.MIN; // Guarded by lock.

  private volatile @Nullable ApiVersion version;
  private volatile ApiVersion oldest = ApiVersion.OLDEST;

  /**
   * Whether the cached API versions are still valid. This is false before the first response, and
   * after the engine may have been restarted.
   */
  private volatile boolean current;

  private volatile @Nullable EngineRegistry registry; // Written only on the loop.

  public LocalEngine(String name, Time time, EngineAddress address) {
    this(name, time, address, VERSION_LIMIT);
  }

  /**
   * Creates a client with a custom timeout, and starts querying the engine's API version.
   *
   * @param versionLimit the maximum time that {@link #newest} waits for the engine
   */
  public LocalEngine(String name, Time time, EngineAddress address, Duration versionLimit) {
    this.time = time;
    this.address = address;
    this.versionLimit = versionLimit;
    peer = new Peer(socket(address.uri()), tls(address.tls()));
    client = new PeerClient(name, time, peer);
    loop = time.newLoop(name + "-peer-version");
    restarts = new RestartWatch(peer.address(), loop, time.newThreads(name + "-peer-watch"));
    newest();
  }

  private static SocketAddress socket(URI uri) {
    return "unix".equals(uri.getScheme())
        ? UnixDomainSocketAddress.of(uri.getPath())
        : new InetSocketAddress(uri.getHost(), uri.getPort());
  }

  private static @Nullable SslContext tls(@Nullable SSLContext context) {
    return context == null ? null : new JdkSslContext(context, true, ClientAuth.NONE);
  }

  Peer peer() {
    return peer;
  }

  /**
   * Returns the newest API version that both this server and the engine support, so that a client's
   * requests work with either.
   *
   * <p>If the cached version of the engine is stale, this method queries the engine. If the engine
   * does not respond within one second, the stage completes with {@link #newestKnown}, which uses
   * the cached version.
   */
  public CompletionStage<ApiVersion> newest() {
    return current ? CompletableFuture.completedFuture(newestKnown()) : ask();
  }

  /**
   * Queries the engine's API versions again if the engine may have been replaced. In that case,
   * this method blocks for up to one second.
   */
  void checkVersions() {
    if (!current && version != null) {
      try {
        ask().toCompletableFuture().get(versionLimit.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | TimeoutException silent) {
        LOG.debug("engine={} did not report its API versions", address, silent);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /**
   * Returns the newest API version that both this server and the engine support, without querying
   * the engine. Returns this server's newest version until the engine has reported its own.
   */
  public ApiVersion newestKnown() {
    ApiVersion theirs = version;
    return theirs == null ? ApiVersion.NEWEST : common(theirs);
  }

  private static ApiVersion common(ApiVersion theirs) {
    return theirs.compareTo(ApiVersion.NEWEST) < 0 ? theirs : ApiVersion.NEWEST;
  }

  private CompletionStage<ApiVersion> ask() {
    CompletableFuture<ApiVersion> answer = new CompletableFuture<>();
    synchronized (lock) {
      if (versionQuery != null) {
        return versionQuery;
      }
      if (loop.now().isBefore(askAgain)) {
        return CompletableFuture.completedFuture(newestKnown());
      }
      versionQuery = answer;
    }
    Timer letGo = loop.schedule(versionLimit, () -> answer.complete(newestKnown()));
    CompletionStage<?> restart = restarts.next();
    read("/version")
        .thenAccept(told -> learn(told, restart))
        .whenComplete((_, _) -> {
          letGo.cancel();
          synchronized (lock) {
            versionQuery = null;
            askAgain = loop.now().plus(PAUSE);
          }
          answer.complete(newestKnown());
        });
    return answer;
  }

  private void learn(ObjectNode told, CompletionStage<?> restart) {
    ApiVersion theirOldest = ApiVersion.parse("v" + told.path("MinAPIVersion").asText());
    oldest = theirOldest == null ? ApiVersion.OLDEST : theirOldest;
    version = ApiVersion.parse("v" + told.path("ApiVersion").asText());
    current = true;
    restart.thenRun(() -> current = false);
  }

  /**
   * Returns whether the engine may have an object with the given name or id. The result is false
   * only if the engine responds with 404 within one second. This method blocks.
   *
   * @param kind the path of the collection, such as {@code containers}
   * @param reference the name or id, which must consist of letters and digits
   */
  public boolean mayHave(String kind, String reference) {
    String target = "/" + kind + "/" + reference + (kind.equals("containers") ? "/json" : "");
    return mayAnswer(target, answer -> answer.status() != 404);
  }

  /** Returns whether the prefix of an id may also be a container's name. This method may block. */
  boolean mayHaveContainerNamed(String reference) {
    String filter = "{\"name\":[\"^/?" + reference + "$\"]}";
    return reference.matches("[0-9a-f]{1,11}")
        && mayAnswer(
            "/containers/json?all=1&filters=" + URLEncoder.encode(filter, UTF_8),
            answer -> !new String(answer.body(), UTF_8).strip().equals("[]"));
  }

  private boolean mayAnswer(String target, Predicate<Response.Whole> test) {
    try {
      return test.test(
          client
              .ask("GET", target, new byte[0])
              .toCompletableFuture()
              .get(versionLimit.toMillis(), TimeUnit.MILLISECONDS));
    } catch (ExecutionException | TimeoutException silent) {
      return true;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /**
   * Sends a GET request to the engine, and returns the JSON object in the response. The stage fails
   * if the status is not 200 or the body is not an object.
   */
  public CompletionStage<ObjectNode> read(String target) {
    return client
        .ask("GET", target, new byte[0])
        .thenApply(answer -> Json.object(successfulBody(answer)));
  }

  /**
   * Forwards a client's request to the engine, and returns the JSON object in the response. The
   * stage fails if the status is not 200 or the body is not an object.
   */
  public CompletionStage<ObjectNode> read(Call call) {
    return ask(call).thenApply(answer -> Json.object(successfulBody(answer)));
  }

  /**
   * Forwards a client's request to the engine, and returns the JSON array in the response. The
   * stage fails if the status is not 200 or the body is not an array.
   */
  public CompletionStage<ArrayNode> list(Call call) {
    return ask(call).thenApply(answer -> Json.array(successfulBody(answer)));
  }

  private static byte[] successfulBody(Response.Whole answer) {
    if (answer.status() != 200) {
      throw new CompletionException(
          new ApiException(answer.status(), Json.object(answer.body()).path("message").asText()));
    }
    return answer.body();
  }

  /**
   * Forwards a client's request, whose body has already been read, to the engine, and returns the
   * engine's response.
   */
  public CompletionStage<Response> answer(Call call) {
    return ask(call).thenApply(answer -> answer);
  }

  /**
   * Forwards a request that makes the engine contact a registry, together with the client's
   * registry credentials.
   *
   * @param login the value of the {@code X-Registry-Auth} header, or null to send none
   */
  public CompletionStage<Response.Whole> answer(Call call, @Nullable String login) {
    Map<String, String> headers = login == null ? Map.of() : Map.of("X-Registry-Auth", login);
    return client.ask(call.request().method(), target(call), headers, call.request().body());
  }

  /**
   * Asks the container engine to verify registry credentials with their registry. The engine does
   * not store the credentials.
   */
  public CompletionStage<Response.Whole> login(byte[] json) {
    return client.ask("POST", "/auth", json);
  }

  /** Returns whether a request to the engine failed because of a read timeout. */
  public static boolean isTimeout(Throwable failure) {
    return Failures.cause(failure).getCause() instanceof ReadTimeoutException;
  }

  /**
   * Returns a resolver that queries registries through the engine, using the credentials stored on
   * this machine. The resolver connects on first use.
   */
  public ImageResolver registry() {
    return (image, login) ->
        CompletableFuture.supplyAsync(this::connectedRegistry, loop)
            .thenCompose(connected -> connected.resolve(image, login));
  }

  private EngineRegistry connectedRegistry() {
    EngineRegistry connected = registry;
    if (connected == null) {
      connected = EngineRegistry.open(time, address, RegistryCredentials.STORED);
      registry = connected;
    }
    return connected;
  }

  private CompletionStage<Response.Whole> ask(Call call) {
    return client.ask(call.request().method(), target(call), call.request().body());
  }

  private String target(Call call) {
    ApiVersion asked = call.version();
    boolean capped = asked.implied() && asked.compareTo(ApiVersion.BEFORE_REMOVALS) > 0;
    return target("/v" + (capped ? ApiVersion.BEFORE_REMOVALS : asked) + call.request().target());
  }

  /**
   * Rewrites the API version in a request path to a version that the container engine supports.
   *
   * <p>The client negotiates its version with this server rather than with the engine. The version
   * can be too new if it was negotiated before the engine had reported its own version. It can be
   * too old because this server accepts older versions than some engines do.
   */
  String target(String asked) {
    int end = asked.indexOf('/', 1);
    ApiVersion version = end < 0 ? null : ApiVersion.parse(asked.substring(1, end));
    if (version == null) {
      return asked;
    }
    ApiVersion newest = newestKnown();
    ApiVersion known = version.compareTo(newest) > 0 ? newest : version;
    boolean raised = known.compareTo(oldest) < 0 && known.compareTo(ApiVersion.OLDEST) >= 0;
    return "/v" + (raised ? oldest : known) + asked.substring(end);
  }

  /**
   * Streams the engine's events to a sink until the client disconnects or the engine ends the
   * stream. If the engine rejects the request or the connection breaks, the stage fails.
   */
  public CompletionStage<@Nullable Void> events(Call call, UnaryOperator<byte[]> edit, Sink sink) {
    return client.stream(target(call), edit, sink);
  }

  /** Runs a step that does not block after a delay, unless this object is closed first. */
  public void later(Duration delay, Runnable step) {
    loop.schedule(delay, step);
  }

  /**
   * Returns the result of a request to the engine, or logs a warning and returns {@code instead} if
   * the engine is unreachable. Other failures are propagated.
   */
  public static <T> CompletionStage<T> orIfUnreachable(CompletionStage<T> told, T instead) {
    return told.exceptionally(failure -> {
      if (Failures.cause(failure) instanceof UnavailableException silent) {
        LOG.warn(
            "a response omits the data of this node's container engine: {}", silent.getMessage());
        return instead;
      }
      throw new CompletionException(Failures.cause(failure));
    });
  }

  @Override
  public void close() {
    restarts.close();
    client.close();
    loop.close();
    Closeables.quietly(registry);
  }

  /** Returns the message of an engine's error response, or an empty string if it has none. */
  public static String message(Response.Whole answer) {
    try {
      return Json.object(answer.body()).path("message").asText();
    } catch (ApiException | InvalidSpecException notJson) {
      return "";
    }
  }

  /** Sends a DELETE request to the engine, and returns its response whatever the status is. */
  public CompletionStage<Response.Whole> delete(String target) {
    return client.ask("DELETE", target, new byte[0]);
  }
}
