package io.swarm4j.docker.internal.client;

import java.util.regex.Pattern;

/** Decides how long the engine may take for a request, as a multiple of the answer limit. */
enum RequestKind {
  /** A request whose whole response must arrive within the answer limit. */
  CALL(1),

  /** A call for which the engine copies or deletes files, or waits for a container. */
  SLOW_CALL(4),

  /** A finite stream of any size, such as an archive. Only the engine's silence is limited. */
  TRANSFER(4),

  /** A stream whose headers arrive at once, and whose body may stay silent for ever. */
  STREAM(1),

  /** A pull or a build, which is a stream whose headers arrive only with its first output. */
  SLOW_STREAM(10);

  private static final Pattern SLOW_CALLS =
      Pattern.compile(
          "DELETE .*|POST \\S*/(create|start|stop|restart|prune)(\\?.*)?|POST .*condition=removed");
  private static final Pattern TRANSFERS =
      Pattern.compile("\\w+ \\S*/containers/[^/]+/(archive|logs)\\?.*");
  private static final Pattern STREAMS =
      Pattern.compile(
          "GET /[^/]+/(events(?!.*[?&]until=)|containers/[^/]+/logs(?=.*follow=true))(\\?.*)?"
              + "|POST \\S*/(exec/[^/]+/start|containers/[^/]+/(wait|attach\\?.*))");
  private static final Pattern SLOW_STREAMS =
      Pattern.compile(
          "POST /[^/]+/(build|images/.+/push|images/create(?=.*[?&]fromImage=))(\\?.*)?");

  final int factor;

  RequestKind(int factor) {
    this.factor = factor;
  }

  static RequestKind of(String method, String target) {
    String line = method + " " + target;
    if (SLOW_STREAMS.matcher(line).matches()) {
      return SLOW_STREAM;
    } else if (STREAMS.matcher(line).matches()) {
      return STREAM;
    } else if (TRANSFERS.matcher(line).matches()) {
      return TRANSFER;
    }
    return SLOW_CALLS.matcher(line).matches() ? SLOW_CALL : CALL;
  }

  /** Checks whether one deadline covers the whole exchange, instead of each read and write. */
  boolean isCall() {
    return this == CALL || this == SLOW_CALL;
  }

  boolean hasEndlessBody() {
    return this == STREAM || this == SLOW_STREAM;
  }
}
