package io.swarm4j.internal.streams;

import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.model.NodeId;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketAddress;
import java.net.SocketException;
import java.net.SocketImpl;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The manager's end of a TCP connection to a task. It backs a {@link Socket} with a stream to the
 * task's node, so the manager needs no network route to the task.
 *
 * <p>The class owns a buffer of received bytes and the flow-control credit in both directions,
 * guarded by a lock. It has no thread of its own. Reads and writes block the calling thread until
 * the stream delivers data or credit. Of the socket options, only the read timeout has an effect.
 *
 * <p>This class is thread-safe.
 */
final class TaskSocket extends SocketImpl {
  private static final int CREDIT = 256 * 1024;
  private static final int CHUNK = 32 * 1024;

  /**
   * The limit for a wait without a timeout under virtual time, where the clock would otherwise
   * advance forever.
   */
  private static final Duration MAX_VIRTUAL_WAIT = Duration.ofMinutes(1);

  private final Time time;
  private final ReentrantLock lock = new ReentrantLock();
  private final Condition changed = lock.newCondition();
  private final ArrayDeque<ByteBuffer> received = new ArrayDeque<>();
  private final Map<Integer, Object> options =
      new ConcurrentHashMap<>(
          Map.of(SO_TIMEOUT, 0, SO_LINGER, false, SO_SNDBUF, CHUNK, SO_RCVBUF, CREDIT, IP_TOS, 0));
  private volatile NodeStreams.Stream stream = _ -> {};
  private long sendCredit = ToTask.FIRST_INPUT_CREDIT;
  private long consumed;
  private boolean connected;
  private boolean inputEnded;
  private boolean outputEnded;
  private boolean closed;
  private @Nullable Outcome end;

  private TaskSocket(Time time) {
    this.time = time;
  }

  /**
   * Opens a connection to a port of a task.
   *
   * @param service the name to report as the host name of the socket's remote address
   * @throws ConnectException if the task does not accept the connection within {@code limit}
   */
  static Socket open(
      NodeStreams streams,
      NodeId node,
      TaskRequest.Connect request,
      String service,
      Time time,
      Duration limit)
      throws IOException {
    TaskSocket impl = new TaskSocket(time);
    impl.stream = streams.open(node, request, CREDIT, impl::handle);
    try {
      impl.awaitAccept(limit);
    } catch (IOException refused) {
      impl.stream.send(new ToTask.Cancel());
      throw refused;
    }
    Socket socket = new Socket(impl) {};
    InetAddress named = InetAddress.getByAddress(service, new byte[] {127, 0, 0, 1});
    socket.connect(new InetSocketAddress(named, request.port()));
    return socket;
  }

  private void awaitAccept(Duration limit) throws IOException {
    lock.lock();
    try {
      await(() -> connected || end != null, limit);
      if (!connected) {
        throw new ConnectException(
            end instanceof Outcome.Failed failed ? failed.text() : "its node does not answer");
      }
    } finally {
      lock.unlock();
    }
  }

  private void handle(FromTask part) {
    change(() -> {
      switch (part) {
        case FromTask.Connected _ -> connected = true;
        case FromTask.InputCredit more -> sendCredit += more.bytes();
        case FromTask.End last -> end = last.outcome();
        case FromTask.Output output -> {
          for (FromTask.Piece piece : output.pieces()) {
            inputEnded |= piece.bytes().length == 0;
            if (!inputEnded) {
              received.add(ByteBuffer.wrap(piece.bytes()));
            }
          }
        }
        case FromTask.Lines _, FromTask.CaughtUp _, FromTask.Measured _, FromTask.Summed _ -> {}
      }
    });
  }

  /**
   * Updates the socket's state under the lock and wakes all waiting threads. The step must not send
   * on the stream, because the stream holds its own lock while it calls {@link #handle}, which
   * could cause a deadlock.
   */
  private void change(Runnable step) {
    lock.lock();
    try {
      step.run();
      changed.signalAll();
    } finally {
      lock.unlock();
    }
  }

  /**
   * Waits until the condition holds or the limit expires, and returns whether the condition holds.
   * A limit of zero means no timeout. The caller must hold the lock.
   */
  private boolean await(BooleanSupplier condition, Duration limit) throws IOException {
    if (time instanceof VirtualTime virtual) {
      virtual.runUntil(condition, limit.isZero() ? MAX_VIRTUAL_WAIT : limit);
      return condition.getAsBoolean();
    }
    try {
      long left = limit.isZero() ? Long.MAX_VALUE : limit.toNanos();
      while (!condition.getAsBoolean() && left > 0) {
        left = changed.awaitNanos(left);
      }
      return condition.getAsBoolean();
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the task");
    }
  }

