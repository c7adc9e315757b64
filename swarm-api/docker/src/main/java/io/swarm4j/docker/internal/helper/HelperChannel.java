package io.swarm4j.docker.internal.helper;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.swarm4j.agent.ExecStreams;
import io.swarm4j.docker.internal.client.EngineFailures;
import io.swarm4j.docker.internal.client.HijackedStream;
import io.swarm4j.os.internal.Closeables;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Exchanges frames with the program of a helper container, over the container's standard input and
 * output. The format is described in {@code helper.py}. This class is thread-safe.
 *
 * <p>Sending never blocks, so the thread that receives frames can send without risking a deadlock.
 * The queue is bounded by the credit of each {@link Tunnel}, and by dropping packets and datagrams.
 */
final class HelperChannel implements AutoCloseable {
  private static final int HEADER_BYTES = 9;
  private static final int MAX_QUEUED = 4096;
  private static final int MAX_ERROR_BYTES = 2000;
  private static final Type[] TYPES = Type.values();
  private static final byte[] CLOSED = new byte[0];

  private final HijackedStream stream;
  private final BlockingQueue<byte[]> outgoing = new LinkedBlockingQueue<>();

  /** The types of frames, in the order of their numbers. */
  enum Type {
    REQUEST,
    ANSWER,
    FAILURE,
    CONNECT,
    ACCEPTED,
    DATA,
    END,
    RESET,
    CREDIT,
    PACKET
  }

  record Frame(Type type, int channel, ByteBuffer payload) {
    static Frame of(Type type, int channel, String text) {
      return new Frame(type, channel, ByteBuffer.wrap(text.getBytes(UTF_8)));
    }

    String text() {
      return UTF_8.decode(payload.duplicate()).toString();
    }
  }

  HelperChannel(HijackedStream stream) {
    this.stream = stream;
  }

  /** Queues a copy of the frame. */
  @SuppressWarnings("EnumOrdinal") // The order of the types is the protocol.
  void send(Frame frame) {
    int length = frame.payload().remaining();
    outgoing.add(
        ByteBuffer.allocate(HEADER_BYTES + length)
            .put((byte) frame.type().ordinal())
            .putInt(frame.channel())
            .putInt(length)
            .put(frame.payload())
            .array());
  }

  /** Queues a frame that may be lost, unless the helper is too far behind. */
  void offer(Frame frame) {
    if (outgoing.size() < MAX_QUEUED) {
      send(frame);
    }
  }

  /** Writes the queued frames, and blocks until the channel is closed or broken. */
  void write() {
    try {
      OutputStream out = new BufferedOutputStream(stream.input(), 1 << 16);
      for (byte[] frame = outgoing.take(); frame.length > 0; frame = outgoing.take()) {
        out.write(frame);
        if (outgoing.isEmpty()) {
          out.flush();
        }
      }
    } catch (IOException | InterruptedException ended) {
      close();
    }
  }

  /**
   * Passes each received frame to {@code receiver}, and blocks until the helper has exited.
   *
   * @return what the helper wrote to standard error, or else the error of the connection
   */
  String read(Consumer<Frame> receiver) {
    ByteArrayOutputStream errors = new ByteArrayOutputStream();
    try {
      stream.receive(
          false, new ExecStreams(InputStream.nullInputStream(), new Decoder(receiver), errors));
    } catch (IOException broken) {
      return EngineFailures.text(broken);
    }
    String text = errors.toString(UTF_8).strip();
    return text.substring(Math.max(0, text.length() - MAX_ERROR_BYTES));
  }

  /** Closes the connection, which ends the helper's input and therefore its program. */
  @Override
  public void close() {
    outgoing.add(CLOSED);
    Closeables.quietly(stream);
  }

  /** Reassembles frames from the pieces in which the engine delivers the helper's output. */
  private static final class Decoder extends OutputStream {
    private final Consumer<Frame> receiver;
    private final ByteBuffer header = ByteBuffer.allocate(HEADER_BYTES);
    private @Nullable ByteBuffer payload;

    Decoder(Consumer<Frame> receiver) {
      this.receiver = receiver;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      for (int at = offset; at < offset + length; ) {
        ByteBuffer target = payload == null ? header : payload;
        int count = Math.min(target.remaining(), offset + length - at);
        target.put(bytes, at, count);
        at += count;
        if (payload == null && !header.hasRemaining()) {
          if (Byte.toUnsignedInt(header.get(0)) >= TYPES.length) {
            throw new IOException("the helper wrote something other than a frame");
          }
          payload = ByteBuffer.allocate(header.getInt(5));
        }
        if (payload != null && !payload.hasRemaining()) {
          receiver.accept(new Frame(TYPES[header.get(0)], header.getInt(1), payload.flip()));
          header.clear();
          payload = null;
        }
      }
    }
  }
}
