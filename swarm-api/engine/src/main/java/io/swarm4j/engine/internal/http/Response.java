package io.swarm4j.engine.internal.http;

import java.util.LinkedHashMap;
import java.util.Map;

/** An HTTP response, which is either complete, streamed, or a takeover of the connection. */
public sealed interface Response {

  /** Returns the HTTP status code. */
  int status();

  /** Returns the response headers, other than those that the server adds automatically. */
  Map<String, String> headers();

  /** Returns a copy of this response with the given header added or replaced. */
  Response withHeader(String name, String value);

  /** A response whose complete body is in memory. */
  @SuppressWarnings("ArrayRecordComponent") // The body may be megabytes, so it is not copied.
  record Whole(int status, Map<String, String> headers, byte[] body) implements Response {
    @Override
    public Whole withHeader(String name, String value) {
      return new Whole(status, with(headers, name, value), body);
    }
  }

  /**
   * A response whose body is written incrementally, until its source ends the stream or the client
   * disconnects.
   */
  record Streamed(int status, Map<String, String> headers, Source source) implements Response {
    @Override
    public Streamed withHeader(String name, String value) {
      return new Streamed(status, with(headers, name, value), source);
    }
  }

  /**
   * A response that hijacks the connection for raw bytes in both directions, as exec and attach
   * require. The status is 101 if the client requested an upgrade, and 200 otherwise.
   */
  record TakenOver(Map<String, String> headers, Takeover takeover) implements Response {
    @Override
    public int status() {
      return 101;
    }

    @Override
    public TakenOver withHeader(String name, String value) {
      return new TakenOver(with(headers, name, value), takeover);
    }
  }

  /** Produces the body of a streamed response. */
  @FunctionalInterface
  interface Source {
    /**
     * Starts writing the body to the sink. The server calls this method once, after it has queued
     * the response headers.
     */
    void start(Sink sink);
  }

  /** Handles a hijacked connection, which carries raw bytes instead of HTTP. */
  @FunctionalInterface
  interface Takeover {
    /**
     * Starts handling the connection. The server calls this method once, after it has written the
     * response headers.
     *
     * @param out the sink for bytes to the client
     * @return the receiver of the bytes that the client sends
     */
    Incoming start(Sink out);
  }

  /**
   * Receives the bytes that a client sends over a hijacked connection. All calls are made on the
   * same thread.
   */
  interface Incoming {
    /** Called with the next bytes from the client. The receiver may keep the array. */
    void received(byte[] bytes);

    /** Called when the client has closed its output or the connection. */
    void ended();
  }

  /** Returns a complete response with the given content type and body. */
  static Whole of(int status, String contentType, byte[] body) {
    return new Whole(status, Map.of("Content-Type", contentType), body);
  }

  /** Returns a response without a body. */
  static Whole empty(int status) {
    return new Whole(status, Map.of(), new byte[0]);
  }

  private static Map<String, String> with(Map<String, String> headers, String name, String value) {
    Map<String, String> more = new LinkedHashMap<>(headers);
    more.put(name, value);
    return more;
  }
}
