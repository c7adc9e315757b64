package io.swarm4j.internal.assembly;

import io.swarm4j.NodeNetwork;
import io.swarm4j.NodeOptions;
import io.swarm4j.RuntimeFactory;
import io.swarm4j.agent.Runtime;
import io.swarm4j.agent.jvm.JvmImages;
import io.swarm4j.agent.jvm.JvmRuntime;
import io.swarm4j.assembly.internal.CompositeRuntime;
import io.swarm4j.model.Check;
import io.swarm4j.time.Loop;
import io.swarm4j.time.Time;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** A runtime factory that combines several runtimes on one node. */
public record NodeRuntimes(List<RuntimeFactory> factories) implements RuntimeFactory {

  /**
   * Returns a factory whose nodes have both the primary runtime {@code first} and the runtimes in
   * {@code added}. Returns {@code first} itself if {@code added} is empty.
   *
   * @throws io.swarm4j.model.InvalidSpecException if there are several runtimes and one of them
   *     brings its own data plane instead of using that of the swarm
   */
  public static RuntimeFactory of(RuntimeFactory first, List<RuntimeFactory> added) {
    if (added.isEmpty()) {
      return first;
    }
    List<RuntimeFactory> all = Stream.concat(Stream.of(first), added.stream()).toList();
    for (RuntimeFactory factory : all) {
      NodeNetwork own = factory.network();
      Check.of("addRuntime")
          .that(
              own == null,
              "runtime",
              factory.getClass().getSimpleName(),
              "runtimes that use the swarm's data plane; the kernel's data plane carries only"
                  + " containers, so make this the node's only runtime with runtime(...), or add a"
                  + " DockerRuntime instead")
          .orThrow();
    }
    return new NodeRuntimes(all);
  }

  /**
   * Returns the factories that were passed to {@link #of} as {@code added} when {@code factory} was
   * created. Returns an empty list if {@code factory} does not combine several runtimes.
   */
  public static List<RuntimeFactory> added(RuntimeFactory factory) {
    return factory instanceof NodeRuntimes all
        ? all.factories.subList(1, all.factories.size())
        : List.of();
  }

  /**
   * Returns a factory for runtimes that run Java images in this JVM. Their thread names consist of
   * {@code threadPrefix} and the node's name.
   */
  public static RuntimeFactory inJvm(JvmImages images, String threadPrefix) {
    return (node, time, _) ->
        JvmRuntime.builder(time)
            .images(images)
            .hostname(node.name())
            .threadPrefix(threadPrefix + node.name())
            .build();
  }

  @Override
  public Runtime create(NodeOptions node, Time time, Loop loop) {
    return CompositeRuntime.of(
        factories.stream()
            .<Supplier<Runtime>>map(factory -> () -> factory.create(node, time, loop))
            .toList());
  }
}
