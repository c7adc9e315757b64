package io.swarm4j.engine.internal.routes;

import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.http.Sink;
import io.swarm4j.os.internal.Closeables;
import io.swarm4j.time.internal.Callbacks;
import io.swarm4j.time.internal.Failures;
import io.swarm4j.time.internal.ThreadStarts;
import java.io.BufferedOutputStream;
import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.util.Arrays;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the blocking transfers of one endpoint, each on a thread of its own and in its caller's
 * name. A thread ends with its transfer or its connection. This class is thread-safe.
 */
final class Transfers {
  private static final Logger LOG = LoggerFactory.getLogger(Transfers.class);

  private static final int MAX_OF_TENANT = 8;
  private static final int MAX_OF_OPERATORS = 64;
  private static final int CHUNK = 64 * 1024;

  /** How long a response may take to start. It never starts if the client has disconnected. */
  private static final long START_SECONDS = 5;

  private final Access access;
  private final int limit;
  private final Semaphore permits;

  /** The work of one request. */
  interface Transfer {
    /** Returns the response, or null after calling {@link Exchange#stream}. */
    @Nullable Response run(Exchange exchange) throws IOException;
  }

  Transfers(Access access) {
    this.access = access;
    this.limit = access.isTenant() ? MAX_OF_TENANT : MAX_OF_OPERATORS;
    this.permits = new Semaphore(limit);
  }

  /** The response to a request whose transfer runs. */
  static final class Exchange {
    private final CompletableFuture<Response> response = new CompletableFuture<>();
    private final CompletableFuture<Sink> started = new CompletableFuture<>();

    /**
     * Begins a streamed response, which is aborted if the transfer fails.
     *
     * @param source is closed as soon as the client disconnects
     * @return the body, whose writes block while the client is behind
     */
    OutputStream stream(Map<String, String> headers, Closeable source) throws IOException {
      response.complete(new Response.Streamed(200, headers, started::complete));
      try {
        Sink sink = started.get(START_SECONDS, TimeUnit.SECONDS);
        Body body = new Body(sink);
        sink.whenEnded(() -> {
          body.ended = true;
          Closeables.quietly(source);
        });
        return body;
      } catch (InterruptedException stop) {
        Thread.currentThread().interrupt();
        throw new IOException("the transfer was interrupted", stop);
      } catch (ExecutionException | TimeoutException gone) {
        throw new IOException("the client has disconnected", gone);
      }
    }
  }

  private static final class Body extends OutputStream {
    private final Sink sink;
    private volatile boolean ended;

    Body(Sink sink) {
      this.sink = sink;
    }

    @Override
    public void write(int value) throws IOException {
      write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
      if (ended) {
        throw new IOException("the client has disconnected");
      } else if (!sink.write(Arrays.copyOfRange(bytes, offset, offset + length))) {
        sink.awaitReady();
      }
    }
  }

  /** Joins the small writes of a tar archive into chunks. */
  static OutputStream buffered(OutputStream body) {
    return new BufferedOutputStream(body, CHUNK);
  }

  /** Returns the body of a request that uploads an archive. */
  static InputStream upload(Call call) {
    return Objects.requireNonNullElseGet(call.request().upload(), InputStream::nullInputStream);
  }

  CompletionStage<Response> start(Call call, Transfer transfer) {
    if (!permits.tryAcquire()) {
      throw new ApiException(
          429,
          "this manager already runs "
              + limit
              + " transfers of files for you; try again when one has ended");
    }
    Exchange exchange = new Exchange();
    Thread thread =
        access
            .seat()
            .time()
            .newThreads("swarm-api-transfer")
            .newThread(() -> call.asCaller(() -> run(transfer, exchange)));
    if (!ThreadStarts.tryStart(thread)) {
      permits.release();
      throw new ApiException(503, "this node cannot start a thread; try again later");
    }
    return exchange.response;
  }

  private boolean run(Transfer transfer, Exchange exchange) {
    Response whole;
    try {
      whole = transfer.run(exchange);
    } catch (IOException | RuntimeException | Error failure) {
      permits.release();
      LOG.debug("a transfer of files has failed", failure);
      Callbacks.thenAccept(exchange.started, Sink::abort);
      return exchange.response.completeExceptionally(
          switch (failure) {
            case UncheckedIOException upload -> new ApiException(400, Failures.message(upload));
            case IOException download -> new ApiException(503, Failures.message(download));
            default -> failure;
          });
    }
    permits.release();
    Callbacks.thenAccept(exchange.started, Sink::end);
    return whole != null && exchange.response.complete(whole);
  }
}
