package io.swarm4j.internal;

import io.swarm4j.compose.ComposeException;
import io.swarm4j.compose.ComposeFault;
import io.swarm4j.compose.Stack;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What compose files mean on a swarm with {@code docker()}. The reader does not know on which swarm
 * a stack will be deployed, so it adds this second reading as {@link Stack#forDocker}.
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
    String composeKey)
    implements Supplier<Optional<Stack>> {

  /** The reading of a stack that does not come from a file for Compose. */
  public static final DockerReading NONE = without(List.of(), "");

  /** Returns a reading that has no stack. */
  public static DockerReading without(List<ComposeFault> faults, String composeKey) {
    return new DockerReading(null, faults, Map.of(), Set.of(), Set.of(), composeKey);
  }

  public static DockerReading of(Stack stack) {
    return stack.forDocker() instanceof DockerReading reading ? reading : NONE;
  }

  @Override
  public Optional<Stack> get() {
    if (!faults.isEmpty()) {
      throw ComposeException.of(faults, List.of());
    }
    return Optional.ofNullable(stack);
  }

  /** Returns a description without the second copy of the specs. */
  @Override
  public String toString() {
    return stack == null ? "none" : "present";
  }
}
