package io.swarm4j.network.internal.lb;

import io.netty.buffer.ByteBuf;
import java.io.IOException;
import java.net.InetSocketAddress;

/** One end of a TCP connection. The socket never blocks, and is confined to one event loop. */
interface StreamSocket extends WatchedSocket {

  /**
   * Starts connecting to an address.
   *
   * @return whether the connection is already established
   */
  boolean connect(InetSocketAddress address) throws IOException;

  /**
   * Returns whether the pending connection has been established.
   *
   * @throws IOException if the connection attempt has failed
   */
  boolean finishConnect() throws IOException;

  /**
   * Reads at most {@code limit} bytes into a direct buffer. Returns the number of bytes read, or -1
   * at the end of the stream.
   */
  int read(ByteBuf into, int limit) throws IOException;

  /**
   * Writes as many bytes from a direct buffer as the socket accepts. The remaining bytes stay in
   * the buffer.
   */
  void write(ByteBuf from) throws IOException;

  /** Shuts down the sending direction, so that the peer sees the end of the stream. */
  void shutdownOutput() throws IOException;

  /** Enables TCP keep-alive, which detects a peer that has disappeared. */
  void keepAlive() throws IOException;

  /**
   * Sets whether the socket holds back a partial packet until the output is shut down. A transport
   * without that option sends every write immediately.
   */
  default void cork(boolean corked) throws IOException {}

  /** Makes a later close send a reset to the peer. */
  void resetOnClose();

  InetSocketAddress remoteAddress() throws IOException;
}
