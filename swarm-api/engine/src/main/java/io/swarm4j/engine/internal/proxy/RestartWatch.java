package io.swarm4j.engine.internal.proxy;

import io.swarm4j.time.Loop;
import java.io.IOException;
import java.net.SocketAddress;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Detects when the container engine may have been restarted or replaced. On a Unix socket, this
 * class keeps an idle connection open and waits for the engine to close it. Over TCP, it assumes a
 * restart every five seconds. This class is thread-safe.
 */
final class RestartWatch implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(RestartWatch.class);
  private static final Duration REMOTE_INTERVAL = Duration.ofSeconds(5);
  private static final String PING = "GET /_ping HTTP/1.1\r\nHost: docker\r\n\r\n";

  private final SocketAddress engine;
  private final Loop loop;
  private final ThreadFactory threads;
  private CompletableFuture<Boolean> next = CompletableFuture.completedFuture(true);
  private @Nullable Thread reader;
  private boolean closed;

  RestartWatch(SocketAddress engine, Loop loop, ThreadFactory threads) {
    this.engine = engine;
    this.loop = loop;
    this.threads = threads;
  }

  /**
   * Returns a stage that completes at the next sign that the container engine may have restarted.
   * On a Unix socket, the sign is that the engine closes an idle connection. Over TCP, a restart is
   * simply assumed after a fixed interval.
   */
  synchronized CompletionStage<?> next() {
    if (next.isDone() && !closed) {
      CompletableFuture<Boolean> restart = new CompletableFuture<>();
      next = restart;
      if (engine instanceof UnixDomainSocketAddress) {
        reader = threads.newThread(() -> awaitEnd(restart));
        reader.start();
      } else {
        loop.schedule(REMOTE_INTERVAL, () -> restart.complete(true));
      }
    }
    return next;
  }

  /**
   * Opens an idle connection to the container engine, blocks until the engine closes it, and then
   * completes {@code restart}. One ping is sent first. Otherwise the connection would delay the
   * engine's shutdown, which waits for connections that have not sent a request yet.
   */
  private void awaitEnd(CompletableFuture<Boolean> restart) {
    try (SocketChannel connection = SocketChannel.open(engine)) {
      connection.write(StandardCharsets.US_ASCII.encode(PING));
      ByteBuffer answer = ByteBuffer.allocate(512);
      while (connection.read(answer) >= 0) {
        answer.clear();
      }
    } catch (IOException ended) {
      LOG.trace("the connection to {} has ended", engine, ended);
    } finally {
      restart.complete(true);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    if (reader != null) {
      reader.interrupt();
    }
  }
}
