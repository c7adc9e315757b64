package io.swarm4j.engine.internal.dashboard;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Controls a headless Chromium through WebDriver. */
final class Browser implements AutoCloseable {
  private static final ObjectMapper MAPPER = new ObjectMapper();
  private static final Duration TIMEOUT = Duration.ofSeconds(60);
  private static final int MAX_STARTS = 5;
  static final JsonNode DOWN =
      MAPPER.createObjectNode().put("type", "pointerDown").put("button", 0);
  static final JsonNode UP = MAPPER.createObjectNode().put("type", "pointerUp").put("button", 0);

  private final Process driver;
  private final URI base;
  private final HttpClient client = HttpClient.newHttpClient();
  private final String session;

  private Browser(Process driver, int port, Path folder) {
    this.driver = driver;
    this.base = URI.create("http://127.0.0.1:" + port + "/");
    ObjectNode request = MAPPER.createObjectNode();
    var arguments =
        request.withObject("/capabilities/alwaysMatch/goog:chromeOptions").putArray("args");
    for (String argument :
        new String[] {
          "--headless",
          "--no-sandbox",
          "--disable-gpu",
          "--disable-quic",
          "--no-first-run",
          "--disable-background-networking",
          "--disable-component-update",
          "--disable-sync",
          "--window-size=1280,900",
          "--user-data-dir=" + folder.resolve("profile")
        }) {
      arguments.add(argument);
    }
    session = send("POST", "session", request).at("/sessionId").asText();
  }

  static boolean isInstalled() {
    return isOnPath("chromium") && isOnPath("chromedriver");
  }

  private static boolean isOnPath(String program) {
    for (String folder : System.getenv("PATH").split(java.io.File.pathSeparator)) {
      if (Files.isExecutable(Path.of(folder, program))) {
        return true;
      }
    }
    return false;
  }

