package io.swarm4j.network.internal.kernel;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * A network namespace on this machine.
 *
 * @param path the file that represents the namespace; empty for the namespace of this process
 * @param identity the expected target of the symbolic link {@code path}. A different target shows
 *     that the path now refers to another namespace, for example because a process id was reused.
 *     The value is empty if the path can never refer to another namespace
 */
public record NetworkNamespace(String path, String identity) {
  /** The network namespace of this process. */
  public static final NetworkNamespace OWN = new NetworkNamespace("");

  /**
   * Creates an instance for a path that always refers to the same namespace. This is not true of a
   * path that contains a process id, which can be reused.
   */
  public NetworkNamespace(String path) {
    this(path, "");
  }

  /** Returns the namespace that {@code ip netns add} created under the given name. */
  public static NetworkNamespace named(String name) {
    return new NetworkNamespace("/run/netns/" + name);
  }

  /**
   * Returns the network namespace of a process. The result records the namespace's identity,
   * because the process id may be reused after the process exits.
   */
  public static NetworkNamespace ofProcess(long pid) {
    String path = "/proc/" + pid + "/ns/net";
    return new NetworkNamespace(path, identity(path));
  }

  private static String identity(String path) {
    try {
      return Files.readSymbolicLink(Path.of(path)).toString();
    } catch (IOException ended) {
      return "none";
    }
  }

  /** Returns whether the file still exists and still refers to this namespace. */
  boolean exists() {
    return identity.isEmpty()
        ? Files.exists(Path.of(path))
        : !identity.equals("none") && identity.equals(identity(path));
  }

  /** Returns whether both namespaces exist and are different. */
  boolean differsFrom(NetworkNamespace other) {
    try {
      return exists() && !Files.isSameFile(file(), other.file());
    } catch (IOException gone) {
      return false;
    }
  }

  private Path file() {
    return Path.of(path.isEmpty() ? "/proc/self/ns/net" : path);
  }

  /** Returns the command line that runs a program in this namespace. */
  List<String> command(String... program) {
    List<String> command = new ArrayList<>();
    if (!path.isEmpty()) {
      command.addAll(List.of("nsenter", "--net=" + path, "--"));
    }
    command.addAll(List.of(program));
    return command;
  }
}
