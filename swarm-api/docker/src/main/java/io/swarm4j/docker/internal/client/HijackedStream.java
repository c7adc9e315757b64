package io.swarm4j.docker.internal.client;

import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.ExecStreams;
import io.swarm4j.model.internal.Durations;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An HTTP connection to the engine that has been upgraded to a raw stream, for exec and attach. It
 * sends standard input, and receives stdout and stderr as multiplexed frames. With a terminal, the
 * output arrives as plain bytes.
 */
public final class HijackedStream implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(HijackedStream.class);
  private static final int HEADER_BYTES = 8;
  private static final int CHUNK_BYTES = 8 * 1024;
  private static final int STDERR = 2;
  private static final int MAX_HEAD_BYTES = 16 * 1024;

  private final RawConnection connection;
  private final InputStream in;

  private HijackedStream(RawConnection connection) {
    this.connection = connection;
    this.in = connection.in();
  }

  /**
   * Sends a POST request and blocks until the engine has accepted the upgrade.
   *
   * @param path the request path, including the API version
   * @param work runs the request, because a Unix socket and a named pipe have no read timeout
   * @throws Refused if the engine answers with an error status
   * @throws SocketTimeoutException if the engine does not answer within its response timeout
   */
  public static HijackedStream open(
      EngineConnection engine, BlockingWork work, String path, String json) throws IOException {
    RawConnection connection = RawConnection.open(engine.address());
    Duration limit = engine.answerLimit();
    Optional<HijackedStream> upgraded = Optional.empty();
    try {
      upgraded =
          work.callWithin(
                  limit,
                  () -> Optional.of(upgrade(connection, path, json)),
                  Optional::<HijackedStream>empty)
              .get();
      return upgraded.orElseThrow(() ->
          new SocketTimeoutException(
              "the container engine has not opened the stream within " + Durations.exact(limit)));
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof IOException cause ? cause : new IOException(failed);
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("the wait for the container engine was interrupted");
    } finally {
      if (upgraded.isEmpty()) {
        connection.close();
      }
    }
  }

  /** Sends the request on a connection, and closes the connection if the upgrade fails. */
  static HijackedStream upgrade(RawConnection connection, String path, String json)
      throws IOException {
    try {
      byte[] body = json.getBytes(StandardCharsets.UTF_8);
      String head =
          "POST "
              + path
              + " HTTP/1.1\r\nHost: docker\r\nContent-Type: application/json\r\n"
              + "Connection: Upgrade\r\nUpgrade: tcp\r\nContent-Length: "
              + body.length
              + "\r\n\r\n";
      OutputStream out = connection.out();
      out.write(head.getBytes(StandardCharsets.ISO_8859_1));
      out.write(body);
      out.flush();
      HijackedStream hijacked = new HijackedStream(connection);
      hijacked.awaitAgreement();
      return hijacked;
    } catch (IOException | RuntimeException failure) {
      connection.close();
      throw failure;
    }
  }

  /** Thrown when the engine answers the upgrade request with an error status. */
  static final class Refused extends IOException {
    private static final long serialVersionUID = 1L;

    Refused(String message) {
      super(message);
    }
  }

  private void awaitAgreement() throws IOException {
    StringBuilder head = new StringBuilder();
    while (head.indexOf("\r\n\r\n") < 0) {
      int next = in.read();
      if (next < 0 || head.length() > MAX_HEAD_BYTES) {
        throw new EOFException(
            "the container engine did not send a complete HTTP response header: " + head);
      }
      head.append((char) next);
    }
    int status = Integer.parseInt(head.substring(9, 12));
    if (status != 101 && status != 200) {
      byte[] rest = new byte[MAX_HEAD_BYTES];
      int count = in.read(rest);
      String text = count < 0 ? "" : new String(rest, 0, count, StandardCharsets.UTF_8);
      throw new Refused(
          "the container engine rejected the request with HTTP status "
              + status
              + ": "
              + text.strip());
    }
  }

  /** Returns the stream to the container's standard input. */
  public OutputStream input() {
    return connection.out();
  }

  /**
   * Copies the input to the engine and then signals the end of the input. If the input fails or the
   * connection is closed first, copying stops without that signal.
   */
  public void send(InputStream input) {
    try {
      copy(input);
      connection.endOutput();
    } catch (IOException ended) {
      LOG.trace("the stream was closed before all standard input was sent", ended);
    }
  }

  /**
   * Copies the input to the engine without signalling the end of the input. Copying stops silently
   * if the connection is closed first.
   */
  public void sendOpenEnded(InputStream input) {
    try {
      copy(input);
    } catch (IOException ended) {
      LOG.trace("the stream was closed before all standard input was sent", ended);
    }
  }

  private void copy(InputStream input) throws IOException {
    OutputStream out = connection.out();
    byte[] some = new byte[CHUNK_BYTES];
    for (int count = input.read(some); count >= 0; count = input.read(some)) {
      out.write(some, 0, count);
      out.flush();
    }
  }

  /**
   * Copies the engine's output to stdout and stderr of {@code streams}, and blocks until the output
   * ends.
   */
  public void receive(boolean terminal, ExecStreams streams) throws IOException {
    if (terminal) {
      byte[] some = new byte[CHUNK_BYTES];
      for (int count = in.read(some); count >= 0; count = in.read(some)) {
        streams.stdout().write(some, 0, count);
        streams.stdout().flush();
      }
      return;
    }
    DataInputStream frames = new DataInputStream(in);
    byte[] header = new byte[HEADER_BYTES];
    for (int count = frames.readNBytes(header, 0, HEADER_BYTES);
        count > 0;
        count = frames.readNBytes(header, 0, HEADER_BYTES)) {
      byte[] bytes = frames.readNBytes(count == HEADER_BYTES ? length(header) : 0);
      if (count < HEADER_BYTES || bytes.length < length(header)) {
        throw new EOFException(
            "the connection to the container engine has ended in the middle of the output");
      }
      OutputStream target = header[0] == STDERR ? streams.stderr() : streams.stdout();
      target.write(bytes);
      target.flush();
    }
  }

  private static int length(byte[] header) {
    return (header[4] & 0xff) << 24
        | (header[5] & 0xff) << 16
        | (header[6] & 0xff) << 8
        | (header[7] & 0xff);
  }

  @Override
  public void close() throws IOException {
    connection.close();
  }
}
