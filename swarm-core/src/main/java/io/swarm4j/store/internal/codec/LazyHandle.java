package io.swarm4j.store.internal.codec;

import java.lang.invoke.MethodHandle;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A method handle that is created on first use. Creating a handle is slow, and most programs encode
 * only a few of the types that can be stored.
 */
final class LazyHandle {
  private final Supplier<MethodHandle> maker;
  // The race is benign, because concurrent threads create equivalent handles.
  private @Nullable MethodHandle made;

  LazyHandle(Supplier<MethodHandle> maker) {
    this.maker = maker;
  }

  MethodHandle get() {
    MethodHandle handle = made;
    if (handle == null) {
      handle = maker.get();
      made = handle;
    }
    return handle;
  }
}
