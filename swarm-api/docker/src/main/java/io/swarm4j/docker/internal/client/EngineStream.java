package io.swarm4j.docker.internal.client;

import com.github.dockerjava.api.async.ResultCallback;
import java.io.Closeable;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Base class for callbacks that receive a streamed response from the engine, on a thread of
 * docker-java. It replaces the library's own base class, which logs every broken connection as an
 * error with a stack trace, although that is routine for a node.
 */
public abstract class EngineStream<T> implements ResultCallback<T> {
  private final CountDownLatch done = new CountDownLatch(1);
  private @Nullable Closeable connection;
  private @Nullable Throwable failure;
  private boolean closed;

  /** Handles the next item of the stream. */
  @Override
  public abstract void onNext(T item);

  /**
   * Called at most once, when the stream ends. It is not called if {@link #close} has completed
   * first.
   *
   * @param cause the error that ended the stream, or null if the engine ended it normally
   */
  public void ended(@Nullable Throwable cause) {}

  @Override
  public void onStart(Closeable opened) {
    boolean late;
    synchronized (this) {
      connection = opened;
      late = closed;
    }
    if (late) {
      EngineConnection.endStream(opened);
    }
  }

  @Override
  public final void onError(Throwable cause) {
    end(cause);
  }

  @Override
  public final void onComplete() {
    end(null);
  }

  private void end(@Nullable Throwable cause) {
    synchronized (this) {
      if (done.getCount() == 0) {
        return;
      }
      failure = closed ? null : cause;
      done.countDown();
    }
    ended(cause);
  }

  /**
   * Waits up to {@code limit} for the stream to end, and returns whether it has ended. Throws the
   * stream's error in the same way as {@link #await()}.
   */
  public final boolean await(Duration limit) throws InterruptedException {
    if (!done.await(limit.toNanos(), TimeUnit.NANOSECONDS)) {
      return false;
    }
    await();
    return true;
  }

  /**
   * Waits for the stream to end. Throws the error that ended the stream, unless the stream was
   * closed from this side.
   */
  public final void await() throws InterruptedException {
    done.await();
    synchronized (this) {
      if (failure instanceof RuntimeException known) {
        throw known;
      } else if (failure != null) {
        throw new IllegalStateException(Objects.toString(failure.getMessage()), failure);
      }
    }
  }

  /** Closes the stream from this side. This method is idempotent. */
  @Override
  public final void close() {
    Closeable open;
    synchronized (this) {
      closed = true;
      open = connection;
    }
    if (open != null) {
      EngineConnection.endStream(open);
    }
    done.countDown();
  }
}
