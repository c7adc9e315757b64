package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.swarm4j.event.internal.Relocation;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.store.View;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Serializes lists of tasks, and caches each task's JSON between requests because most tasks rarely
 * change. The cache is limited to between 1 and 16 MiB, depending on the heap size. This class is
 * thread-safe.
 */
public final class TaskTexts {
  private static final long MAX_BYTES = HeapShare.of(32, 1 << 20, 16 << 20);

  /**
   * The swarm's networks, secrets and configs as they were when the cached JSON was written. The
   * cache is cleared when they change. The reference is soft, because it retains secrets and
   * configs that may have been removed since.
   */
  private SoftReference<View> writtenFor = new SoftReference<>(View.EMPTY);

  private final Map<TaskId, Text> texts = new HashMap<>();
  private int bytes;

  /**
   * A cache entry with a task and its JSON.
   *
   * @param remark the text of the {@code Err} field in the JSON. The entry is valid only while this
   *     text is unchanged. The text can change even if the task does not, because it also depends
   *     on other tasks, such as a replacement on another node
   */
  private record Text(Task task, String remark, byte[] json) {}

  /** Serializes the given tasks as a JSON array. */
  public synchronized byte[] list(List<Task> tasks, View view) {
    View former = writtenFor.get();
    if (bytes > MAX_BYTES || former == null || !view.sharesReferencesWith(former)) {
      texts.clear();
      bytes = 0;
    }
    writtenFor = new SoftReference<>(view.referencesOnly());
    TaskJson json = new TaskJson(view);
    ByteArrayBuilder out = new ByteArrayBuilder(1 << 12);
    out.append('[');
    for (int i = 0; i < tasks.size(); i++) {
      if (i > 0) {
        out.append(',');
      }
      byte[] text = text(tasks.get(i), json, view);
      out.write(text, 0, text.length - 1); // Omit the trailing newline.
    }
    out.append(']');
    out.append('\n');
    return out.toByteArray();
  }

  private byte[] text(Task task, TaskJson json, View view) {
    String remark = Relocation.remark(view, task);
    Text known = texts.get(task.id());
    if (known != null && known.task().equals(task) && known.remark().equals(remark)) {
      return known.json();
    }
    byte[] text = Json.bytes(json.write(task, remark));
    if (bytes <= MAX_BYTES) {
      texts.put(task.id(), new Text(task, remark, text));
      bytes += text.length - (known == null ? 0 : known.json().length);
    }
    return text;
  }
}
