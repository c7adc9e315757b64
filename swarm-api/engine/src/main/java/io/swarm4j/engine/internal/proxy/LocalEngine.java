package io.swarm4j.engine.internal.proxy;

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
import io.swarm4j.engine.http.Peer;
import io.swarm4j.engine.http.PeerClient;
import io.swarm4j.engine.http.Response;
import io.swarm4j.engine.http.Sink;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.ApiVersion;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.json.Json;
import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import io.swarm4j.time.Timer;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import java.net.URI;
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
import java.util.function.UnaryOperator;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The client of the node's own container engine, to which requests are proxied. Thread-safe. */
public final class LocalEngine implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(LocalEngine.class);

  /** How long clients wait for the engine's version; the docker command line waits for 2 s. */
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
  private @Nullable CompletableFuture<ApiVersion> question; // guarded by lock
  private Instant askAgain = Instant.MIN; // guarded by lock

  private volatile @Nullable ApiVersion version;
  private volatile ApiVersion oldest = ApiVersion.OLDEST;

  /** Whether the engine is still the one that has told its versions. */
  private volatile boolean current;

  private volatile @Nullable EngineRegistry registry; // written on the loop

  public LocalEngine(String name, Time time, EngineAddress address) {
    this(name, time, address, VERSION_LIMIT);
  }

  /**
   * With a limit of its own.
   *
   * @param versionLimit how long a client waits at most for what {@link #newest} tells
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
   * The newest version that both know, so that a client's calls suit either. The engine is asked
   * first, and has a second to answer; ours while it says nothing.
   */
  public CompletionStage<ApiVersion> newest() {
    return current ? CompletableFuture.completedFuture(newestHeard()) : ask();
  }

  /**
   * Asks an engine that may have been replaced for its versions. Blocks then, for a second at most.
   */
  void checkVersions() {
    if (!current && version != null) {
      try {
        ask().toCompletableFuture().get(versionLimit.toMillis(), TimeUnit.MILLISECONDS);
      } catch (ExecutionException | TimeoutException silent) {
        LOG.debug("engine={} does not tell its versions", address, silent);
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }

  /** The same without waiting for the engine: ours until it has been heard. */
  public ApiVersion newestHeard() {
    ApiVersion theirs = version;
    return theirs == null ? ApiVersion.NEWEST : common(theirs);
  }

  private static ApiVersion common(ApiVersion theirs) {
    return theirs.compareTo(ApiVersion.NEWEST) < 0 ? theirs : ApiVersion.NEWEST;
  }

  private CompletionStage<ApiVersion> ask() {
    CompletableFuture<ApiVersion> answer = new CompletableFuture<>();
    synchronized (lock) {
      if (question != null) {
        return question;
      }
      if (loop.now().isBefore(askAgain)) {
        return CompletableFuture.completedFuture(newestHeard());
      }
      question = answer;
    }
    Timer letGo = loop.schedule(versionLimit, () -> answer.complete(newestHeard()));
    CompletionStage<?> restart = restarts.next();
    read("/version")
        .thenAccept(told -> learn(told, restart))
        .whenComplete(
            (known, failure) -> {
              letGo.cancel();
              synchronized (lock) {
                question = null;
                askAgain = loop.now().plus(PAUSE);
              }
              answer.complete(newestHeard());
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
   * Whether it has an object, or does not say within a second that it has none. Blocks.
   *
   * @param kind such as {@code containers}
   * @param reference of letters and digits
   */
  public boolean mayHave(String kind, String reference) {
    String target = "/" + kind + "/" + reference + (kind.equals("containers") ? "/json" : "");
    try {
      return client
              .ask("GET", target, new byte[0])
              .toCompletableFuture()
              .get(versionLimit.toMillis(), TimeUnit.MILLISECONDS)
              .status()
          != 404;
    } catch (ExecutionException | TimeoutException silent) {
      return true;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      return true;
    }
  }

  /** What it answers to a GET, an object. Fails if it answers anything else. */
  public CompletionStage<ObjectNode> read(String target) {
    return client.ask("GET", target, new byte[0]).thenApply(answer -> Json.object(good(answer)));
  }

  /** What it answers to a client's request, an object. Fails if it answers anything else. */
  public CompletionStage<ObjectNode> read(Call call) {
    return ask(call).thenApply(answer -> Json.object(good(answer)));
  }

  /** The same for an array. */
  public CompletionStage<ArrayNode> list(Call call) {
    return ask(call).thenApply(answer -> Json.array(good(answer)));
  }

  private static byte[] good(Response.Whole answer) {
    if (answer.status() != 200) {
      throw new CompletionException(
          new ApiException(answer.status(), Json.object(answer.body()).path("message").asText()));
    }
    return answer.body();
  }

  /** Has it answer a request whose body was read already. */
  public CompletionStage<Response> answer(Call call) {
    return ask(call).thenApply(answer -> answer);
  }

  /** The same for a request that it passes on to a registry, with the client's login. */
  public CompletionStage<Response.Whole> answer(Call call, @Nullable String login) {
    Map<String, String> headers = login == null ? Map.of() : Map.of("X-Registry-Auth", login);
    return client.ask(call.request().method(), target(call), headers, call.request().body());
  }

  /** Whether a request has failed because its answer took too long. */
  public static boolean isLate(Throwable failure) {
    return Waiting.cause(failure).getCause() instanceof ReadTimeoutException;
  }

  /** Registries as it reaches them, with the logins of this machine. Connects when first used. */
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
   * The same in a version that it knows: a client that asked before it had answered speaks a newer
   * one from then on, and the node offers older ones than some engines take.
   */
  String target(String asked) {
    int end = asked.indexOf('/', 1);
    ApiVersion version = end < 0 ? null : ApiVersion.parse(asked.substring(1, end));
    if (version == null) {
      return asked;
    }
    ApiVersion newest = newestHeard();
    ApiVersion known = version.compareTo(newest) > 0 ? newest : version;
    boolean raised = known.compareTo(oldest) < 0 && known.compareTo(ApiVersion.OLDEST) >= 0;
    return "/v" + (raised ? oldest : known) + asked.substring(end);
  }

  /** Its events, for as long as the client listens. Fails if it tells none, or no more. */
  public CompletionStage<@Nullable Void> events(Call call, UnaryOperator<byte[]> edit, Sink sink) {
    return client.stream(target(call), edit, sink)
        .whenComplete(
            (told, failure) -> {
              if (failure != null) {
                LOG.warn("events of this node's engine are missing: {}", failure.getMessage());
              }
            });
  }

  /** What it tells; something else if it does not answer at all, which is noted in the log. */
  public static <T> CompletionStage<T> orIfSilent(CompletionStage<T> told, T instead) {
    return told.exceptionally(
        failure -> {
          if (Waiting.cause(failure) instanceof UnavailableException silent) {
            LOG.warn("answered without the engine of this node: {}", silent.getMessage());
            return instead;
          }
          throw new CompletionException(Waiting.cause(failure));
        });
  }

  @Override
  public void close() {
    restarts.close();
    client.close();
    loop.close();
    Closeables.quietly(registry);
  }
}
