package io.swarm4j.docker.internal.client;

import com.github.dockerjava.transport.DockerHttpClient;
import io.swarm4j.docker.EngineAddress;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Timer;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.ProtocolException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.channels.ClosedByInterruptException;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.apache.hc.core5.http.ClassicHttpResponse;
import org.apache.hc.core5.http.ContentLengthStrategy;
import org.apache.hc.core5.http.Header;
import org.apache.hc.core5.http.HttpException;
import org.apache.hc.core5.http.config.Http1Config;
import org.apache.hc.core5.http.impl.DefaultContentLengthStrategy;
import org.apache.hc.core5.http.impl.io.ChunkedInputStream;
import org.apache.hc.core5.http.impl.io.ChunkedOutputStream;
import org.apache.hc.core5.http.impl.io.ContentLengthInputStream;
import org.apache.hc.core5.http.impl.io.DefaultHttpRequestWriter;
import org.apache.hc.core5.http.impl.io.DefaultHttpResponseParser;
import org.apache.hc.core5.http.impl.io.IdentityInputStream;
import org.apache.hc.core5.http.impl.io.SessionInputBufferImpl;
import org.apache.hc.core5.http.impl.io.SessionOutputBufferImpl;
import org.apache.hc.core5.http.message.BasicClassicHttpRequest;
import org.jspecify.annotations.Nullable;

/**
 * One HTTP request to the engine and its response, on a connection of their own. A timer enforces
 * the deadline by closing the connection, because Unix sockets and named pipes have no timeouts.
 * The blocked operation then throws a {@link SocketTimeoutException}.
 *
 * <p>One thread uses an exchange, except that any thread may close it, and that a second thread may
 * write to an upgraded connection.
 */
final class EngineExchange implements DockerHttpClient.Response {
  private static final int BUFFER_BYTES = 8 * 1024;
  private static final Http1Config HEAD_LIMITS =
      Http1Config.custom().setMaxLineLength(64 * 1024).setMaxHeaderCount(200).build();

  private final BasicClassicHttpRequest request;
  private final RequestKind kind;
  private final Duration limit;
  private final Loop timers;
  private final Consumer<EngineExchange> onClose;
  private final SessionOutputBufferImpl output = new SessionOutputBufferImpl(BUFFER_BYTES);
  private final Output socketOutput = new Output();
  private @Nullable RawConnection connection;
  private @Nullable ClassicHttpResponse response;
  private InputStream body = InputStream.nullInputStream();
  private boolean uploading;
  private volatile boolean limitsSilence;
  private volatile boolean expired;

  // These fields are guarded by this object's monitor.
  private Closeable socket = () -> {};
  private Timer deadline = Timer.NONE;
  private @Nullable Semaphore turn;
  private boolean closed;

  /** Thrown if the engine has refused a request before it had received the whole body. */
  static final class EarlyResponse extends IOException {
    private static final long serialVersionUID = 1L;

    EarlyResponse(IOException cause) {
      super("the container engine has responded before the end of the request", cause);
    }
  }

  EngineExchange(
      String method,
      String target,
      Duration answerLimit,
      Loop timers,
      Consumer<EngineExchange> onClose) {
    this.request =
        new BasicClassicHttpRequest(method, null, null, URI.create(target).toASCIIString());
    this.kind = RequestKind.of(method, target);
    this.limit = answerLimit.multipliedBy(kind.factor);
    this.limitsSilence = !kind.isCall();
    this.timers = timers;
    this.onClose = onClose;
  }

