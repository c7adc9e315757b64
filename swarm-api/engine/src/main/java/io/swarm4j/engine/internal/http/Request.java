package io.swarm4j.engine.internal.http;

import io.netty.handler.codec.http.QueryStringEncoder;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An HTTP request whose body has been received completely, unless it is an {@link Upload}.
 *
 * @param method the HTTP method, such as {@code GET}
 * @param segments the decoded segments of the path
 * @param isFolder whether the path ends with a slash
 * @param query the query parameters
 * @param headers the first value of each header, keyed by lower-case name
 * @param body the body, which must not be modified
 * @param local whether the request arrived over a Unix socket
 * @param certificate the certificate that the client presented in the TLS handshake, or null if
 *     there is none
 * @param upload the body of a request that uploads an archive, and otherwise null
 */
@SuppressWarnings("ArrayRecordComponent") // The body may be megabytes, so it is not copied.
public record Request(
    String method,
    List<String> segments,
    boolean isFolder,
    Query query,
    Map<String, String> headers,
    byte[] body,
    boolean local,
    @Nullable X509Certificate certificate,
    @Nullable Upload upload) {

  /** Creates a request that arrived over TCP from a client without a certificate. */
  public Request(
      String method,
      List<String> segments,
      boolean isFolder,
      Query query,
      Map<String, String> headers,
      byte[] body) {
    this(method, segments, isFolder, query, headers, body, false, null, null);
  }

  /**
   * Returns the value of a header, or null if the header is absent. The case of the name is
   * ignored.
   */
  public @Nullable String header(String name) {
    return headers.get(name.toLowerCase(Locale.ROOT));
  }

  /** Returns a copy of this request without the first segment of its path. */
  public Request withoutFirstSegment() {
    return new Request(
        method,
        segments.subList(1, segments.size()),
        isFolder,
        query,
        headers,
        body,
        local,
        certificate,
        upload);
  }

  /**
   * Returns a copy of this request with a query parameter replaced. A null value removes the
   * parameter.
   */
  public Request withParameter(String name, @Nullable String value) {
    Map<String, List<String>> values = new TreeMap<>(query.values());
    values.compute(name, (_, _) -> value == null ? null : List.of(value));
    return new Request(
        method, segments, isFolder, new Query(values), headers, body, local, certificate, upload);
  }

  /** Returns the path and the URL-encoded query, for use in an HTTP request line. */
  public String target() {
    QueryStringEncoder encoder = new QueryStringEncoder(path());
    query.values().forEach((name, values) -> values.forEach(v -> encoder.addParam(name, v)));
    return encoder.toString();
  }

  /** Returns the decoded path, for use in messages. */
  public String path() {
    return "/" + String.join("/", segments);
  }
}
