package io.swarm4j.docker.internal.client;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.github.dockerjava.core.RemoteApiVersion;
import com.github.dockerjava.transport.DockerHttpClient;
import com.github.dockerjava.transport.DockerHttpClient.Request;
import com.github.dockerjava.transport.DockerHttpClient.Response;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Chooses an API version that the engine accepts and adds it to each request, because docker-java
 * does not negotiate versions. The version is negotiated again if the engine is upgraded or
 * replaced. This class is thread-safe, and its requests block.
 */
final class VersionNegotiation {
  private static final Logger LOG = LoggerFactory.getLogger(VersionNegotiation.class);
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The preferred API version, which is the first that supports all mount options. The engine
   * rejects these options in requests with an older version.
   */
  private static final RemoteApiVersion PREFERRED = RemoteApiVersion.create(1, 46);

  private static final RemoteApiVersion OLDEST = RemoteApiVersion.create(1, 40);

  /** The version for Podman's native {@code /libpod} endpoints, which are versioned separately. */
  private static final String LIBPOD = "v4.0.0";

  private final EngineAddress address;
  private final DockerHttpClient http;

  private volatile RemoteApiVersion theirNewest = OLDEST;
  private volatile RemoteApiVersion theirOldest = OLDEST;
  private volatile boolean podman;

  VersionNegotiation(EngineAddress address, DockerHttpClient http) {
    this.address = address;
    this.http = http;
  }

  /**
   * Pings the engine, and records the newest API version that it supports and whether it is Podman.
   *
   * @throws UnavailableException if the engine's API version is too old
   * @throws RuntimeException if the engine does not answer
   */
  @SuppressWarnings("ReferenceEquality") // The unknown version is a singleton.
  void ping() {
    try (Response response = http.execute(get("/_ping"))) {
      if (response.getStatusCode() != 200) {
        throw new IllegalStateException(
            "the engine answered a ping with HTTP status " + response.getStatusCode());
      }
      String spoken = response.getHeader("Api-Version");
      RemoteApiVersion newest = RemoteApiVersion.parseConfigWithDefault(spoken);
      if (newest == RemoteApiVersion.unknown() || !newest.isGreaterOrEqual(OLDEST)) {
        throw new UnavailableException(
            "the container engine at "
                + address
                + " supports version '"
                + (spoken == null ? "" : spoken)
                + "' of the Engine API, but "
                + OLDEST.getVersion()
                + " (Docker 19.03) or newer is needed; upgrade the engine");
      }
      theirNewest = newest;
      podman = response.getHeader("Libpod-Api-Version") != null;
    }
  }

  boolean isPodman() {
    return podman;
  }

  /**
   * Returns whether the engine supports at least the given API version. That version may be newer
   * than the version that requests use.
   */
  boolean supportsApi(int major, int minor) {
    return theirNewest.isGreaterOrEqual(RemoteApiVersion.create(major, minor));
  }

  /** Returns the API version that is used in request paths, such as {@code v1.41}. */
  String version() {
    RemoteApiVersion oldest = theirOldest;
    RemoteApiVersion newest = theirNewest;
    RemoteApiVersion wanted = oldest.isGreater(PREFERRED) ? oldest : PREFERRED;
    return (wanted.isGreater(newest) ? newest : wanted).asWebPathPart();
  }

  /**
   * Wraps a client so that each request path is prefixed with the API version. After a response
   * with status 400, the version is negotiated again, and the request is repeated if the version
   * has changed.
   */
  DockerHttpClient versioned(DockerHttpClient plain) {
    return new DockerHttpClient() {
      @Override
      public Response execute(Request request) {
        String tried = version();
        Response response = plain.execute(in(tried, request));
        if (response.getStatusCode() != 400 || renegotiate().equals(tried)) {
          return response;
        }
        response.close();
        return plain.execute(in(version(), request));
      }

      @Override
      public void close() throws IOException {
        plain.close();
      }
    };
  }

  private String renegotiate() {
    try {
      ping();
      try (Response response = http.execute(get("/version"))) {
        JsonNode oldest = JSON.readTree(response.getBody()).path("MinAPIVersion");
        theirOldest = oldest.isTextual() ? RemoteApiVersion.parseConfig(oldest.asText()) : OLDEST;
      }
    } catch (IOException | RuntimeException failure) {
      LOG.debug("the API versions of engine={} could not be determined", address, failure);
    }
    return version();
  }

  private static Request in(String version, Request request) {
    String prefix = request.path().startsWith("/libpod/") ? LIBPOD : version;
    return Request.builder().from(request).path("/" + prefix + request.path()).build();
  }

  private static Request get(String path) {
    return Request.builder().method(Request.Method.GET).path(path).build();
  }
}
