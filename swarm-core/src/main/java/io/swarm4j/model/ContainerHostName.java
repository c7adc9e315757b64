package io.swarm4j.model;

/** The host name of a task as its container has it, on which runtimes and name servers agree. */
@Internal
public final class ContainerHostName {
  private static final int MAX_LENGTH = 63;

  private ContainerHostName() {}

  /**
   * An engine makes the part before a dot a name of the container's own address, which would hide
   * the service of that name: default names are therefore without dots.
   *
   * @param chosen whether the spec has the name
   */
  public static String of(String ofTask, boolean chosen) {
    String name = chosen ? ofTask : ofTask.replace('.', '-');
    return name.substring(0, Math.min(name.length(), MAX_LENGTH));
  }
}
