package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.swarm4j.time.Chance;
import java.lang.management.ManagementFactory;
import java.util.Arrays;

/** Generates slightly corrupted input for fuzz tests. The same random seed gives the same input. */
public final class Mutations {
  /**
   * The maximum number of bytes that parsing one input may allocate. The inputs have only a few
   * kilobytes.
   */
  private static final long MAX_BYTES = 64 << 20;

  private static final ThreadMXBean THREADS =
      // Every JDK that runs this build has this extension.
      (ThreadMXBean) ManagementFactory.getThreadMXBean();

  private Mutations() {}

  /** Parses one input and checks the outcome. */
  public interface Trial {
    void run() throws Exception;
  }

  /**
   * Runs a trial repeatedly, and fails if one run allocates too much memory.
   *
   * @param usual the number of runs; with {@code -Dswarm4j.fuzz.seconds=N}, the trial is repeated
   *     for that long instead
   */
  public static void repeat(int usual, Trial trial) throws Exception {
    int seconds = seconds(0);
    long begin = System.nanoTime();
    long slowest = 0;
    long most = 0;
    long count = 0;
    while (seconds == 0 ? count < usual : System.nanoTime() - begin < seconds * 1_000_000_000L) {
      long bytes = THREADS.getCurrentThreadAllocatedBytes();
      long time = seconds > 0 ? THREADS.getCurrentThreadCpuTime() : 0;
      trial.run();
      slowest = seconds > 0 ? Math.max(slowest, THREADS.getCurrentThreadCpuTime() - time) : 0;
      bytes = THREADS.getCurrentThreadAllocatedBytes() - bytes;
      assertThat(bytes).as("bytes for input %s", count).isLessThan(MAX_BYTES);
      most = Math.max(most, bytes);
      count++;
    }
    if (seconds > 0) {
      System.out.printf(
          "%,d inputs, none took more than %,d ms of CPU and %,d KiB%n",
          count, slowest / 1_000_000, most / 1024);
    }
  }

  /** Returns the value of {@code -Dswarm4j.fuzz.seconds}, or {@code usual} if it is not set. */
  public static int seconds(int usual) {
    return Integer.getInteger("swarm4j.fuzz.seconds", usual);
  }

  /**
   * Returns a copy of {@code seed} with some bytes changed, which may also be extended or
   * truncated.
   */
  public static byte[] of(byte[] seed, Chance chance) {
    byte[] message = Arrays.copyOf(seed, seed.length + chance.nextInt(3) * chance.nextInt(40));
    for (int i = chance.nextInt(6); i > 0; i--) {
      message[chance.nextInt(message.length)] = (byte) chance.nextInt(256);
    }
    return Arrays.copyOf(
        message, message.length - chance.nextInt(2) * chance.nextInt(message.length));
  }
}
