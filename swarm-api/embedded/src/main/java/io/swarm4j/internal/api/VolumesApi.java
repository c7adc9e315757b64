package io.swarm4j.internal.api;

import io.swarm4j.SwarmVolumes;
import io.swarm4j.internal.Host;
import io.swarm4j.internal.explain.VolumeExplainer;
import io.swarm4j.model.Account;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Confinement;
import io.swarm4j.store.View;
import io.swarm4j.volume.internal.PendingDeletions;
import io.swarm4j.volume.internal.VolumeCatalog;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Implements {@link SwarmVolumes} as transactions on the leader. */
public record VolumesApi(Host engine) implements SwarmVolumes {

  @Override
  public List<Volume> list() {
    return VolumeCatalog.all(engine.view()).stream()
        .sorted(Comparator.comparing(Volume::name).thenComparing(Volume::hostname))
        .toList();
  }

  @Override
  public Volume get(String volume) {
    return Lookup.volume(VolumeCatalog.all(engine.view()), volume);
  }

  @Override
  public Account explain(String volume) {
    View view = engine.view();
    return VolumeExplainer.account(view, Lookup.volume(VolumeCatalog.all(view), volume));
  }

  @Override
  public void release(String volume) {
    engine.join(releaseAsync(volume));
  }

  @Override
  public CompletionStage<@Nullable Void> releaseAsync(String volume) {
    return remove(volume, false);
  }

  @Override
  public void delete(String volume) {
    engine.join(deleteAsync(volume));
  }

  @Override
  public CompletionStage<@Nullable Void> deleteAsync(String volume) {
    return remove(volume, true);
  }

  private CompletionStage<@Nullable Void> remove(String volume, boolean withData) {
    return engine.submit(
        tx -> {
          // A swarm at a low feature level does not store volume objects. In that case, this
          // derives the volumes from the existing tasks. The error then explains why the volume
          // cannot be removed, instead of saying that it does not exist.
          List<Volume> all =
              VolumeCatalog.isStored(tx) ? tx.volumes() : VolumeCatalog.all(engine.known());
          Volume found = Lookup.volume(all, volume);
          VolumeCatalog.release(tx, found);
          if (withData) {
            PendingDeletions.add(Confinement.whole(tx), found.home(), found.scope(), found.name());
          }
          return null;
        });
  }
}
