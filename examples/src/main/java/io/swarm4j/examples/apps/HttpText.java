package io.swarm4j.examples.apps;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/**
 * A raw HTTP/1.1 message with a start line, headers and a body of known length. Reading limits the
 * size of a message, because the sender is not trusted.
 */
record HttpText(String firstLine, Map<String, String> headers, byte[] body) {
  private static final int HEAD_BYTES = 8_192;
  private static final int BODY_BYTES = 1 << 20;

  /**
   * Reads one message from a stream.
   *
   * @throws EOFException if the peer closed the connection before the first byte
   * @throws IOException if the message is truncated, malformed or too large
   */
  static HttpText read(InputStream in) throws IOException {
    String[] lines = head(in).split("\r?\n");
    Map<String, String> headers = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    for (int i = 1; i < lines.length; i++) {
      int colon = lines[i].indexOf(':');
      if (colon <= 0) {
        throw new ProtocolException("the message has a malformed header: " + lines[i]);
      }
      headers.put(lines[i].substring(0, colon), lines[i].substring(colon + 1).strip());
    }
    int length = length(headers.getOrDefault("Content-Length", "0"));
    byte[] body = in.readNBytes(length);
    if (body.length < length) {
      throw new ProtocolException(
          "the connection was closed after "
              + body.length
              + " of "
              + length
              + " bytes of the body");
    }
    return new HttpText(lines[0], headers, body);
  }

  private static String head(InputStream in) throws IOException {
    StringBuilder head = new StringBuilder();
    while (true) {
      int next = in.read();
      if (next < 0) {
        throw head.length() == 0
            ? new EOFException("the connection was closed")
            : new ProtocolException("the connection was closed within a message");
      }
      head.append((char) next);
      if (next == '\n' && isOver(head)) {
        return head.toString();
      }
      if (head.length() > HEAD_BYTES) {
        throw new ProtocolException("the headers are longer than " + HEAD_BYTES + " bytes");
      }
    }
  }

  private static boolean isOver(CharSequence head) {
    int end = head.length();
    return (end >= 2 && head.charAt(end - 2) == '\n')
        || (end >= 3 && head.charAt(end - 2) == '\r' && head.charAt(end - 3) == '\n');
  }

  private static int length(String text) throws ProtocolException {
    if (!text.matches("[0-9]{1,9}") || Integer.parseInt(text) > BODY_BYTES) {
      throw new ProtocolException(
          "Content-Length is " + text + ", but must be a number from 0 to " + BODY_BYTES);
    }
    return Integer.parseInt(text);
  }

  /** Returns whether the connection stays open after this message. */
  boolean keepsAlive() {
    return firstLine.contains("HTTP/1.1") && !"close".equalsIgnoreCase(headers.get("Connection"));
  }

  /** Writes a message in a single write, converting the line breaks in {@code head} to CRLF. */
  static void write(OutputStream out, String head, byte[] body) throws IOException {
    byte[] start = head.replace("\n", "\r\n").getBytes(StandardCharsets.ISO_8859_1);
    byte[] message = new byte[start.length + body.length];
    System.arraycopy(start, 0, message, 0, start.length);
    System.arraycopy(body, 0, message, start.length, body.length);
    out.write(message);
    out.flush();
  }
}
