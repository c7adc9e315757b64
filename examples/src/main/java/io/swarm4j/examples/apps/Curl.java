package io.swarm4j.examples.apps;

import io.swarm4j.agent.ExecStreams;
import io.swarm4j.agent.jvm.JvmCommand;
import io.swarm4j.agent.jvm.JvmTask;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.MalformedURLException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;

/**
 * A minimal {@code curl} command for health checks and exec in the sample images. The last argument
 * is the URL, {@code -f} turns an error status into a failure, and other options are ignored.
 */
final class Curl implements JvmCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  // These are the exit codes of the real curl.
  private static final int USAGE = 2;
  private static final int CANNOT_CONNECT = 7;
  private static final int ERROR_STATUS = 22;

  @Override
  public int run(JvmTask task, List<String> args, ExecStreams streams) throws IOException {
    if (args.isEmpty()) {
      say(streams, "curl: no URL was given");
      return USAGE;
    }
    try {
      Reply reply = get(task, args.get(args.size() - 1), TIMEOUT);
      if (args.contains("-f") && !reply.isOk()) {
        say(streams, "curl: (22) the server returned status " + reply.status());
        return ERROR_STATUS;
      }
      streams.stdout().write(reply.body().getBytes(StandardCharsets.UTF_8));
      return 0;
    } catch (MalformedURLException malformed) {
      say(streams, "curl: " + malformed.getMessage());
      return USAGE;
    } catch (IOException failure) {
      say(streams, "curl: (7) " + failure.getMessage());
      return CANNOT_CONNECT;
    }
  }

  private static void say(ExecStreams streams, String text) throws IOException {
    streams.stderr().write((text + "\n").getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Sends a GET request to a URL such as {@code http://customer:3000/}, resolving the host name as
   * the task would.
   */
  static Reply get(JvmTask task, String url, Duration timeout) throws IOException {
    URI uri;
    try {
      uri = URI.create(url);
    } catch (IllegalArgumentException malformed) {
      throw new MalformedURLException(malformed.getMessage());
    }
    if (!"http".equals(uri.getScheme()) || uri.getHost() == null) {
      throw new MalformedURLException(url + " is not of the form http://host:port/path");
    }
    InetSocketAddress server = task.reach(uri.getHost(), uri.getPort() < 0 ? 80 : uri.getPort());
    String query = uri.getRawQuery() == null ? "" : "?" + uri.getRawQuery();
    String path = uri.getRawPath().isEmpty() ? "/" : uri.getRawPath();
    return HttpGet.of(server, path + query, timeout);
  }
}
