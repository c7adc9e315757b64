package io.swarm4j.raft.internal.ratis;

import java.util.Iterator;
import org.apache.ratis.server.leader.FollowerInfo;
import org.apache.ratis.thirdparty.io.grpc.Context;
import org.apache.ratis.util.Timestamp;

/**
 * Stops the sending of one snapshot as soon as its gRPC call has failed.
 *
 * <p>With eight unanswered parts, Ratis waits 24 s for a reply even if the call has failed. The
 * leader sends nothing to the follower during that wait, although the follower may have restarted
 * and be needed for a majority. Only an interrupt ends the wait.
 *
 * <p>The appender's thread creates an instance before Ratis creates the call, and closes it. gRPC
 * runs a call's listener in the {@link Context} in which the call was created, so that context
 * distinguishes the failure of this call from that of any other call.
 */
final class SnapshotTransfer {
  private static final Context.Key<SnapshotTransfer> CURRENT = Context.key("snapshot transfer");

  private final Thread sender = Thread.currentThread();
  private final Timestamp began = Timestamp.currentTime();
  private final Context context = Context.current().withValue(CURRENT, this);
  private final Context outer = context.attach();
  private boolean closed;
  private boolean interrupted;

  /** Checks whether the follower has answered any request since this transfer began. */
  boolean hasAnswered(FollowerInfo follower) {
    return follower.getLastRpcResponseTime().compareTo(began) >= 0;
  }

  /** Returns the same parts, and closes this transfer after the last of them has been sent. */
  <T> Iterator<T> closingAfter(Iterator<T> parts) {
    return new Iterator<>() {
      @Override
      public boolean hasNext() {
        if (parts.hasNext()) {
          return true;
        }
        close();
        return false;
      }

      @Override
      public T next() {
        return parts.next();
      }
    };
  }

  /** Interrupts the sender if the caller is the listener of this transfer's call. */
  void stopIfCallerIsItsListener() {
    if (equals(CURRENT.get()) && !sender.equals(Thread.currentThread())) {
      stop();
    }
  }

  private synchronized void stop() {
    if (!closed) {
      interrupted = true;
      sender.interrupt();
    }
  }

  /** Clears this transfer's interrupt, and prevents a later one. Further calls have no effect. */
  synchronized void close() {
    if (!closed) {
      closed = true;
      context.detach(outer);
      if (interrupted) {
        var _ = Thread.interrupted();
      }
    }
  }
}
