package io.swarm4j.docker.internal.client;

import io.swarm4j.agent.ExecStreams;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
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
  private static final byte CTRL_D = 4;
  private static final int MAX_ERROR_BYTES = 16 * 1024;
  private static final Map<String, String> UPGRADE =
      Map.of("Content-Type", "application/json", "Connection", "Upgrade", "Upgrade", "tcp");

  private final EngineExchange exchange;
  private final RawConnection connection;
  private final InputStream in;

  private HijackedStream(EngineExchange exchange) {
    this.exchange = exchange;
    this.connection = exchange.connection();
    this.in = exchange.getBody();
  }

  /**
   * Sends a POST request and blocks until the engine has accepted the upgrade.
   *
   * @param path the request path, including the API version
   * @throws Refused if the engine answers with an error status
   * @throws SocketTimeoutException if the engine does not answer within its response timeout
   */
  public static HijackedStream open(EngineConnection engine, String path, String json)
      throws IOException {
    EngineExchange exchange = engine.connect("POST", path);
    try {
      exchange.send(UPGRADE, json.getBytes(StandardCharsets.UTF_8));
      exchange.awaitResponse();
      int status = exchange.getStatusCode();
      if (status != 101 && status != 200) {
        byte[] text = exchange.getBody().readNBytes(MAX_ERROR_BYTES);
        throw new Refused(
            "the container engine rejected the request with HTTP status "
                + status
                + ": "
                + new String(text, StandardCharsets.UTF_8).strip());
      }
      return new HijackedStream(exchange);
    } catch (IOException | RuntimeException failure) {
      exchange.close();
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

  /** Returns the stream to the container's standard input. */
  public OutputStream input() {
    return connection.out();
  }

  /**
   * Copies the input to the engine and then signals the end of the input. If the input fails or the
   * connection is closed first, copying stops without that signal.
   */
  public void send(InputStream input, boolean terminal) {
    try {
      copy(input);
      if (terminal) { // The engine would end a terminal's output together with its input.
        copy(new ByteArrayInputStream(new byte[] {CTRL_D}));
      } else {
        connection.sendingSide().close();
      }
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
    exchange.close();
  }
}
