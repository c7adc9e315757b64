package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.swarm4j.time.Chance;
import java.lang.management.ManagementFactory;
import java.util.Arrays;

/** Input that is nearly right, the same for the same seed of chance. */
public final class Mutations {
  /** Most that reading one input may allocate, in bytes; the samples have a few kilobytes. */
  private static final long MAX_BYTES = 64 << 20;

  private static final ThreadMXBean THREADS =
      (ThreadMXBean) ManagementFactory.getThreadMXBean(); // of every JDK that the build runs on

  private Mutations() {}

  /** Reads one input, and judges what comes of it. */
  public interface Trial {
    void run() throws Exception;
  }

  /**
   * Tries one input after the other, none of which may take much memory.
   *
   * @param usual how many; {@code -Dswarm4j.fuzz.seconds=N} goes on for so long instead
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

  /** How long {@code -Dswarm4j.fuzz.seconds=N} lets garbage come; {@code usual} without it. */
  public static int seconds(int usual) {
    return Integer.getInteger("swarm4j.fuzz.seconds", usual);
  }

  /** {@code seed} with some bytes changed, and perhaps longer or cut short. */
  public static byte[] of(byte[] seed, Chance chance) {
    byte[] message = Arrays.copyOf(seed, seed.length + chance.nextInt(3) * chance.nextInt(40));
    for (int i = chance.nextInt(6); i > 0; i--) {
      message[chance.nextInt(message.length)] = (byte) chance.nextInt(256);
    }
    return Arrays.copyOf(
        message, message.length - chance.nextInt(2) * chance.nextInt(message.length));
  }
}
