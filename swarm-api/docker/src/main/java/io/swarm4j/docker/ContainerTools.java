package io.swarm4j.docker;

import io.swarm4j.agent.BlockingWork;
import io.swarm4j.agent.HealthCallback;
import io.swarm4j.time.Loop;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The collaborators that all containers of one Docker runtime share.
 *
 * @param loop orders the lifecycle steps
 * @param work runs the blocking calls
 * @param callbacks the health callbacks by name
 * @param released returns whether the runtime has been closed or detached, and can therefore no
 *     longer call the engine
 */
record ContainerTools(
    Loop loop,
    BlockingWork work,
    EngineConnection engine,
    EngineContainers onEngine,
    EngineImages images,
    BlockingRetries retrying,
    RetryQueue signals,
    RetryQueue inspections,
    ContainerRemovals removals,
    TaskFiles files,
    ContainerNetworking networking,
    TaskCleanup cleanup,
    ContainerExits ends,
    StartFailures startFailures,
    Map<String, HealthCallback> callbacks,
    BooleanSupplier released) {

  /** Returns the kernel data plane's networking, or null if another implementation is used. */
  @Nullable KernelNetworking kernel() {
    return networking instanceof KernelNetworking kernel ? kernel : null;
  }
}
