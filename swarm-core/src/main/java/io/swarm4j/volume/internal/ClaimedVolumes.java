package io.swarm4j.volume.internal;

import io.swarm4j.agent.Volumes.Held;
import io.swarm4j.agent.internal.CopyFacts;
import io.swarm4j.model.Mount;
import io.swarm4j.model.NodeId;
import io.swarm4j.model.Service;
import io.swarm4j.model.Volume;
import io.swarm4j.store.State;
import io.swarm4j.store.View;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which volumes a prune must keep. A volume whose data a service has required is claimed
 * until it is released. Any other volume is claimed while an existing service mounts it.
 *
 * <p>An instance caches the mounts of one state, and is not thread-safe.
 */
public final class ClaimedVolumes {
  private final State state;
  private final Map<String, Set<String>> mountedByScope = new HashMap<>();

  public ClaimedVolumes(State state) {
    this.state = state;
  }

  public boolean contains(Volume volume) {
    CopyFacts facts = VolumeCopies.of(state, volume);
    // The policy of a service that was removed under an earlier version is unknown.
    return facts.isRequired()
        || volume.claims().stream().anyMatch(claim -> facts.useBy(claim) == null)
        || isMounted(volume.scope(), volume.name())
        || facts.users().keySet().stream()
            .map(state.in(volume.scope())::serviceNamed)
            .filter(Objects::nonNull)
            .flatMap(ClaimedVolumes::sources)
            .anyMatch(source -> mayExpandTo(source, volume.name()));
  }

  private boolean isMounted(String scope, String name) {
    return mountedByScope
        .computeIfAbsent(
            scope,
            first ->
                state.in(scope).services().stream()
                    .flatMap(ClaimedVolumes::sources)
                    .collect(Collectors.toSet()))
        .contains(name);
  }

  static Stream<String> sources(Service service) {
    return service.spec().task().container().mounts().stream()
        .filter(Mount::isLocalData)
        .map(Mount::source);
  }

  private static boolean mayExpandTo(String source, String name) {
    return source.contains("{{")
        && name.startsWith(source.substring(0, source.indexOf("{{")))
        && name.endsWith(source.substring(source.lastIndexOf('}') + 1));
  }

  /** Returns the claimed volumes of a node, from the view of the whole swarm. */
  public static Set<Held> on(View view, NodeId node) {
    ClaimedVolumes claimed = new ClaimedVolumes(view);
    return view.volumes().stream()
        .filter(volume -> volume.home().equals(node) && claimed.contains(volume))
        .map(volume -> HeldVolumes.key(view, volume))
        .collect(Collectors.toSet());
  }
}