  /** Waits until this request may be sent, for at most its deadline. */
  void awaitTurn(Semaphore line) throws IOException {
    if (kind != RequestKind.CALL || EngineThreads.isUrgent()) {
      return;
    }
    try {
      if (!line.tryAcquire(
          limit.isZero() ? Long.MAX_VALUE : limit.toNanos(), TimeUnit.NANOSECONDS)) {
        throw timeout();
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new ClosedByInterruptException();
    }
    synchronized (this) {
      turn = line;
    }
  }

  private synchronized void endTurn() {
    if (turn != null) {
      turn.release();
      turn = null;
    }
  }

  void connect(EngineAddress address, @Nullable SSLContext tls) throws IOException {
    synchronized (this) {
      deadline = kind.isCall() ? startTimer() : Timer.NONE;
    }
    connection = timed(() -> RawConnection.open(address, tls, this::own));
  }

  private synchronized void own(Closeable opened) throws IOException {
    socket = opened;
    if (closed) {
      opened.close();
    }
  }

  /** Sends the request with its whole body. */
  void send(Map<String, String> headers, byte[] content) throws IOException {
    if (!request.getMethod().equals("GET")) {
      request.addHeader("Content-Length", content.length);
    }
    writeHead(headers);
    output.write(content, socketOutput);
    output.flush(socketOutput);
  }

  /**
   * Begins the request, and returns the stream for its body. Closing the stream ends the body. The
   * stream throws {@link EarlyResponse} if the engine refuses the request.
   */
  OutputStream sendChunked(Map<String, String> headers) throws IOException {
    request.addHeader("Transfer-Encoding", "chunked");
    writeHead(headers);
    uploading = true;
    return new ChunkedOutputStream(output, socketOutput, BUFFER_BYTES);
  }

  private void writeHead(Map<String, String> headers) throws IOException {
    request.addHeader("Host", "docker");
    request.addHeader("Connection", "close");
    headers.forEach(request::setHeader);
    try {
      new DefaultHttpRequestWriter().write(request, output, socketOutput);
    } catch (HttpException invalid) {
      throw new IllegalArgumentException(invalid);
    }
  }

  /** Reads the status and the headers of the response, unless they have been read. */
  void awaitResponse() throws IOException {
    if (response != null) {
      return;
    }
    uploading = false;
    SessionInputBufferImpl input =
        new SessionInputBufferImpl(BUFFER_BYTES, HEAD_LIMITS.getMaxLineLength());
    InputStream in = new Input(connection().in(), true);
    try {
      ClassicHttpResponse head = new DefaultHttpResponseParser(HEAD_LIMITS).parse(input, in);
      if (head == null) {
        throw new EOFException("the container engine closed the connection without a response");
      }
      int status = head.getCode();
      long length =
          status == 204 || status == 304
              ? 0
              : DefaultContentLengthStrategy.INSTANCE.determineLength(head);
      InputStream content =
          length == ContentLengthStrategy.CHUNKED
              ? new ChunkedInputStream(input, in)
              : length < 0 || status == 101
                  ? new IdentityInputStream(input, in)
                  : new ContentLengthInputStream(input, in, length);
      body = new Input(content, false);
      response = head;
      endTurn();
      limitsSilence &= !kind.hasEndlessBody() || status >= 300;
    } catch (HttpException invalid) {
      throw new ProtocolException(
          "the container engine's response is not valid HTTP: " + invalid.getMessage());
    }
  }

  RawConnection connection() {
    return Objects.requireNonNull(connection);
  }

  @Override
  public int getStatusCode() {
    return Objects.requireNonNull(response).getCode();
  }

  @Override
  public Map<String, List<String>> getHeaders() {
    return Arrays.stream(Objects.requireNonNull(response).getHeaders())
        .collect(
            Collectors.groupingBy(
                Header::getName,
                () -> new TreeMap<>(String.CASE_INSENSITIVE_ORDER),
                Collectors.mapping(Header::getValue, Collectors.toList())));
  }

  /**
   * Returns the body of the response. Closing it closes the connection without reading the rest.
   */
  @Override
  public InputStream getBody() {
    return body;
  }

  @Override
  public void close() {
    Closeable open;
    synchronized (this) {
      closed = true;
      deadline.cancel();
      open = socket;
    }
    endTurn();
    EngineConnection.endStream(open);
    onClose.accept(this);
  }

  private Timer startTimer() {
    return limit.isZero()
        ? Timer.NONE
        : timers.schedule(
            limit,
            () -> {
              expired = true;
              close();
            });
  }

  private interface Blocking<T> {
    T run() throws IOException;
  }

  private <T> T timed(Blocking<T> operation) throws IOException {
    Timer silence = limitsSilence ? startTimer() : Timer.NONE;
    try {
      return operation.run();
    } catch (IOException failure) {
      throw expired ? timeout() : failure;
    } finally {
      silence.cancel();
    }
  }

  private SocketTimeoutException timeout() {
    // The query is left out, because it may contain a build's arguments.
    return new SocketTimeoutException(
        "the container engine has not answered "
            + request.getMethod()
            + " "
            + URI.create(request.getPath()).getRawPath()
            + " within "
            + Durations.exact(limit));
  }

  /** A view of a stream whose {@code close} closes the exchange. */
  private final class Input extends InputStream {
    private final InputStream source;
    private final boolean ofSocket;

    Input(InputStream source, boolean ofSocket) {
      this.source = source;
      this.ofSocket = ofSocket;
    }

    @Override
    public int read() throws IOException {
      byte[] one = new byte[1];
      return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
      if (length == 0) {
        return 0;
      }
      return ofSocket
          ? timed(() -> source.read(bytes, offset, length))
          : source.read(bytes, offset, length);
    }

    @Override
    public void close() {
      EngineExchange.this.close();
    }
  }

  /** The socket's output, with the deadline. */
  private final class Output extends OutputStream {
    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      try {
        timed(() -> {
          connection().out().write(bytes, offset, length);
          return length;
        });
      } catch (IOException broken) {
        if (uploading && !expired) {
          // The engine closes the connection after an error, which its response then describes.
          awaitResponse();
          throw new EarlyResponse(broken);
        }
        throw broken;
      }
    }
  }
}
