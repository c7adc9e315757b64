package io.swarm4j.testing;

import io.swarm4j.time.internal.Times;
import java.io.FileInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/** Runs test code in a child JVM whose application has used up the file descriptors. */
public final class DescriptorShortage {
  private DescriptorShortage() {}

  /** Runs a main class in a JVM with a low limit of open files, and returns its output. */
  public static String outputOf(Class<?> main, String... arguments) throws IOException {
    Process child =
        TestJvm.of(main)
            .under(List.of("sh", "-c", "ulimit -n 512 && exec \"$@\"", "sh"))
            // The JVM would open and close the files of its control group during the shortage.
            .options("-XX:-UseContainerSupport")
            .arguments(arguments)
            .process()
            .redirectErrorStream(true)
            .start();
    try {
      return new String(child.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    } finally {
      child.destroyForcibly();
    }
  }

  /**
   * Starts a thread in the child JVM, and leaves only {@code free} descriptors until the thread has
   * ended or waits for its next attempt.
   *
   * @throws IOException if the thread has closed one of the files that cause the shortage
   */
  public static void run(Thread thread, int free) throws IOException, InterruptedException {
    Times.sleep(1); // Loading this class needs a descriptor.
    Deque<FileInputStream> files = new ArrayDeque<>();
    try {
      while (true) {
        files.push(new FileInputStream("/dev/null"));
      }
    } catch (IOException exhausted) {
      for (int i = 0; i < free; i++) {
        files.pop().close();
      }
    }
    thread.start();
    while (thread.isAlive() && thread.getState() != Thread.State.TIMED_WAITING) {
      Times.sleep(10);
    }
    for (FileInputStream file : files) {
      file.close();
    }
  }
}
