package io.swarm4j.junit;

import io.swarm4j.model.PortSpec;
import io.swarm4j.os.internal.Closeables;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;

/**
 * Locks the fixed localhost ports of a compose file, so that tests that run in parallel use them
 * one after another. The locks work within this JVM and across JVMs. A test that cannot acquire a
 * lock in time continues anyway, and then reports that the port is taken.
 */
final class FixedPorts implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofMillis(100);
  private static final long MAX_PAUSES = Duration.ofMinutes(10).dividedBy(PAUSE);

  /**
   * Maps each locked port to the test in this JVM that holds it. File locks alone are not enough,
   * because closing any channel of a file releases all locks that this JVM has on the file.
   */
  private record Holders(Map<Integer, String> byPort) {}

  private final Map<Integer, String> holders;
  private final List<Integer> held = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();
  private final List<FileChannel> files = new ArrayList<>();
  private final CountDownLatch closed = new CountDownLatch(1);

  FixedPorts(ExtensionContext context) {
    this.holders =
        context
            .getRoot()
            .getStore(Namespace.create(FixedPorts.class))
            .getOrComputeIfAbsent(
                Holders.class, _ -> new Holders(new ConcurrentHashMap<>()), Holders.class)
            .byPort();
  }

  /**
   * Locks each fixed published port of a compose file for the given test, so that parallel tests do
   * not use the same port. This method blocks while another test holds one of the locks. If a lock
   * cannot be acquired in time, the test continues without it.
   */
  void acquire(StackFile file, String test) {
    try {
      for (int port : of(file)) {
        acquire(port, test);
        noteIfTaken(port);
      }
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
    } catch (IOException | OverlappingFileLockException noLock) {
      // Lets the test run although a port could not be locked, because the port may be free anyway.
    }
  }

  /** Returns the published ports of a compose file that have a number, in ascending order. */
  static List<Integer> of(StackFile file) {
    return file.stack().services().stream()
        .flatMap(service -> service.endpoint().ports().stream())
        .map(PortSpec::published)
        .filter(port -> port != 0)
        .distinct()
        .sorted()
        .toList();
  }

  private void noteIfTaken(int port) {
    try {
      new ServerSocket(port, 1, InetAddress.getLoopbackAddress()).close();
    } catch (IOException taken) {
      warnings.add(
          "port "
              + port
              + " of localhost was not available when the swarm started; use"
              + " @SwarmTest(freePorts = true), and pass the ports to the application with properties");
    }
  }

  /** Returns a message for each port that another program or swarm was using. */
  List<String> warnings() {
    return warnings;
  }

  private void acquire(int port, String test) throws IOException, InterruptedException {
    for (int pauses = 0; holders.putIfAbsent(port, test) != null; pauses++) {
      boolean enclosing = test.startsWith(holders.getOrDefault(port, "none") + "/");
      if (enclosing || !awaitRetry(pauses)) {
        return;
      }
    }
    held.add(port);
    String name = "swarm4j-port-" + port + "-" + System.getProperty("user.name") + ".lock";
    FileChannel lock =
        FileChannel.open(
            Path.of("/tmp", name),
            StandardOpenOption.CREATE,
            StandardOpenOption.WRITE,
            LinkOption.NOFOLLOW_LINKS);
    files.add(lock);
    for (int pauses = 0; lock.tryLock() == null; pauses++) {
      if (!awaitRetry(pauses)) {
        return;
      }
    }
  }

  /**
   * Waits briefly before the next attempt. Returns false if the attempts are used up or this object
   * has been closed.
   */
  private boolean awaitRetry(int before) throws InterruptedException {
    return before < MAX_PAUSES && !closed.await(PAUSE.toMillis(), TimeUnit.MILLISECONDS);
  }

  @Override
  public void close() {
    closed.countDown();
    files.forEach(Closeables::quietly);
    held.forEach(holders::remove);
    held.clear();
  }
}
