package io.swarm4j.process;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.TaskFailure;
import io.swarm4j.model.Reason;
import io.swarm4j.os.internal.OperatingSystems;
import java.nio.charset.Charset;
import java.util.List;
import java.util.Map;

/**
 * The charset in which the JVM passes arguments and environment variables to a child process. It is
 * the charset of the locale, or ASCII if no locale is set. The JVM silently replaces characters
 * that the charset lacks with {@code ?}.
 */
record NativeEncoding(Charset charset) {
  static final NativeEncoding OF_THIS_JVM = new NativeEncoding(ofThisJvm());

  private static Charset ofThisJvm() {
    if (OperatingSystems.isWindows()) {
      return UTF_8; // Windows passes arguments as Unicode, regardless of the code page.
    }
    try {
      return Charset.forName(System.getProperty("sun.jnu.encoding", UTF_8.name()));
    } catch (IllegalArgumentException unknown) {
      return UTF_8; // Falls back to UTF-8, as the JVM does.
    }
  }

  /**
   * Checks that the command and the variables can be passed to a process without corruption.
   *
   * @throws TaskFailure if they cannot; the message names the argument or variable but not its
   *     value, which may be a secret
   */
  void requireEncodable(List<String> command, Map<String, String> env) {
    for (int i = 0; i < command.size(); i++) {
      requireEncodable(command.get(i), "word " + (i + 1) + " of the command");
    }
    env.forEach((name, value) -> requireEncodable(name + "=" + value, "variable " + name));
  }

  private void requireEncodable(String text, String place) {
    if (!charset.newEncoder().canEncode(text)) {
      String message =
          place
              + " has characters that this node cannot pass to a process in "
              + charset
              + ", the charset of its locale; start the node with LC_ALL=C.UTF-8";
      throw new TaskFailure(new Reason.StartFailed(message), message);
    }
  }
}
