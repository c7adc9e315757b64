package io.swarm4j.internal.services;

import io.swarm4j.agent.internal.FileRequest;
import io.swarm4j.agent.internal.protocol.FromTask;
import io.swarm4j.agent.internal.protocol.FromTask.Outcome;
import io.swarm4j.agent.internal.protocol.NodeStreams;
import io.swarm4j.agent.internal.protocol.TaskRequest;
import io.swarm4j.agent.internal.protocol.ToTask;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.calls.Waiting;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.store.View;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.volume.internal.TransferPlans;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The caller's end of a stream that carries an archive to or from a node. It needs no thread of its
 * own, because the caller's thread waits for output or for credit. One thread uses an instance.
 */
final class ArchiveStream extends InputStream {
  private static final int WINDOW = 256 * 1024;
  private static final int CHUNK = 64 * 1024;

  /**
   * A node may verify a large volume for hours, and a lost connection ends the stream by itself.
   */
  static final Duration NO_LIMIT = Duration.ofDays(365);

  /** Writes an archive. */
  interface Source {
    void writeTo(OutputStream out) throws IOException;
  }

  private final Waiting waiting;
  private final NodeStreams.Stream stream;
  private final Queue<byte[]> arrived = new ConcurrentLinkedQueue<>();
  private final AtomicLong credit = new AtomicLong();
  private final CompletableFuture<@Nullable Void> end = new CompletableFuture<>();
  private volatile CompletableFuture<@Nullable Void> news = new CompletableFuture<>();
  private ByteBuffer current = ByteBuffer.allocate(0);
  private long unacknowledged;

  private ArchiveStream(Host host, NodeId node, FileRequest request) {
    UpdateCall.refuseBlocking();
    requireSupport(host.whole().known(), node);
    this.waiting = host.waiting();
    this.stream =
        host.nodes()
            .streams()
            .open(
                node,
                new TaskRequest.Transfer(request),
                request.hasInput() ? 0 : WINDOW,
                this::receive);
  }

  /** Checks that the node and every manager that may relay the stream can decode it. */
  private static void requireSupport(View view, NodeId target) {
    List<String> older =
        view.nodes().stream()
            .filter(node -> node.id().equals(target) || node.role() == Node.NodeRole.MANAGER)
            .filter(node -> node.status().state() != Node.NodeState.DOWN)
            .filter(node -> node.description().featureLevel() < TransferPlans.LEVEL)
            .map(Node::hostname)
            .sorted()
            .toList();
    if (!older.isEmpty() && view.cluster().featureLevel() < TransferPlans.LEVEL) {
      throw new ConflictException(
          "these nodes cannot transfer files yet: " + String.join(", ", older) + "; upgrade them");
    }
  }

  /**
   * Requests an archive, and returns it once the node has begun to send it.
   *
   * @param ended receives the failure of the transfer, or null
   */
  static InputStream download(
      Host host, NodeId node, FileRequest request, Consumer<@Nullable Throwable> ended) {
    ArchiveStream archive;
    try {
      archive = new ArchiveStream(host, node, request);
    } catch (RuntimeException refused) {
      ended.accept(refused);
      throw refused;
    }
    Callbacks.whenComplete(archive.end, (_, failure) -> ended.accept(failure));
    archive.await(() -> !archive.arrived.isEmpty());
    if (archive.arrived.isEmpty()) {
      host.join(archive.end);
    }
    return archive;
  }

  /** Sends an archive, and returns when the node has unpacked it. */
  static void upload(Host host, NodeId node, FileRequest request, Source source) {
    try (ArchiveStream archive = new ArchiveStream(host, node, request)) {
      OutputStream out = new BufferedOutputStream(archive.new Upload(), CHUNK);
      source.writeTo(out);
      out.flush();
      archive.stream.send(new ToTask.InputEnd());
      host.waiting().join(archive.end, NO_LIMIT);
    } catch (IOException unreadable) {
      throw new UncheckedIOException("the files cannot be read: " + unreadable, unreadable);
    }
  }

  private void receive(FromTask part) {
    switch (part) {
      case FromTask.Output(List<FromTask.Piece> pieces) ->
          pieces.forEach(piece -> arrived.add(piece.bytes()));
      case FromTask.InputCredit(long bytes) -> credit.addAndGet(bytes);
      case FromTask.End(Outcome.Failed failed) -> end.completeExceptionally(failed.toException());
      case FromTask.End _ -> end.complete(null);
      default -> {}
    }
    news.complete(null);
  }

  /** Waits until a condition holds or the stream has ended. */
  private void await(BooleanSupplier condition) {
    while (!condition.getAsBoolean() && !end.isDone()) {
      news = new CompletableFuture<>();
      try {
        if (!condition.getAsBoolean() && !end.isDone()) {
          waiting.join(news, NO_LIMIT);
        }
      } catch (SwarmException interrupted) {
        close();
        throw interrupted;
      }
    }
  }

  @Override
  public int read() throws IOException {
    byte[] one = new byte[1];
    return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
  }

  @Override
  public int read(byte[] into, int offset, int length) throws IOException {
    Objects.checkFromIndexSize(offset, length, into.length);
    try {
      while (length > 0 && !current.hasRemaining()) {
        await(() -> !arrived.isEmpty());
        byte[] next = arrived.poll();
        if (next == null) {
          waiting.join(end);
          return -1;
        }
        current = ByteBuffer.wrap(next);
        unacknowledged += next.length;
        if (unacknowledged >= WINDOW / 4) {
          stream.send(new ToTask.Credit(unacknowledged));
          unacknowledged = 0;
        }
      }
    } catch (SwarmException broken) {
      throw new IOException("the archive is incomplete: " + broken.getMessage(), broken);
    }
    int count = Math.min(length, current.remaining());
    current.get(into, offset, count);
    return count;
  }

  /** Cancels the transfer, unless it has ended. May be called from any thread. */
  @Override
  public void close() {
    if (end.completeExceptionally(new UnavailableException("the caller has closed the transfer"))) {
      stream.send(new ToTask.Cancel());
      news.complete(null);
    }
  }

  private final class Upload extends OutputStream {
    @Override
    public void write(int value) {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
      for (int at = offset; at < offset + length; at += CHUNK) {
        await(() -> credit.get() > 0);
        if (end.isDone()) {
          waiting.join(end);
        }
        byte[] chunk = Arrays.copyOfRange(bytes, at, Math.min(at + CHUNK, offset + length));
        credit.addAndGet(-chunk.length);
        stream.send(new ToTask.Input(chunk));
      }
    }
  }
}
