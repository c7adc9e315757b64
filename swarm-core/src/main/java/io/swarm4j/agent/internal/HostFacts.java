package io.swarm4j.agent.internal;

import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.Placement.Platform;
import io.swarm4j.model.Resources;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Describes the machine on which this JVM runs, for runtimes that run tasks on the same machine.
 */
public final class HostFacts {
  private HostFacts() {}

  /**
   * Returns a node description with this machine's hostname and platform, and the CPUs that are
   * available to this JVM. The memory is the machine's total memory on Linux, and the JVM's maximum
   * heap size elsewhere.
   *
   * @param engineVersion the name and version of the runtime
   */
  public static NodeDescription describe(String engineVersion) {
    return new NodeDescription(
        hostname(), platform(), resources(), engineVersion, Map.of(), List.of());
  }

  /**
   * Returns this machine's operating system and architecture under the names that container images
   * use, such as {@code linux} and {@code amd64}.
   */
  public static Platform platform() {
    return new Platform(
        os(System.getProperty("os.name", "")), architecture(System.getProperty("os.arch", "")));
  }

  static String os(String name) {
    String lower = name.toLowerCase(Locale.ROOT);
    if (lower.startsWith("windows")) {
      return "windows";
    }
    return lower.startsWith("mac") ? "darwin" : lower;
  }

  /**
   * Converts the name of a CPU architecture to the name that container images use, for example
   * {@code x86_64} to {@code amd64}.
   */
  public static String architecture(String name) {
    return Platform.imageArchitecture(name);
  }

  private static Resources resources() {
    int cpus = java.lang.Runtime.getRuntime().availableProcessors();
    return Resources.of(cpus, Memory.TOTAL);
  }

  /**
   * Caches the machine's memory size, because reading it takes a noticeable part of a small swarm's
   * startup time.
   */
  private static final class Memory {
    private static final long TOTAL = memory();
  }

  private static long memory() {
    try {
      for (String line : Files.readAllLines(Path.of("/proc/meminfo"))) {
        if (line.startsWith("MemTotal:")) {
          return Long.parseLong(line.replaceAll("\\D", "")) << 10;
        }
      }
      return java.lang.Runtime.getRuntime().maxMemory();
    } catch (IOException notLinux) {
      return java.lang.Runtime.getRuntime().maxMemory();
    }
  }

  private static String hostname() {
    try {
      String name = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
      if (!name.isEmpty()) {
        return name;
      }
    } catch (IOException notLinux) {
      // Fall back to the portable but slower lookup below.
    }
    try {
      return InetAddress.getLocalHost().getHostName();
    } catch (UnknownHostException unnamed) {
      return "localhost";
    }
  }
}
