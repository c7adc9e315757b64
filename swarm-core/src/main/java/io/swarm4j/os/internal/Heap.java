package io.swarm4j.os.internal;

import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;

/**
 * The readings by which a manager decides whether its heap is full. All fractions refer to the
 * space for long-lived objects. The heap may belong to an application, so only {@link #collect} can
 * cause a garbage collection. Implementations are thread-safe.
 */
public interface Heap {
  /** The fraction from which the heap counts as full. */
  double FULL = 0.9;

  /**
   * Returns the heap of this JVM. Under virtual time it always appears empty, so that a simulation
   * depends only on its seed.
   */
  static Heap of(Time time) {
    return new JvmHeap(time instanceof VirtualTime);
  }

  /** Declares that no application shares this JVM, which allows {@link #collect} to pause it. */
  static void claim() {
    JvmHeap.claimed = true;
  }

  /** Returns the used fraction, including garbage. */
  double used();

  /**
   * Returns the number of collections of long-lived objects so far. A collector that works in steps
   * adds a fraction for each step.
   */
  double collections();

  /** Returns the fraction that the last of these collections has left, at most {@link #used}. */
  double usedAfterCollection();

  /** Returns the size of the space for long-lived objects in bytes. */
  long capacity();

  /**
   * Returns the size of the space that only young objects can use, in bytes. The serial and the
   * parallel collector have such a space, and collect it alone for as long as its survivors fit.
   */
  long youngBytes();

  /** Returns the bytes of the whole heap that long-lived objects do not occupy. */
  long freeBytes();

  /**
   * Collects the garbage if this JVM has been {@linkplain #claim claimed}, and otherwise returns.
   */
  void collect();
}
