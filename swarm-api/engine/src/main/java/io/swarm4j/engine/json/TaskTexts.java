package io.swarm4j.engine.json;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.swarm4j.event.Relocation;
import io.swarm4j.model.Task;
import io.swarm4j.model.TaskId;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.HeapShare;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Lists of tasks. Their texts are kept from one list to the next, up to some megabytes, since most
 * tasks do not change in between. Thread-safe.
 */
public final class TaskTexts {
  private static final long MAX_BYTES = HeapShare.of(32, 1 << 20, 16 << 20);

  /** Soft, since it holds on to secrets and configs that were removed since. */
  private SoftReference<View> writtenFor = new SoftReference<>(View.EMPTY);

  private final Map<TaskId, Text> texts = new HashMap<>();
  private int bytes;

  /**
   * A task and its JSON.
   *
   * @param remark what is told of it that other tasks decide
   */
  private record Text(Task task, String remark, byte[] json) {}

  /** The array of some tasks of a view. */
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
      out.write(text, 0, text.length - 1); // without the line end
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