  private SocketException broken(String otherwise) {
    if (closed) {
      return new SocketException("Socket closed");
    }
    return new SocketException(
        end instanceof Outcome.Failed failed ? "Connection reset: " + failed.text() : otherwise);
  }

  private int read(byte[] into, int offset, int length) throws IOException {
    int count;
    long granted = 0;
    lock.lock();
    try {
      Duration limit = Duration.ofMillis((Integer) getOption(SO_TIMEOUT));
      if (!await(() -> closed || !received.isEmpty() || inputEnded || end != null, limit)) {
        throw new SocketTimeoutException("Read timed out");
      }
      ByteBuffer first = received.peek();
      if (closed || (first == null && !inputEnded)) {
        throw broken("Connection reset");
      } else if (first == null) {
        return -1;
      }
      count = Math.min(length, first.remaining());
      first.get(into, offset, count);
      if (!first.hasRemaining()) {
        received.remove();
      }
      consumed += count;
      if (consumed >= CREDIT / 2) {
        granted = consumed;
        consumed = 0;
      }
    } finally {
      lock.unlock();
    }
    if (granted > 0) {
      stream.send(new ToTask.Credit(granted));
    }
    return count;
  }

  /**
   * Waits until send credit is available, takes up to {@code wanted} bytes of credit, and returns
   * the number of bytes taken.
   */
  private int takeSendCredit(int wanted) throws IOException {
    lock.lock();
    try {
      await(() -> sendCredit > 0 || outputEnded || end != null, Duration.ZERO);
      if (sendCredit <= 0 || outputEnded || end != null) {
        throw broken("Broken pipe");
      }
      int count = (int) Math.min(Math.min(wanted, CHUNK), sendCredit);
      sendCredit -= count;
      return count;
    } finally {
      lock.unlock();
    }
  }

  @Override
  protected InputStream getInputStream() {
    return new InputStream() {
      @Override
      public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
      }

      @Override
      public int read(byte[] into, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, into.length);
        return length == 0 ? 0 : TaskSocket.this.read(into, offset, length);
      }

      @Override
      public int available() {
        return TaskSocket.this.available();
      }
    };
  }

  @Override
  protected OutputStream getOutputStream() {
    return new OutputStream() {
      @Override
      public void write(int value) throws IOException {
        write(new byte[] {(byte) value}, 0, 1);
      }

      @Override
      public void write(byte[] bytes, int offset, int length) throws IOException {
        Objects.checkFromIndexSize(offset, length, bytes.length);
        for (int at = offset; at < offset + length; ) {
          int count = takeSendCredit(offset + length - at);
          stream.send(new ToTask.Input(Arrays.copyOfRange(bytes, at, at + count)));
          at += count;
        }
      }
    };
  }

  @Override
  protected int available() {
    lock.lock();
    try {
      return received.stream().mapToInt(ByteBuffer::remaining).sum();
    } finally {
      lock.unlock();
    }
  }

  @Override
  protected void shutdownInput() {
    change(() -> {
      inputEnded = true;
      received.clear();
    });
  }

  @Override
  protected void shutdownOutput() {
    change(() -> outputEnded = true);
    stream.send(new ToTask.InputEnd());
  }

  @Override
  protected void close() {
    change(() -> closed = true);
    shutdownOutput(); // Half-close first, so that written data is still delivered.
    stream.send(new ToTask.Cancel());
  }

  /** Stores a socket option. Only {@code SO_TIMEOUT} has an effect. */
  @Override
  public void setOption(int option, Object value) {
    options.put(option, value);
  }

  @Override
  public Object getOption(int option) {
    return options.getOrDefault(option, option == SO_BINDADDR ? address : false);
  }

  @Override
  protected void create(boolean isStream) {}

  /** Only records the socket's remote address, because the stream to the task is already open. */
  @Override
  protected void connect(SocketAddress remote, int timeout) {
    InetSocketAddress named = (InetSocketAddress) remote;
    connect(named.getAddress(), named.getPort());
  }

  @Override
  protected void connect(InetAddress remote, int remotePort) {
    address = remote;
    port = remotePort;
  }

  @Override
  protected void connect(String host, int remotePort) throws IOException {
    throw unsupported();
  }

  @Override
  protected void bind(InetAddress host, int localPort) throws IOException {
    throw unsupported();
  }

  @Override
  protected void listen(int backlog) throws IOException {
    throw unsupported();
  }

  @Override
  protected void accept(SocketImpl other) throws IOException {
    throw unsupported();
  }

  @Override
  protected void sendUrgentData(int data) throws IOException {
    throw unsupported();
  }

  private static SocketException unsupported() {
    return new SocketException("not supported by a connection to a task");
  }
}
