package io.swarm4j.internal.calls;

import io.swarm4j.model.ConflictException;
import io.swarm4j.time.Loop;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;

/**
 * Marks the thread on which a user's controller runs, so that the API can reject the writes that
 * the controller makes outside its transaction.
 *
 * @param kind the kind of record that the controller reconciles
 * @param virtual the loop that runs the controller under virtual time, or null under real time. A
 *     simulation runs unrelated code on the controller's thread while the controller waits, so only
 *     the current loop shows whether the controller is the running code
 * @param depth the number of controller calls that are below this call on the thread's stack
 */
public record ControllerGuard(String kind, @Nullable Loop virtual, int depth) {
  private static final ScopedValue<ControllerGuard> CURRENT = ScopedValue.newInstance();

  /** Returns the depth of a controller call that begins now on the current thread. */
  public static int nextDepth() {
    return CURRENT.isBound() ? CURRENT.get().depth + 1 : 0;
  }

  /** Runs the controller on the current thread, which is marked until the call ends. */
  public <T> T during(Callable<T> controller) throws Exception {
    return ScopedValue.where(CURRENT, this).call(controller::call);
  }

  /**
   * Rejects a write that a controller makes outside its transaction.
   *
   * @throws ConflictException if the caller is a controller
   */
  public static void refuseWrite() {
    ControllerGuard call = CURRENT.isBound() ? CURRENT.get() : null;
    if (call != null && (call.virtual == null || call.virtual.isCurrent())) {
      throw new ConflictException(
          "the controller of kind "
              + call.kind
              + " may write only through its transaction, because other writes could take effect"
              + " after its leadership has ended");
    }
  }
}
