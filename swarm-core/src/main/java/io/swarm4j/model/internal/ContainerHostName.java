package io.swarm4j.model.internal;

/**
 * Derives the host name of a task's container. Runtimes and DNS servers share this class so that
 * they agree on the name.
 *
 * @since 0.2.0
 */
public final class ContainerHostName {
  private static final int MAX_LENGTH = 63;

  private ContainerHostName() {}

  /**
   * Returns the host name of a task's container, truncated to 63 characters.
   *
   * <p>Dots in a default name are replaced by hyphens, so {@code web.1} becomes {@code web-1}. With
   * the name {@code web.1}, the container engine would resolve {@code web} to the container's own
   * address. The container could then not reach the service {@code web} by name.
   *
   * @param ofTask the host name of the task
   * @param chosen whether the spec sets the host name explicitly, in which case its dots are kept
   * @return the host name of the container
   */
  public static String of(String ofTask, boolean chosen) {
    String name = chosen ? ofTask : ofTask.replace('.', '-');
    return name.substring(0, Math.min(name.length(), MAX_LENGTH));
  }
}
