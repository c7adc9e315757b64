package io.swarm4j.docker;

import com.fasterxml.jackson.databind.JsonNode;
import io.swarm4j.ImageResolver;
import io.swarm4j.agent.internal.BlockingWork;
import io.swarm4j.agent.internal.HostFacts;
import io.swarm4j.docker.internal.client.EngineConnection;
import io.swarm4j.docker.internal.client.EngineConnection.Answer;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.EngineThreads;
import io.swarm4j.docker.internal.client.RegistryLogins;
import io.swarm4j.docker.internal.client.StoredLogins;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Resolves image tags to digests through a Docker Engine, so that the engine's mirrors,
 * certificates and insecure registries apply. An image that exists only on the engine and in no
 * registry keeps its tag. Podman does not support these lookups.
 *
 * <pre>{@code
 * EngineRegistry registry =
 *     EngineRegistry.open(new RealTime(), EngineAddress.LOCAL, RegistryCredentials.STORED);
 * Swarm swarm = Swarm.builder().imageResolver(registry).start();
 * }</pre>
 *
 * <p>This class is thread-safe. See {@code docs/images.md} in the manual.
 */
public final class EngineRegistry implements ImageResolver, AutoCloseable {
  private static final Duration ANSWER_LIMIT = Duration.ofSeconds(30);
  private static final Pattern DENIED = Pattern.compile("(?i)unauthorized|denied|basic auth");
  private static final Pattern UNKNOWN = Pattern.compile("(?i)manifest unknown|not found");

  private final EngineConnection engine;
  private final RegistryLogins logins;
  private final Loop loop;
  private final BlockingWork work;

  private EngineRegistry(Time time, EngineConnection engine, RegistryCredentials credentials) {
    this.engine = engine;
    this.logins = new RegistryLogins(credentials, StoredLogins.ofUser());
    this.loop = time.newLoop("swarm-registry");
    this.work = EngineThreads.ordinary(time, "swarm-registry-work", loop, engine.address());
  }

  /**
   * Connects to an engine and returns a resolver that uses it. The caller must close the resolver.
   *
   * @param credentials the credentials to use for requests that do not bring their own
   * @throws UnavailableException if the engine does not answer, or is older than Docker 19.03
   */
  public static EngineRegistry open(
      Time time, EngineAddress address, RegistryCredentials credentials) {
    return new EngineRegistry(time, EngineConnection.open(address, ANSWER_LIMIT), credentials);
  }

  @Override
  public CompletionStage<Optional<ResolvedImage>> resolve(
      String image, @Nullable String authorization) {
    return work.call(() -> Optional.of(ask(image, authorization)));
  }

  private ResolvedImage ask(String image, @Nullable String authorization) {
    if (engine.isPodman()) {
      throw new UnavailableException(
          "image "
              + image
              + ": the digest cannot be resolved because Podman does not support registry lookups");
    }
    String login = authorization == null ? logins.header(image) : authorization;
    Map<String, String> headers = login == null ? Map.of() : Map.of("X-Registry-Auth", login);
    Answer answer;
    try {
      answer = engine.get("/distribution/" + image + "/json", headers);
    } catch (RuntimeException failure) {
      if (failure.getCause() instanceof InterruptedIOException) {
        throw new UnavailableException(
            "the registry "
                + StoredLogins.registry(image)
                + " does not answer the engine at "
                + engine.address()
                + " within "
                + ANSWER_LIMIT.toSeconds()
                + " s; check that the registry is running and that the engine can reach it",
            failure);
      }
      throw new UnavailableException(
          "the container engine at "
              + engine.address()
              + " does not answer: "
              + EngineFailures.text(failure),
          failure);
    }
    if (answer.status() != 200) {
      throw refused(image, answer);
    }
    JsonNode descriptor = answer.json().path("Descriptor");
    return new ResolvedImage(
        descriptor.path("digest").asText(),
        descriptor.path("mediaType").asText(),
        descriptor.path("size").asLong(),
        platforms(answer.json().path("Platforms")));
  }

  private static SwarmException refused(String image, Answer answer) {
    String text = answer.json().path("message").asText();
    String said = "image " + image + ": " + text;
    if (answer.status() == 401 || answer.status() == 403 || DENIED.matcher(text).find()) {
      return new PermissionDeniedException(said);
    }
    return answer.status() == 404 || UNKNOWN.matcher(text).find()
        ? new NotFoundException(said)
        : new UnavailableException(said);
  }

  private static List<Platform> platforms(JsonNode list) {
    List<Platform> platforms = new ArrayList<>();
    for (JsonNode each : list) {
      String os = each.path("os").asText();
      // Attestation manifests have the OS "unknown" and are not platforms.
      if (!os.isEmpty() && !os.equals("unknown")) {
        platforms.add(new Platform(os, HostFacts.architecture(each.path("architecture").asText())));
      }
    }
    return platforms;
  }

  @Override
  public void close() {
    work.close();
    loop.close();
    engine.close();
  }
}
