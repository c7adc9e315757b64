package io.swarm4j.internal.runtime;

import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;

/**
 * The image builders of the nodes of one swarm in this process. A runtime offers its builder while
 * its node creates it, which also works if the program has wrapped the runtime. This class is
 * thread-safe.
 */
public final class ImageBuilders {
  private static final ScopedValue<ImageBuilders> COLLECTING = ScopedValue.newInstance();

  private final List<ImageBuilder> all = new CopyOnWriteArrayList<>();

  /** Creates a runtime, and keeps the builders that it offers. */
  public <T> T collect(Supplier<T> creation) {
    all.removeIf(builder -> !builder.isOpen());
    return ScopedValue.where(COLLECTING, this).call(creation::get);
  }

  /** Offers a builder to the node that is creating a runtime on this thread, if there is one. */
  public static void offer(ImageBuilder builder) {
    if (COLLECTING.isBound()) {
      COLLECTING.get().all.add(builder);
    }
  }

  public List<ImageBuilder> open() {
    return all.stream().filter(ImageBuilder::isOpen).toList();
  }
}
