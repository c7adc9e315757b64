package io.swarm4j.agent.jvm;

import io.swarm4j.agent.ExecStreams;
import java.util.List;

/**
 * A named command of a Java image, which plays the role of an executable in a container. A command
 * can be run through {@code exec}, as a health probe, or as the entry point of a task. Register it
 * with {@link JvmImages.ImageBuilder#command}.
 */
@FunctionalInterface
public interface JvmCommand {

  /**
   * Runs the command and returns when it has finished.
   *
   * @param task the task in which the command runs
   * @param args the arguments that follow the name of the command
   * @param streams the standard input, output and error of the command
   * @return the exit code, where 0 means success
   * @throws Exception if the command fails, which counts as exit code 1
   */
  int run(JvmTask task, List<String> args, ExecStreams streams) throws Exception;
}
