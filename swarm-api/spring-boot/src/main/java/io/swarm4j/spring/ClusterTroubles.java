package io.swarm4j.spring;

import java.util.List;

/** What the application's member of a cluster waits for, for classes that may lack its artifact. */
@FunctionalInterface
interface ClusterTroubles {
  /** Those of a swarm that is no cluster. */
  ClusterTroubles NONE = List::of;

  List<String> now();
}
