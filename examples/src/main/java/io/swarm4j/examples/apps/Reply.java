package io.swarm4j.examples.apps;

import org.jspecify.annotations.Nullable;

/**
 * An HTTP response of a sample application.
 *
 * @param status the HTTP status code
 * @param type the media type
 * @param body the body as text
 * @param afterwards an action to run after the response has been sent, or null for none
 */
public record Reply(int status, String type, String body, @Nullable Runnable afterwards) {
  private static final String JSON = "application/json";
  private static final String TEXT = "text/plain";

  /** Returns a plain-text response with status 200. */
  static Reply text(String body) {
    return text(200, body);
  }

  /** Returns a plain-text response with the given status. */
  static Reply text(int status, String body) {
    return new Reply(status, TEXT, body + "\n", null);
  }

  /** Returns a JSON response with status 200. */
  static Reply json(String body) {
    return new Reply(200, JSON, body + "\n", null);
  }

  /** Returns a copy of this response that runs an action after it has been sent. */
  Reply then(Runnable action) {
    return new Reply(status, type, body, action);
  }

  /** Returns whether the status code is in the 2xx range. */
  public boolean isOk() {
    return status / 100 == 2;
  }
}
