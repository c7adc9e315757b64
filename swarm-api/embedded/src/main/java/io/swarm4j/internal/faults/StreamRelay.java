package io.swarm4j.internal.faults;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Relays one TCP connection, subject to injected faults. The fault rules apply to data, to the end
 * of the stream and to resets alike, so none of these crosses a partition. Must be used only on the
 * relay loop.
 */
final class StreamRelay implements RelayLoop.Relay {
  private final RelayLoop loop;
  private final Rules rules;
  private final RelaySockets callers;
  private final Route route;
  private final End client;
  private final End server;
  private final CompletableFuture<Boolean> dialled = new CompletableFuture<>();
  private final CompletableFuture<Boolean> ended = new CompletableFuture<>();
  private @Nullable InetSocketAddress calling;
  private boolean closed;

  StreamRelay(RelayLoop loop, Rules rules, RelaySockets callers, Route route) {
    this.loop = loop;
    this.rules = rules;
    this.callers = callers;
    this.route = route;
    this.client = new End(route.from());
    this.server = new End(route.to());
  }

  /**
   * Returns a future that completes when the attempt to connect to the destination has ended. Its
   * value is false if the destination refused the connection.
   */
  CompletableFuture<Boolean> dialled() {
    return dialled;
  }

  CompletableFuture<?> ended() {
    return ended;
  }

  /** Attaches the accepted connection of the calling task to this relay. */
  void serve(SocketChannel accepted) throws IOException {
    client.channel = prepare(accepted);
    if (closed) {
      client.close(true);
    }
    loop.advance(this);
  }

  private static SocketChannel prepare(SocketChannel channel) throws IOException {
    channel.configureBlocking(false);
    return channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
  }

  @Override
  public void advance() throws IOException {
    if (rules.resets(client.peer, server.peer)) {
      close();
      return;
    }
    if (!dialled.isDone()) {
      dial();
    }
    client.read();
    server.read();
    client.deliver(server);
    server.deliver(client);
    // Delivers from the client to the server a second time. If the previous line failed to write to
    // the client, this passes the client's connection reset on to the server.
    client.deliver(server);
    if (client.resetPassed || server.resetPassed) {
      close();
    } else if (client.endPassed && server.endPassed) {
      end(false);
    } else {
      client.await();
      server.await();
    }
  }

  private void dial() {
    try {
      SocketChannel channel = server.channel;
      if (channel == null) {
        if (route.kind() != Route.Kind.VIRTUAL && !rules.connects(client.peer, server.peer)) {
          return;
        }
        if (route.target() == null) {
          throw new ConnectException("nothing listens there");
        }
        channel = SocketChannel.open();
        server.channel = channel;
        prepare(channel);
        if (route.source() != null) {
          calling = (InetSocketAddress) channel.bind(route.local()).getLocalAddress();
          callers.put(calling, new RelaySockets.Caller(route, this::balancedTo));
        }
        channel.connect(route.target());
      }
      if (channel.finishConnect()) {
        dialled.complete(true);
      }
    } catch (IOException refused) {
      server.close(false);
      server.fail();
      dialled.complete(false);
    }
  }

  private void balancedTo(Peer task) {
    server.peer = task;
    loop.advance(this);
  }

  @Override
  public void close() {
    end(true);
  }

  private void end(boolean reset) {
    if (!closed) {
      closed = true;
      loop.remove(this);
      if (calling != null) {
        callers.remove(calling);
      }
      client.close(reset);
      server.close(reset);
      dialled.complete(true);
      ended.complete(true);
    }
  }

  /**
   * One end of the relayed connection: the peer's socket and the data that the peer has sent. An
   * empty chunk marks the end of that data.
   */
  private final class End {
    private final TransitBuffer sent = new TransitBuffer(loop, rules, true);
    private Peer peer;
    private @Nullable SocketChannel channel;
    private boolean inputEnded;
    private boolean failed;
    private boolean congested;
    private boolean endPassed;
    private boolean resetPassed;

    End(Peer peer) {
      this.peer = peer;
    }

    /**
     * Reads from the peer's socket once. Reading only once per iteration of the relay loop keeps a
     * bulk transfer from starving other connections.
     */
    void read() {
      if (channel == null || !channel.isConnected() || inputEnded || sent.isFull()) {
        return;
      }
      try {
        int count = channel.read(loop.scratch());
        inputEnded = count < 0;
        if (count != 0) {
          sent.add(loop.copyOfScratch());
        }
      } catch (IOException reset) {
        inputEnded = true;
        fail();
      }
    }

    /**
     * Marks the peer's connection as failed. The data that the peer has already sent is still
     * delivered, followed by a reset.
     */
    void fail() {
      failed = true;
      congested = false;
      if (inputEnded || channel == null) {
        inputEnded = true;
        sent.add(ByteBuffer.allocate(0));
      }
    }

    void deliver(End to) {
      if (to.failed) {
        sent.clear();
        resetPassed |= failed;
        return;
      }
      SocketChannel out = to.channel;
      if (out == null || !out.isConnected()) {
        return;
      }
      boolean shaped = route.kind() != Route.Kind.VIRTUAL;
      to.congested = false;
      try {
        ByteBuffer data;
        while (!resetPassed && (data = sent.due(peer, to.peer, shaped)) != null) {
          if (data.capacity() > 0) {
            out.write(data);
          } else if (failed) {
            resetPassed = true;
          } else {
            out.shutdownOutput();
            endPassed = true;
          }
          if (data.hasRemaining()) {
            to.congested = true;
            return;
          }
          sent.delivered();
        }
      } catch (IOException reset) {
        to.fail();
      }
    }

    void await() throws IOException {
      if (channel != null) {
        int transfer =
            (inputEnded || sent.isFull() ? 0 : SelectionKey.OP_READ)
                | (congested ? SelectionKey.OP_WRITE : 0);
        loop.await(
            channel, channel.isConnected() ? transfer : SelectionKey.OP_CONNECT, StreamRelay.this);
      }
    }

    void close(boolean reset) {
      SocketChannel open = channel;
      channel = null;
      if (open != null && open.isOpen()) {
        try (open) {
          if (reset) {
            open.setOption(StandardSocketOptions.SO_LINGER, 0);
          }
        } catch (IOException gone) {
          // The peer has already reset the connection.
        }
      }
    }
  }
}
