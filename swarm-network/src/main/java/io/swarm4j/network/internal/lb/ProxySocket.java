package io.swarm4j.network.internal.lb;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * One of the two sockets of a {@link ProxySession}, with the events that it waits for and the bytes
 * that it could not send yet. An instance is confined to the session's loop.
 */
final class ProxySocket implements Watcher {
  private final ProxySession session;
  private final StreamSocket socket;
  private final Watch watch;
  private @Nullable ByteBuf unsent;
  private boolean inputEnded;
  private boolean outputEnded;
  private boolean closed;

  ProxySocket(ProxySession session, StreamSocket socket) {
    this.session = session;
    this.socket = socket;
    this.watch = socket.watch(this);
  }

  StreamSocket socket() {
    return socket;
  }

  /**
   * Registers the socket with the loop for the given events. Must be called on the loop's thread.
   */
  void register(ProxyLoop loop, int interest) throws IOException {
    watch.begin(loop, interest);
  }

  void want(int ops) {
    watch.want(ops);
  }

  void ignore(int ops) {
    watch.ignore(ops);
  }

  /**
   * Reads at most {@code limit} bytes. Returns the number of bytes read, or -1 at the end of the
   * stream.
   */
  int read(ByteBuf into, int limit) throws IOException {
    return socket.read(into, limit);
  }

  /**
   * Writes as many bytes as the socket accepts. The remaining bytes stay in the caller's buffer.
   */
  void write(ByteBuf from) throws IOException {
    socket.write(from);
  }

  /**
   * Stores the bytes that could not be written to the socket yet. This object takes ownership of
   * the buffer. {@link #flush} must send these bytes before anything else is written.
   */
  void keep(ByteBuf rest) {
    unsent = rest;
  }

  boolean hasUnsent() {
    return unsent != null;
  }

  /** Writes the buffered bytes, and returns whether all of them have been sent. */
  boolean flush(ProxyLoop loop) throws IOException {
    ByteBuf rest = unsent;
    if (rest == null) {
      return true;
    }
    write(rest);
    if (rest.isReadable()) {
      return false;
    }
    unsent = null;
    loop.release(rest);
    return true;
  }

  boolean inputEnded() {
    return inputEnded;
  }

  void endInput() {
    inputEnded = true;
  }

  boolean outputEnded() {
    return outputEnded;
  }

  void endOutput() {
    outputEnded = true;
  }

  /**
   * Closes the socket and discards any unsent bytes.
   *
   * @param reset whether the peer should see a reset instead of a normal end of stream
   */
  void close(ProxyLoop loop, boolean reset) {
    closed = true;
    if (unsent != null) {
      loop.release(unsent);
      unsent = null;
    }
    if (reset) {
      socket.resetOnClose();
    }
    if (watch.hasBegun()) {
      watch.end(loop, socket);
    } else {
      Sockets.closeQuietly(socket);
    }
  }

  /** Shuts down the sending direction, so that the peer sees the end of the stream. */
  void shutdownOutput() throws IOException {
    socket.shutdownOutput();
  }

  void keepAlive() throws IOException {
    socket.keepAlive();
  }

  @Override
  public void ready(int ops) {
    if (!closed) {
      session.ready(this, ops);
    }
  }

  @Override
  public void loopEnds() {
    if (!closed) {
      session.end();
    }
  }
}