  /**
   * Starts the browser. The start is retried, because chromedriver picks a free IPv6 port and exits
   * if the same IPv4 port is in use.
   */
  static Browser start(Path folder) {
    List<String> said = new ArrayList<>();
    try {
      for (int i = 0; i < MAX_STARTS; i++) {
        Process driver =
            new ProcessBuilder("chromedriver", "--port=0").redirectErrorStream(true).start();
        BufferedReader lines =
            new BufferedReader(new InputStreamReader(driver.getInputStream(), UTF_8));
        for (String line = lines.readLine(); line != null; line = lines.readLine()) {
          said.add(line);
          if (line.contains("started successfully on port ")) {
            String port = line.replaceFirst(".* on port (\\d+).*", "$1");
            return new Browser(driver, Integer.parseInt(port), folder);
          }
        }
      }
      throw new IllegalStateException("chromedriver did not start: " + said);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  void open(String address) {
    send("POST", "session/" + session + "/url", MAPPER.createObjectNode().put("url", address));
  }

  /** Emulates a screen of the given width, with the colour scheme "light" or "dark". */
  void show(int width, String colours) {
    ObjectNode size = MAPPER.createObjectNode().put("width", width).put("height", 850);
    command(
        "Emulation.setDeviceMetricsOverride",
        size.put("deviceScaleFactor", 1).put("mobile", width < 500));
    ObjectNode media = MAPPER.createObjectNode();
    media
        .putArray("features")
        .addObject()
        .put("name", "prefers-color-scheme")
        .put("value", colours);
    command("Emulation.setEmulatedMedia", media);
  }

  private void command(String name, ObjectNode parameters) {
    ObjectNode request = MAPPER.createObjectNode().put("cmd", name).set("params", parameters);
    send("POST", "session/" + session + "/goog/cdp/execute", request);
  }

  /**
   * Sends a key press to the focused element. Special keys use WebDriver's codes, such as U+E004
   * for Tab.
   */
  void press(String key) {
    ObjectNode request = MAPPER.createObjectNode();
    ObjectNode keyboard =
        request.putArray("actions").addObject().put("type", "key").put("id", "keys");
    var actions = keyboard.putArray("actions");
    actions.addObject().put("type", "keyDown").put("value", key);
    actions.addObject().put("type", "keyUp").put("value", key);
    send("POST", "session/" + session + "/actions", request);
  }

  /** Performs mouse actions, such as those of {@link #moveTo}, {@link #DOWN} and {@link #UP}. */
  void mouse(JsonNode... actions) {
    ObjectNode request = MAPPER.createObjectNode();
    ObjectNode mouse =
        request.putArray("actions").addObject().put("type", "pointer").put("id", "mouse");
    mouse.putArray("actions").addAll(List.of(actions));
    send("POST", "session/" + session + "/actions", request);
  }

  /** Returns the action that moves the mouse to a share of an element's width. */
  JsonNode moveTo(String selector, double share) {
    JsonNode box = run("return document.querySelector('" + selector + "').getBoundingClientRect()");
    return MAPPER
        .createObjectNode()
        .put("type", "pointerMove")
        .put("x", (int) (box.get("x").asDouble() + share * box.get("width").asDouble()))
        .put("y", (int) (box.get("y").asDouble() + box.get("height").asDouble() / 2));
  }

  /** Opens a further window, switches to it, and returns its handle. All windows stay visible. */
  String newWindow() {
    ObjectNode kind = MAPPER.createObjectNode().put("type", "window");
    String handle = send("POST", "session/" + session + "/window/new", kind).get("handle").asText();
    switchTo(handle);
    return handle;
  }

  void switchTo(String handle) {
    send("POST", "session/" + session + "/window", MAPPER.createObjectNode().put("handle", handle));
  }

  /** Returns the text that an element shows. */
  String text(String selector) {
    return run("return " + textOf(selector)).asText();
  }

  /** Waits until the text that an element shows has a match of a regular expression. */
  void awaitText(String selector, String pattern) {
    await(
        "return new RegExp("
            + MAPPER.getNodeFactory().textNode(pattern)
            + ").test("
            + textOf(selector)
            + ")");
  }

  private static String textOf(String selector) {
    return "[...document.querySelectorAll('"
        + selector
        + "')].filter(node => node.checkVisibility()).map(node => node.innerText).join('\\n')";
  }

  /** Runs a script in the page and returns its result. */
  JsonNode run(String script) {
    ObjectNode request = MAPPER.createObjectNode().put("script", script);
    request.putArray("args");
    return send("POST", "session/" + session + "/execute/sync", request);
  }

  /** Waits until a script returns true. */
  void await(String script) {
    long end = System.nanoTime() + TIMEOUT.toNanos();
    while (!run(script).asBoolean()) {
      if (System.nanoTime() > end) {
        throw new AssertionError(
            "never true: " + script + "; page: " + run("return document.body.innerText").asText());
      }
    }
  }

  /** Saves a screenshot in the build directory. */
  void screenshot(String name) {
    byte[] png =
        Base64.getDecoder()
            .decode(send("GET", "session/" + session + "/screenshot", null).asText());
    try {
      Path target = Path.of(System.getProperty("swarm4j.build.directory", "target"), "screenshots");
      Files.createDirectories(target);
      Files.write(target.resolve(name), png);
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    }
  }

  private JsonNode send(String method, String path, JsonNode body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(base.resolve(path))
            .timeout(TIMEOUT)
            .method(
                method,
                body == null
                    ? HttpRequest.BodyPublishers.noBody()
                    : HttpRequest.BodyPublishers.ofString(body.toString()));
    try {
      HttpResponse<byte[]> answer =
          client.send(request.build(), HttpResponse.BodyHandlers.ofByteArray());
      JsonNode value = MAPPER.readTree(answer.body()).get("value");
      if (answer.statusCode() != 200) {
        throw new IllegalStateException(path + ": " + value);
      }
      return value;
    } catch (IOException failed) {
      throw new UncheckedIOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException(stop);
    }
  }

  @Override
  public void close() {
    try {
      send("DELETE", "session/" + session, null);
    } finally {
      driver.destroy();
      try {
        if (!driver.waitFor(10, TimeUnit.SECONDS)) {
          driver.destroyForcibly();
        }
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
      }
    }
  }
}
