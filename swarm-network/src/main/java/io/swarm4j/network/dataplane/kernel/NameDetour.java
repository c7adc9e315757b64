package io.swarm4j.network.dataplane.kernel;

import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How the questions for names of a container reach the node, if it was connected to a network of
 * the swarm after its creation.
 */
public sealed interface NameDetour permits BeforeEngine, Redirect {

  /** The resolver for the names that are none of the swarm's; null for the one that tasks use. */
  @Nullable InetSocketAddress wayBack();

  /** The commands that add it to the table of the container. */
  List<String> create();
}
