package io.swarm4j.network.internal.dataplane;

import io.swarm4j.model.Check;
import io.swarm4j.model.Ip;
import io.swarm4j.model.Subnet;
import io.swarm4j.model.UnavailableException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.net.StandardProtocolFamily;
import java.nio.channels.ServerSocketChannel;
import org.jspecify.annotations.Nullable;

/**
 * An exclusive lease on a block {@code 127.x.0.0/16} of loopback addresses. No other swarm on the
 * machine can lease the same block, even from another process.
 *
 * <p>The lock is a socket that listens on port 65535 of {@code 127.x.0.1}. The kernel rejects a
 * second such socket, and releases the lock when the process exits for any reason. This class is
 * thread-safe.
 */
public final class LoopbackLease implements AutoCloseable {
  /**
   * The lowest block number, which is the x in {@code 127.x.0.0/16}. Lower blocks are left to users
   * and other programs.
   */
  public static final int FIRST_BLOCK = 64;

  /** The highest block number, which is the x in {@code 127.x.0.0/16}. */
  public static final int LAST_BLOCK = 127;

  private static final int BLOCKS = LAST_BLOCK - FIRST_BLOCK + 1;
  private static final int LOCK_PORT = 65_535;
  private static final int PREFIX = 16;

  private final int block;
  private final ServerSocketChannel lock;

  private LoopbackLease(int block, ServerSocketChannel lock) {
    this.block = block;
    this.lock = lock;
  }

  /**
   * Returns whether programs on this machine can listen on loopback addresses other than 127.0.0.1.
   * Linux and Windows allow this. macOS allows it only for addresses that an administrator has
   * added.
   */
  public static boolean isSupported() {
    try (ServerSocketChannel probe = listen(FIRST_BLOCK, 0)) {
      return probe.isOpen();
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Leases the first free block of loopback addresses. Block number x is the range {@code
   * 127.x.0.0/16}.
   *
   * @param start the block number at which the search starts, from 64 to 127. After 127 the search
   *     continues at 64. If each swarm on a machine uses a different start number, each gets the
   *     same block again after a restart
   * @throws io.swarm4j.model.InvalidSpecException if {@code start} is out of range
   * @throws UnavailableException if all blocks are in use, or the platform does not support these
   *     addresses
   */
  public static LoopbackLease acquire(int start) {
    return acquire(start, LOCK_PORT);
  }

  static LoopbackLease acquire(int start, int lockPort) {
    Check.of("LoopbackLease")
        .that(
            start >= FIRST_BLOCK && start <= LAST_BLOCK,
            "start",
            start,
            FIRST_BLOCK + " to " + LAST_BLOCK)
        .orThrow();
    if (!isSupported()) {
      throw new UnavailableException(
          "this platform cannot listen on loopback addresses other than 127.0.0.1; add the"
              + " addresses to the loopback interface, or use an embedded swarm, which then maps"
              + " all ports to 127.0.0.1");
    }
    for (int i = 0; i < BLOCKS; i++) {
      int block = FIRST_BLOCK + (start - FIRST_BLOCK + i) % BLOCKS;
      ServerSocketChannel lock = tryLock(block, lockPort);
      if (lock != null) {
        return new LoopbackLease(block, lock);
      }
    }
    throw new UnavailableException(
        "all "
            + BLOCKS
            + " loopback blocks from 127."
            + FIRST_BLOCK
            + ".0.0/16 to 127."
            + LAST_BLOCK
            + ".0.0/16 are in use; close a swarm on this machine, or stop the program that listens"
            + " on port "
            + lockPort
            + " of all addresses");
  }

  private static @Nullable ServerSocketChannel tryLock(int block, int port) {
    try {
      return listen(block, port);
    } catch (BindException _) {
      return null;
    } catch (IOException e) {
      throw new UnavailableException("cannot lock the loopback block of " + address(block), e);
    }
  }

  /** Returns the block number, which is the x in {@code 127.x.0.0/16}. */
  public int block() {
    return block;
  }

  /**
   * Returns the leased range. All of its addresses are usable, including the first and the last,
   * but the lease itself occupies port 65535 of {@code 127.x.0.1}.
   */
  public Subnet subnet() {
    return new Subnet(Ip.v4(127, block, 0, 0), PREFIX);
  }

  /**
   * Releases the block of loopback addresses, so that another swarm can lease it. This method may
   * be called more than once.
   */
  @Override
  public void close() {
    try {
      lock.close();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot release " + this, e);
    }
  }

  @Override
  public String toString() {
    return "loopback block " + subnet();
  }

  private static ServerSocketChannel listen(int block, int port) throws IOException {
    ServerSocketChannel channel = ServerSocketChannel.open(StandardProtocolFamily.INET);
    try {
      return channel.bind(new InetSocketAddress(address(block).toInetAddress(), port), 1);
    } catch (IOException e) {
      channel.close();
      throw e;
    }
  }

  private static Ip address(int block) {
    return Ip.v4(127, block, 0, 1);
  }
}
