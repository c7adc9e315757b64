package io.swarm4j.docker.internal.kernel;

import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.internal.kernel.KernelPlane;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.Time;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.NetworkInterface;
import java.nio.ByteBuffer;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the UDP sockets for a node's {@link DataPathProbes}. It also determines which address of the
 * host corresponds to the node's advertised address, and passes both addresses to the kernel data
 * plane.
 *
 * <p>This class is thread-safe. It receives datagrams on its own thread, which runs in the host's
 * network namespace.
 */
final class DataPathSocket implements DataPathProbes.End, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataPathSocket.class);

  private final KernelPlane plane;
  private volatile Ip wanted;
  private volatile Ip advertised;
  private volatile Ip local;
  private volatile Consumer<ByteBuffer> receiver = _ -> {};
  private @Nullable DatagramSocket in;
  private @Nullable DatagramChannel out;
  private volatile Runnable moved = () -> {};
  private boolean planeInformed;
  private boolean closed;

  /**
   * Opens the UDP sockets with which this node probes the network path to other nodes. Blocks until
   * the node's local and advertised addresses have been passed to {@code plane}.
   */
  static DataPathSocket open(
      Ip address, KernelPlane plane, Runnable enter, Time time, String name) {
    DataPathSocket socket = new DataPathSocket(address, plane);
    CompletableFuture<@Nullable Void> open = new CompletableFuture<>();
    time.newThreads(name).newThread(() -> socket.run(enter, open)).start();
    new Waiting(time).join(open);
    return socket;
  }

  private DataPathSocket(Ip address, KernelPlane plane) {
    this.plane = plane;
    this.wanted = address;
    this.advertised = address;
    this.local = address;
  }

  /** Sets a new advertised address, which takes effect at the next {@link #check}. */
  void moveTo(Ip address) {
    wanted = address;
  }

  /**
   * Returns the address that this node should advertise, as last set by {@link #moveTo} or at
   * construction. A new address takes effect at the next {@link #check}. Until then, {@link
   * #advertised} returns the old address.
   */
  Ip wanted() {
    return wanted;
  }

  /**
   * Sets the callbacks for received datagrams and for changes of this node's data path address.
   *
   * @param onMove runs after the node's new local and advertised addresses have been passed to the
   *     data plane
   */
  void setCallbacks(Consumer<ByteBuffer> onReceive, Runnable onMove) {
    receiver = onReceive;
    moved = onMove;
  }

  @Override
  public Ip advertised() {
    return advertised;
  }

  @Override
  public Ip local() {
    return local;
  }

  private void run(Runnable enter, CompletableFuture<@Nullable Void> open) {
    try {
      enter.run();
      try (DatagramSocket socket = new DatagramSocket()) {
        synchronized (this) {
          in = socket;
        }
        check();
        open.complete(null);
        listen(socket);
      }
    } catch (IOException | RuntimeException ended) {
      String why =
          "cannot open the UDP socket that checks the data path between nodes: "
              + ended.getMessage();
      open.completeExceptionally(new UnavailableException(why, ended));
      LOG.debug("the socket for data path probes was closed or has failed", ended);
    }
  }

  private void listen(DatagramSocket socket) throws IOException {
    byte[] bytes = new byte[DataPathProbes.BYTES];
    while (true) {
      DatagramPacket packet = new DatagramPacket(bytes, bytes.length);
      socket.receive(packet);
      receiver.accept(ByteBuffer.wrap(bytes, 0, packet.getLength()));
    }
  }

  /**
   * Checks the host's addresses, and updates the data plane and the sending socket if the local or
   * advertised address has changed. The calling thread must be in the host's network namespace.
   */
  synchronized void check() {
    if (closed || in == null) {
      return;
    }
    int probes = in.getLocalPort();
    Ip address = wanted;
    Ip own = localAddressFor(address);
    if (!planeInformed || !own.equals(local) || !address.equals(advertised)) {
      // Warns that the host lacks the advertised address, but only on the first check or after that
      // address has changed. Otherwise the host has merely lost an address that it had before.
      if (!own.equals(address) && !(planeInformed && address.equals(advertised))) {
        LOG.warn(
            "this host does not have the advertised address {}; other nodes can reach it only if"
                + " NAT forwards that address to {}",
            address,
            own);
      }
      planeInformed = true;
      local = own;
      advertised = address;
      plane.useDataPath(own, address, probes);
      moved.run();
      closeOut();
    }
    if (out == null) {
      try {
        DatagramChannel channel = DatagramChannel.open();
        out = channel;
        channel.bind(new InetSocketAddress(own.toInetAddress(), 0)).configureBlocking(false);
      } catch (IOException notThere) {
        closeOut();
      }
    }
  }

  /**
   * Returns the host's own address that corresponds to the address that the node advertises. The
   * two differ if the host is behind NAT. In that case, the local address that was chosen earlier
   * for this advertised address is kept while the host still has it.
   */
  private Ip localAddressFor(Ip address) {
    if (has(address)) {
      return address;
    }
    return address.equals(advertised) && has(local) ? local : source(address);
  }

  private static boolean has(Ip address) {
    try {
      InetAddress wanted = address.toInetAddress();
      return wanted.isLoopbackAddress() || NetworkInterface.getByInetAddress(wanted) != null;
    } catch (IOException unknown) {
      return true;
    }
  }

  /**
   * Returns the host's own address behind NAT, given the public address that the node advertises.
   * The result is the source address of the host's route to the public address, because that route
   * leads through the NAT device. Returns the given address if there is no route.
   */
  private static Ip source(Ip translated) {
    try (DatagramSocket route = new DatagramSocket()) {
      // Connecting a UDP socket selects a route without sending a packet.
      route.connect(new InetSocketAddress(translated.toInetAddress(), 1));
      InetAddress source = route.getLocalAddress();
      return source.isAnyLocalAddress() ? translated : Ip.of(source);
    } catch (IOException noRoute) {
      return translated;
    }
  }

  @Override
  public synchronized void send(InetSocketAddress to, byte[] datagram) {
    try {
      if (out != null) {
        out.send(ByteBuffer.wrap(datagram), to);
      }
    } catch (IOException blocked) {
      LOG.trace("a data path probe could not be sent to {}", to, blocked);
    }
  }

  private void closeOut() {
    Closeables.quietly(out);
    out = null;
  }

  @Override
  public synchronized void close() {
    closed = true;
    Closeables.quietly(in);
    closeOut();
  }
}
