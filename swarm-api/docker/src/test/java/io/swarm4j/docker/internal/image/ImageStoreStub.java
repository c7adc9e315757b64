package io.swarm4j.docker.internal.image;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.swarm4j.docker.EngineAddress;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Stands in for the containerd image store of an engine, in which an image's id is its digest, and
 * for a registry. {@link ImageStoreStubTest} compares it with a real engine.
 */
final class ImageStoreStub implements AutoCloseable {
  static final String PASSWORD = "right";
  private static final ObjectMapper JSON = new ObjectMapper();

  /** How the engine ends a pull. */
  enum Fate {
    SUCCEEDS,
    /** The registry is down. */
    REFUSED,
    /** The response ends without a result, and no image is stored. */
    CUT_EARLY,
    /** The response ends without a result, although the image is stored. */
    CUT_LATE
  }

  /**
   * The image id of each reference that the registry has. Those with "private" need the password.
   */
  final Map<String, String> registry = new ConcurrentHashMap<>();

  /** The image id of each name on the engine. */
  final Map<String, String> names = new ConcurrentSkipListMap<>();

  final Set<String> images = new ConcurrentSkipListSet<>();

  /** The image id of each exited container. */
  final Map<String, String> containers = new ConcurrentHashMap<>();

  final List<Map<String, Object>> events = new CopyOnWriteArrayList<>();

  /** The ids of the deleted images, in the order of their deletion. */
  final List<String> deleted = new CopyOnWriteArrayList<>();

  /** The requested pulls, with the suffix " with login" for those that had the password. */
  final List<String> pulls = new CopyOnWriteArrayList<>();

  /** Whether the engine poses as Podman, which also finds an image by the end of its name. */
  volatile boolean podman;

  volatile Fate fate = Fate.SUCCEEDS;

  /** Whether loads and pulls stamp an image, which they do not in Docker's classic image store. */
  volatile boolean stampsPulls = true;

  /** Runs when a pull has been requested, before the registry answers. */
  volatile Runnable beforeDownload = () -> {};

  /** Runs when an image has arrived, before its pull is answered. */
  volatile Runnable afterDownload = () -> {};

