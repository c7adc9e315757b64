package io.swarm4j.docker;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Stands in for the images of an engine, and for a registry with one private repository. */
final class ImageStoreStub implements AutoCloseable {
  static final String PASSWORD = "right";
  private static final ObjectMapper JSON = new ObjectMapper();

  /**
   * The image id of each reference that the registry has. Those with "private" need the password.
   */
  final Map<String, String> registry = new ConcurrentHashMap<>();

  /** The image id of each name on the engine. */
  final Map<String, String> names = new ConcurrentHashMap<>();

  final Set<String> images = ConcurrentHashMap.newKeySet();
  final Set<String> imagesOfContainers = ConcurrentHashMap.newKeySet();

  /** Runs when an image has arrived, before its pull is answered. */
  volatile Runnable afterDownload = () -> {};

  private final HttpServer server =
      HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
  private final ExecutorService threads = Executors.newCachedThreadPool();

  ImageStoreStub() throws IOException {
    server.createContext("/", this::answer);
    server.setExecutor(threads);
    server.start();
  }

  static String id(int number) {
    return "sha256:" + Integer.toString(number).repeat(64);
  }

  EngineAddress address() {
    return EngineAddress.of("tcp://127.0.0.1:" + server.getAddress().getPort());
  }

  void load(String name, String id) {
    names.put(name, id);
    images.add(id);
  }

  private void answer(HttpExchange exchange) throws IOException {
    String path = exchange.getRequestURI().getPath().replaceFirst("^/v[0-9.]+", "");
    String header = exchange.getRequestHeaders().getFirst("X-Registry-Auth");
    boolean loggedIn =
        header != null
            && new String(Base64.getUrlDecoder().decode(header), UTF_8).contains(PASSWORD);
    Object body;
    if (path.equals("/_ping")) {
      body = "OK";
    } else if (path.equals("/images/json")) {
      body = images.stream().map(id -> Map.of("Id", id)).toList();
    } else if (path.equals("/containers/json")) {
      body = imagesOfContainers.stream().map(id -> Map.of("ImageID", id)).toList();
    } else if (path.equals("/images/create")) {
      body = pull(exchange.getRequestURI().getQuery(), loggedIn);
    } else if (path.startsWith("/distribution/")) {
      body = loggedIn ? Map.of() : null;
    } else if (exchange.getRequestMethod().equals("DELETE")) {
      body = delete(path.substring("/images/".length()));
    } else {
      body = inspect(path.substring("/images/".length(), path.length() - "/json".length()));
    }
    byte[] bytes =
        JSON.writeValueAsBytes(body == null ? Map.of("message", "unauthorized or unknown") : body);
    exchange.getResponseHeaders().add("Api-Version", "1.46");
    exchange.sendResponseHeaders(body == null ? 404 : 200, bytes.length);
    exchange.getResponseBody().write(bytes);
    exchange.close();
  }

  /** Like a real engine, it does not ask the registry for a digest that it has. */
  private Object pull(String query, boolean loggedIn) {
    String tag = query.replaceFirst(".*tag=([^&]*).*", "$1");
    String name =
        query.replaceFirst(".*fromImage=([^&]*).*", "$1") + (tag.contains(":") ? "@" : ":") + tag;
    if (!(name.contains("@") && names.containsKey(name))) {
      if (!registry.containsKey(name) || (name.contains("private") && !loggedIn)) {
        return null;
      }
      load(name, registry.get(name));
      afterDownload.run();
    }
    return Map.of("status", "Status: Downloaded newer image");
  }

  private Object inspect(String name) {
    String id = names.getOrDefault(name, name);
    List<String> all = names.keySet().stream().filter(each -> id.equals(names.get(each))).toList();
    return images.contains(id)
        ? Map.of(
            "Id",
            id,
            "RepoTags",
            all.stream().filter(each -> !each.contains("@")).toList(),
            "RepoDigests",
            all.stream().filter(each -> each.contains("@")).toList())
        : null;
  }

  private Object delete(String name) {
    String id = Objects.requireNonNullElse(names.remove(name), name);
    return names.containsValue(id) || images.remove(id) ? List.of() : null;
  }

  @Override
  public void close() {
    server.stop(0);
    threads.shutdownNow();
  }
}
