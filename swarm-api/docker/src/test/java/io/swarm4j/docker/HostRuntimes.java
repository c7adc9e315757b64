package io.swarm4j.docker;

import com.sun.jna.Function;
import com.sun.jna.NativeLibrary;
import io.swarm4j.model.Ip;
import io.swarm4j.network.internal.kernel.NetworkNamespace;
import io.swarm4j.testing.DockerHosts.Host;
import java.nio.file.Path;

/**
 * Creates runtimes with the kernel data plane for the test bed's hosts. The runtimes run in this
 * JVM and enter the network namespace of their host.
 */
public final class HostRuntimes {

  private HostRuntimes() {}

  static KernelDocker on(Host host) {
    return on(host, host.address());
  }

  static KernelDocker on(Host host, String dataPath) {
    return KernelDocker.in(
        new NetworkNamespace(host.network().toString()),
        () -> enter(host.network()),
        EngineAddress.of(host.uri()),
        Ip.parse(dataPath));
  }

  /**
   * Moves the current thread into a network namespace, so that the sockets it creates belong to
   * that namespace.
   */
  public static void enter(Path namespace) {
    NativeLibrary c = NativeLibrary.getInstance("c");
    int file = c.getFunction("open").invokeInt(new Object[] {namespace.toString(), 0});
    Function setns = c.getFunction("setns");
    if (file < 0 || setns.invokeInt(new Object[] {file, 0x40000000}) != 0) {
      throw new IllegalStateException("cannot enter " + namespace);
    }
    c.getFunction("close").invokeInt(new Object[] {file});
  }
}