  private final Map<String, Instant> stamps = new ConcurrentHashMap<>();
  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  ImageStoreStub() throws IOException {
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  static String id(int number) {
    return String.format(Locale.ROOT, "sha256:%064x", number);
  }

  EngineAddress address() {
    return EngineAddress.of("tcp://127.0.0.1:" + server.getAddress().getPort());
  }

  /** Does what {@code docker load} does. */
  void load(String name, String id) {
    store(name, id, stampsPulls);
    log("load", id, id);
  }

  /** Does what {@code docker tag} does, and what {@code docker build} does for a new id. */
  void tag(String name, String id) {
    store(name, id, !id.equals(names.get(name)));
    log("tag", id, name);
  }

  /** Does what {@code docker pull} does with a valid login. */
  void pull(String name) {
    store(name, Objects.requireNonNullElse(registry.get(name), names.get(name)), stampsPulls);
    log("pull", name, ImageStore.repository(name));
  }

  private void store(String name, String id, boolean stamped) {
    String former = names.put(name, id);
    images.add(id);
    if (stamped) {
      stamps.put(id, Instant.now());
    }
    if (stampsPulls && former != null && !former.equals(id)) {
      stamps.put(former, Instant.now());
    }
  }

  private void log(String action, String actor, String name) {
    Instant now = Instant.now();
    events.add(
        Map.of(
            "Action",
            action,
            "Actor",
            Map.of("ID", actor, "Attributes", Map.of("name", name)),
            "timeNano",
            now.getEpochSecond() * 1_000_000_000 + now.getNano()));
  }

  /** Returns the names of an image, including the digest that each of its tags implies. */
  Set<String> namesOf(String id) {
    Set<String> all = new TreeSet<>();
    names.forEach((name, image) -> {
      if (image.equals(id)) {
        all.addAll(List.of(name, ImageStore.repository(name) + "@" + id));
      }
    });
    return all;
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().replaceFirst("^/v[0-9.]+", "");
    String header = exchange.getRequestHeaders().getFirst("X-Registry-Auth");
    boolean loggedIn =
        header != null
            && new String(Base64.getUrlDecoder().decode(header), UTF_8).contains(PASSWORD);
    List<?> values;
    if (path.equals("/_ping")) {
      values = List.of("OK");
    } else if (path.equals("/info")) {
      values = List.of(Map.of("SystemTime", Instant.now().toString()));
    } else if (path.equals("/plugins")) {
      values = List.of(List.of());
    } else if (path.equals("/events")) {
      values = events;
    } else if (path.equals("/images/json")) {
      values = List.of(images.stream().map(this::describe).toList());
    } else if (path.equals("/containers/json")) {
      List<Object> all = new ArrayList<>();
      containers.forEach((id, of) -> all.add(Map.of("Id", id, "ImageID", of, "State", "exited")));
      values = List.of(all);
    } else if (path.equals("/images/create")) {
      values = answerPull(exchange.getRequestURI().getQuery(), loggedIn);
    } else if (path.startsWith("/distribution/")) {
      values =
          fate != Fate.REFUSED && (loggedIn || !path.contains("private"))
              ? List.of(Map.of())
              : null;
    } else if (exchange.getRequestMethod().equals("DELETE")) {
      values = delete(path.substring("/images/".length()));
    } else {
      String id = find(path.substring("/images/".length(), path.length() - "/json".length()));
      values = id == null ? null : List.of(describe(id));
    }
    StringBuilder text = new StringBuilder();
    for (Object value :
        values == null ? List.of(Map.of("message", "unauthorized or unknown")) : values) {
      text.append(JSON.writeValueAsString(value)).append('\n');
    }
    byte[] bytes = text.toString().getBytes(UTF_8);
    exchange.getResponseHeaders().add("Api-Version", "1.46");
    if (podman) {
      exchange.getResponseHeaders().add("Libpod-Api-Version", "5.8.2");
    }
    // On a reused connection, the delayed acknowledgement of the headers would hold back the body.
    exchange.getResponseHeaders().add("Connection", "close");
    exchange.sendResponseHeaders(values == null ? 404 : 200, bytes.length == 0 ? -1 : bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  /** Like Docker's classic image store, it does not ask the registry for a digest that it has. */
  private List<?> answerPull(String query, boolean loggedIn) {
    String tag = query.replaceFirst(".*tag=([^&]*).*", "$1");
    String name =
        query.replaceFirst(".*fromImage=([^&]*).*", "$1") + (tag.contains(":") ? "@" : ":") + tag;
    pulls.add(name + (loggedIn ? " with login" : ""));
    beforeDownload.run();
    Map<String, String> begun = Map.of("status", "Pulling from " + name);
    boolean cached = name.contains("@") && names.containsKey(name);
    if (fate == Fate.CUT_EARLY) {
      return List.of(begun);
    } else if (!cached
        && (fate == Fate.REFUSED
            || !registry.containsKey(name)
            || (name.contains("private") && !loggedIn))) {
      return null;
    }
    pull(name);
    String id = names.get(name);
    afterDownload.run();
    return fate == Fate.CUT_LATE
        ? List.of(begun)
        : List.of(begun, Map.of("status", "Digest: " + id), Map.of("status", "Status: Downloaded"));
  }

  private String find(String name) {
    return images.stream()
        .filter(id ->
            id.equals(name)
                || namesOf(id).stream()
                    .anyMatch(own -> own.equals(name) || (podman && own.endsWith("/" + name))))
        .findFirst()
        .orElse(null);
  }

  private Map<String, Object> describe(String id) {
    Set<String> all = namesOf(id);
    return Map.of(
        "Id", id,
        "RepoTags", all.stream().filter(names::containsKey).toList(),
        "RepoDigests", all.stream().filter(each -> each.contains("@")).toList(),
        "Metadata", Map.of("LastTagTime", stamps.getOrDefault(id, Instant.EPOCH).toString()));
  }

  private List<?> delete(String name) {
    String id = find(name);
    if (id == null) {
      return null;
    }
    names.remove(name);
    if (!names.containsValue(id)) {
      images.remove(id);
      stamps.remove(id);
      deleted.add(id);
    }
    return List.of(List.of());
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
