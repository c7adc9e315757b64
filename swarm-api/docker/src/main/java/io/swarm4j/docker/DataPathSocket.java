package io.swarm4j.docker;

import io.swarm4j.internal.Closeables;
import io.swarm4j.internal.Waiting;
import io.swarm4j.model.Ip;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.network.dataplane.kernel.KernelPlane;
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
 * A node's end of the data path: the sockets of its probes, and which address of its host stands
 * for the advertised one, of which it keeps the kernel's plane informed. Thread-safe; has a thread
 * in the host's network namespace.
 */
final class DataPathSocket implements DataPathProbes.End, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(DataPathSocket.class);

  private final KernelPlane plane;
  private volatile Ip wanted;
  private volatile Ip advertised;
  private volatile Ip local;
  private volatile Consumer<ByteBuffer> receiver = datagram -> {};
  private @Nullable DatagramSocket in;
  private @Nullable DatagramChannel out;
  private volatile Runnable moved = () -> {};
  private boolean told;
  private boolean closed;

  /** Returns once the plane knows the addresses. Blocks. */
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

  /** Other nodes send to another address from now on. */
  void moveTo(Ip address) {
    wanted = address;
  }

  /** Where other nodes shall send to; {@link #advertised} follows at the next {@link #check}. */
  Ip wanted() {
    return wanted;
  }

  /**
   * Says whom to tell.
   *
   * @param onMove runs once the plane has been told of other addresses
   */
  void tell(Consumer<ByteBuffer> onReceive, Runnable onMove) {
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
      String why = "cannot open a socket for probes of the data path: " + ended.getMessage();
      open.completeExceptionally(new UnavailableException(why, ended));
      LOG.debug("the data path is no longer watched", ended);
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

  /** Follows the addresses of the host. On a thread in its network namespace. */
  synchronized void check() {
    if (closed || in == null) {
      return;
    }
    int probes = in.getLocalPort();
    Ip address = wanted;
    Ip own = behind(address);
    if (!told || !own.equals(local) || !address.equals(advertised)) {
      if (!own.equals(address) && !(told && address.equals(advertised))) { // else it is lost
        LOG.warn(
            "this host does not have the address {}: it needs translating to {}", address, own);
      }
      told = true;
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

  /** A choice stays for as long as the host has that address. */
  private Ip behind(Ip address) {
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

  /** What translates an address is on the route to it. The address itself if there is none. */
  private static Ip source(Ip translated) {
    try (DatagramSocket route = new DatagramSocket()) {
      route.connect(new InetSocketAddress(translated.toInetAddress(), 1)); // which sends nothing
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
      LOG.trace("a probe for {} did not leave this host", to, blocked);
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
