package io.swarm4j.store.internal;

import io.swarm4j.model.Check;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskStatus;
import io.swarm4j.store.Change;
import io.swarm4j.store.codec.EncodeBuffer;
import io.swarm4j.store.codec.RecordCodec;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The bound on one entry of a replicated log. A request is held to it while it writes, so that it
 * fails alone; the log itself could only refuse the entry, and the lead with it.
 */
public final class EntrySize {

  /** Bytes of the objects of one entry. The log takes 8 MiB; the rest is for what follows up. */
  public static final int MAX_BYTES = (8 << 20) - (256 << 10);

  /** What an object that is stored already may grow by beyond the bound, so that it can end. */
  private static final int GRACE = 128 << 10;

  /**
   * Tasks without error or result are written often and are about this size, so they are not
   * encoded twice.
   */
  private static final int TASK_BYTES = 96;

  private static final int MAX_UTF8 = 3; // bytes for a char

  /** Made at first use: a swarm without a replicated log encodes nothing. */
  private static final class Encoder {
    private static final RecordCodec CODEC = RecordCodec.create();
  }

  private EntrySize() {}

  /** Bytes that an object takes in an entry. */
  public static long of(@Nullable StoreObject object) {
    if (object instanceof Task task && ofContent(task.status()) == 0) {
      return TASK_BYTES;
    }
    if (object == null) {
      return 0;
    }
    EncodeBuffer buffer = new EncodeBuffer();
    Encoder.CODEC.encode(StoreObject.class, object, buffer);
    return buffer.size();
  }

  /** At least as many bytes as the error, its reason, the checks and the result of a task take. */
  public static long ofContent(TaskStatus status) {
    long bytes = 2L * MAX_UTF8 * status.err().length();
    if (status.health() != null) {
      for (var result : status.health().log()) {
        bytes += (long) MAX_UTF8 * result.output().length();
      }
    }
    TaskStatus.ContainerStatus container = status.container();
    return container == null || container.result() == null
        ? bytes
        : bytes + container.result().size();
  }

  /**
   * Refuses an entry that is too large.
   *
   * @param bytes of all its objects, the last one included
   * @param last the change that brings it to that size
   * @throws io.swarm4j.model.InvalidSpecException if it is
   */
  public static void check(long bytes, Change last) {
    if (bytes <= MAX_BYTES || (bytes <= MAX_BYTES + GRACE && isSlight(last))) {
      return;
    }
    Check.of("request")
        .that(
            false,
            "size",
            bytes + " bytes",
            "at most "
                + MAX_BYTES
                + " bytes of changed objects, a service's earlier specs and runs included: make"
                + " them smaller, or split the request")
        .orThrow();
  }

  /** The same for all changes of a request. */
  public static void check(List<Change> changes) {
    long bytes = 0;
    for (Change change : changes) {
      bytes += of(change.after());
      check(bytes, change);
    }
  }

  private static boolean isSlight(Change change) {
    return (change.before() != null || change.after() instanceof Task)
        && of(change.after()) - of(change.before()) < 1024;
  }
}
