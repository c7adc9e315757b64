package io.swarm4j.internal.network;

import io.swarm4j.Diagnosis;
import io.swarm4j.PortProblem;
import io.swarm4j.dispatcher.EndpointGate;
import io.swarm4j.dispatcher.Manager;
import io.swarm4j.internal.admission.NetworkSurroundings;
import io.swarm4j.network.allocator.AllocatorOptions;
import io.swarm4j.network.dataplane.AddressPlan;
import io.swarm4j.network.dataplane.TrafficCounts;
import io.swarm4j.store.State;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * The data plane of a swarm whose nodes are processes, as a manager has to do with it. Thread-safe.
 */
public abstract class ManagerNetwork implements EndpointGate, AutoCloseable {
  /** How long another process takes at most to follow what is committed here. */
  static final Duration FOLLOWED_AFTER = Duration.ofMillis(250);

  /** What the swarm's allocator has to know of it. */
  public abstract AllocatorOptions allocation();

  /** The addresses that a new swarm shall use. */
  public abstract AddressPlan plan();

  /** Takes notice of {@code manager}, whose process this is; before it is opened. */
  public abstract void follow(Manager manager);

  /** What networks have to fit into. */
  public abstract NetworkSurroundings surroundings(State state);

  /** Completes once {@code revision} is in force. */
  public abstract CompletionStage<@Nullable Void> inForce(long revision);

  /** What this process carries of what it shall carry. */
  public abstract CompletionStage<List<Diagnosis>> diagnose(boolean repair);

  /** What this process has carried. */
  public abstract TrafficCounts counts();

  /** Ports that could not be opened, and why. */
  public abstract List<PortProblem> problems();

  @Override
  public abstract void close();
}
