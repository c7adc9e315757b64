package io.swarm4j.internal;

import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFault;
import io.swarm4j.compose.Stack;
import java.lang.ref.Reference;
import java.lang.ref.ReferenceQueue;
import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * What compose files mean on a swarm with {@code docker()}. The reader does not know on which swarm
 * a stack will be deployed, so it attaches this second reading to the stack.
 *
 * @param stack the stack in which the keys of a container engine take effect, or null if the files
 *     have errors in this reading, or have the meaning of a stack file
 * @param faults the errors of this reading
 * @param images how to obtain the images that need a pull or a build, by the names of the services
 * @param folders the sources of bind mounts that a deployment creates if they are missing
 * @param omitted the names of the files' services that a profile or a selection has left out
 * @param composeKey a key that only Compose reads, if no meaning was set, or else an empty string
 */
public record DockerReading(
    @Nullable Stack stack,
    List<ComposeFault> faults,
    Map<String, ImageSource> images,
    Set<String> folders,
    Set<String> omitted,
    String composeKey) {

  // Stack is a released record that must not gain a component, so the readings are kept beside it.
  private static final Map<Key, DockerReading> ATTACHED = new ConcurrentHashMap<>();
  private static final ReferenceQueue<Stack> COLLECTED = new ReferenceQueue<>();

  /** The reading of a stack that does not come from a file for Compose. */
  public static final DockerReading NONE = without(List.of(), "");

  /** Returns a reading that has no stack. */
  public static DockerReading without(List<ComposeFault> faults, String composeKey) {
    return new DockerReading(null, faults, Map.of(), Set.of(), Set.of(), composeKey);
  }

  /** Returns the reading that is attached to a stack, or else {@link #NONE}. */
  public static DockerReading of(Stack stack) {
    return ATTACHED.getOrDefault(new Key(stack, null), NONE);
  }

  /** Attaches this reading to a stack, and returns that stack. */
  public Stack attachTo(Stack read) {
    for (Reference<?> gone = COLLECTED.poll(); gone != null; gone = COLLECTED.poll()) {
      ATTACHED.remove(gone);
    }
    if (!equals(NONE)) {
      ATTACHED.put(new Key(read, COLLECTED), this);
    }
    return read;
  }

  /**
   * Returns the stack that a swarm with {@code docker()} deploys, if the files have Compose's
   * meaning.
   *
   * @throws ComposeException if a key that takes effect on such a swarm has an error
   */
  public Optional<Stack> get() {
    if (!faults.isEmpty()) {
      throw ComposeException.of(faults, List.of());
    }
    return Optional.ofNullable(stack);
  }

  /** Refers to a stack by its identity, because files with different builds give equal stacks. */
  private static final class Key extends WeakReference<Stack> {
    private final int hash;

    Key(Stack stack, @Nullable ReferenceQueue<Stack> queue) {
      super(stack, queue);
      this.hash = System.identityHashCode(stack);
    }

    @Override
    public boolean equals(@Nullable Object other) {
      Stack stack = get();
      return this == other || (other instanceof Key key && stack != null && key.refersTo(stack));
    }

    @Override
    public int hashCode() {
      return hash;
    }
  }
}
