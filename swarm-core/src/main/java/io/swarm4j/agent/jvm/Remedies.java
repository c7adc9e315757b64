package io.swarm4j.agent.jvm;

import io.swarm4j.model.FileTarget;
import java.io.FileNotFoundException;
import java.net.BindException;
import java.nio.file.NoSuchFileException;

/** Explains the failures of Java code that assumes that its task is a container. */
final class Remedies {
  private static final int MAX_CAUSES = 8;

  private Remedies() {}

  /** Returns a clause to append to the description of a failure, or an empty string. */
  static String of(Throwable failure) {
    Throwable cause = failure;
    for (int depth = 0; cause != null && depth < MAX_CAUSES; depth++) {
      if (cause instanceof BindException) {
        return "; tasks share this machine, so listen on task.bindAddress(port) instead of the"
            + " wildcard address, or use task.serve";
      } else if ((cause instanceof NoSuchFileException || cause instanceof FileNotFoundException)
          && String.valueOf(cause.getMessage()).startsWith(FileTarget.SECRETS)) {
        return "; Java code in this JVM has no such files, so read the secret with"
            + " task.secret(name)";
      }
      cause = cause.getCause();
    }
    return "";
  }
}
