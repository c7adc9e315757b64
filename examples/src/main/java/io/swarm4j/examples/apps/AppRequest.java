package io.swarm4j.examples.apps;

import java.net.SocketAddress;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The parts of an HTTP request that the sample applications use.
 *
 * @param path the decoded path, without the query
 * @param query the decoded query parameters
 * @param local the server's address of the connection
 * @param remote the client's address of the connection
 */
record AppRequest(
    String path, Map<String, String> query, SocketAddress local, SocketAddress remote) {

  /** Returns the part of the path that follows {@code prefix}. */
  String after(String prefix) {
    return path.substring(prefix.length());
  }

  /**
   * Parses a request target such as {@code /calc/divide?numerator=6&denominator=2}.
   *
   * @throws IllegalArgumentException if the target contains a malformed escape sequence
   */
  static AppRequest of(String target, SocketAddress local, SocketAddress remote) {
    int mark = target.indexOf('?');
    String path = mark < 0 ? target : target.substring(0, mark);
    Map<String, String> query = new LinkedHashMap<>();
    if (mark >= 0) {
      for (String pair : target.substring(mark + 1).split("&")) {
        int equals = pair.indexOf('=');
        query.put(
            decoded(equals < 0 ? pair : pair.substring(0, equals)),
            equals < 0 ? "" : decoded(pair.substring(equals + 1)));
      }
    }
    return new AppRequest(decoded(path), Collections.unmodifiableMap(query), local, remote);
  }

  private static String decoded(String text) {
    return URLDecoder.decode(text, StandardCharsets.UTF_8);
  }
}
