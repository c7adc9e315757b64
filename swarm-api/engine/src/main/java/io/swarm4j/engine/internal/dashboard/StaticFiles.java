package io.swarm4j.engine.internal.dashboard;

import io.swarm4j.engine.internal.http.Response;
import java.io.IOException;
import java.io.InputStream;
import java.util.Set;

/** Serves the dashboard's static files (HTML, CSS, JavaScript and the icon) from the class path. */
final class StaticFiles {
  private static final Set<String> NAMES =
      Set.of(
          "index.html",
          "icon.svg",
          "style.css",
          "panel.css",
          "address.js",
          "app.js",
          "colours.js",
          "dom.js",
          "events.js",
          "filter.js",
          "log.js",
          "nodes.js",
          "panel.js",
          "rollout.js",
          "services.js",
          "server.js",
          "state.js",
          "subjects.js",
          "swarm.js",
          "tasks.js",
          "theme.js",
          "time.js",
          "timeline.js",
          "usage.js",
          "words.js");

  private StaticFiles() {}

  static boolean has(String name) {
    return NAMES.contains(name);
  }

  static Response of(String name) {
    try (InputStream in = StaticFiles.class.getResourceAsStream(name)) {
      if (in == null) {
        throw new IllegalStateException(
            "the dashboard resource " + name + " is missing from the class path");
      }
      return Response.of(200, type(name), in.readAllBytes())
          .withHeader("Cache-Control", "no-cache")
          .withHeader("X-Content-Type-Options", "nosniff")
          .withHeader("Referrer-Policy", "no-referrer")
          .withHeader(
              "Content-Security-Policy",
              "default-src 'self'; frame-ancestors 'none'; base-uri 'none'; form-action 'none'");
    } catch (IOException broken) {
      throw new IllegalStateException("the dashboard resource " + name + " cannot be read", broken);
    }
  }

  private static String type(String name) {
    return switch (name.substring(name.lastIndexOf('.') + 1)) {
      case "js" -> "text/javascript; charset=utf-8";
      case "css" -> "text/css; charset=utf-8";
      case "svg" -> "image/svg+xml";
      default -> "text/html; charset=utf-8";
    };
  }
}
