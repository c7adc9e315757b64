package io.swarm4j.agent.jvm;

/**
 * Java code that runs as a task, in the way that a container image runs as a container. Register an
 * image with {@code Swarm.Builder.image} or {@link JvmImages.Builder#image(String, JvmImage)}.
 *
 * <p>All tasks of an image call the same object, each on its own thread, so an implementation must
 * be thread-safe. {@link JvmTask} has an example.
 */
@FunctionalInterface
public interface JvmImage {

  /**
   * Runs one task. The task exits with code 0 when this method returns, and with code 1 when it
   * throws an exception.
   *
   * <p>When the task is asked to stop, {@link JvmTask#stopping} starts returning true and the hooks
   * of {@link JvmTask#onStop} run. Then this thread is interrupted, unless it is waiting in {@link
   * JvmTask#awaitStop}.
   *
   * @param task the identity and environment of the task
   * @throws Exception if the task fails; the stack trace is written to the task's standard error
   */
  void run(JvmTask task) throws Exception;
}
