package io.swarm4j.internal.services;

import io.swarm4j.SwarmVolumes;
import io.swarm4j.internal.calls.Lookup;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.explain.VolumeExplainer;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Account;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Transaction;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.LostRevisions;
import io.swarm4j.volume.internal.VolumeAcceptance;
import io.swarm4j.volume.internal.VolumeCatalog;
import io.swarm4j.volume.internal.VolumeFindings;
import io.swarm4j.volume.internal.VolumeMarks;
import io.swarm4j.volume.internal.VolumeProbes;
import io.swarm4j.volume.internal.VolumeTransfers;
import io.swarm4j.write.internal.RequestContext;
import java.io.InputStream;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Implements {@link SwarmVolumes} as transactions on the leader. */
public record VolumesApi(Host engine) implements SwarmVolumes {
  /** How long a node may take to check a volume, in addition to its heartbeat period. */
  private static final Duration TIME_TO_ANSWER = Duration.ofSeconds(15);

  @Override
  public List<Volume> list() {
    return engine.view().volumes().stream()
        .sorted(Comparator.comparing(Volume::name).thenComparing(Volume::hostname))
        .toList();
  }

  @Override
  public Volume get(String volume) {
    return Lookup.TO_READ.volume(engine.view().volumes(), volume);
  }

  @Override
  public Account explain(String volume) {
    View view = engine.view();
    return VolumeExplainer.account(view, Lookup.TO_READ.volume(view.volumes(), volume));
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
    return engine.submit(tx -> {
      if (VolumeCatalog.named(tx.volumes(), volume) == null
          && VolumeMarks.forgetShared(tx, engine.scope(), volume)) {
        return null;
      }
      Volume found = Lookup.TO_CHANGE.volume(tx.volumes(), volume);
      if (withData) {
        VolumeCatalog.delete(tx, found);
      } else {
        VolumeCatalog.release(tx, found);
      }
      return null;
    });
  }

  @Override
  public void accept(String volume, String node) {
    engine.join(acceptAsync(volume, node));
  }

  @Override
  public CompletionStage<@Nullable Void> acceptAsync(String volume, String node) {
    return engine.call(context ->
        engine.forUsers(
            engine
                .submit(context, tx -> acceptance(tx, volume, node).ask(Confinement.whole(tx)))
                .thenCompose(question -> answer(context, question))
                .thenCompose(exists ->
                    engine.<@Nullable Void>submit(
                        context.renewed(),
                        tx -> {
                          VolumeAcceptance acceptance = acceptance(tx, volume, node);
                          Volume copy = acceptance.target();
                          if (exists.isEmpty()) {
                            throw new UnavailableException(
                                "node "
                                    + copy.hostname()
                                    + " has not confirmed that it has volume "
                                    + copy.name()
                                    + "; check the node and its engine, and try again");
                          } else if (!exists.get()) {
                            throw new NotFoundException(
                                "node "
                                    + copy.hostname()
                                    + " has no volume "
                                    + copy.name()
                                    + "; copy the data to that node first");
                          }
                          VolumeTransfers.makeWay(Confinement.whole(tx), copy.scope(), copy.name());
                          acceptance.carryOut(Confinement.whole(tx));
                          return null;
                        }))));
  }

  /**
   * Waits for a node's answer. A tenant's own watches would not notice the record that holds it.
   */
  private CompletionStage<Optional<Boolean>> answer(RequestContext context, String question) {
    Duration limit = TIME_TO_ANSWER.plus(engine.known().cluster().spec().heartbeatPeriod());
    return engine
        .whole()
        .watches()
        .awaitAsync(view -> VolumeProbes.answerTo(view, question).isPresent(), limit)
        .thenCompose(_ -> engine.submit(context.renewed(), tx -> VolumeProbes.take(tx, question)));
  }

  private VolumeAcceptance acceptance(Transaction tx, String volume, String node) {
    List<Volume> all = tx.volumes();
    boolean isPlain =
        all.stream().anyMatch(each -> each.name().equals(volume))
            || VolumeCatalog.isMounted(tx, engine.scope(), volume);
    Volume named = isPlain ? null : Lookup.TO_CHANGE.volume(all, volume);
    VolumeTransfers.requireNone(
        Confinement.whole(tx), engine.scope(), named == null ? volume : named.name(), true);
    return VolumeAcceptance.of(
        Confinement.whole(tx),
        engine.scope(),
        named == null ? volume : named.name(),
        named,
        Lookup.TO_CHANGE.node(tx, node));
  }

  @Override
  public void move(String volume, String node) {
    UpdateCall.refuseBlocking();
    engine.waiting().join(moveAsync(volume, node, _ -> {}), ArchiveStream.NO_LIMIT);
  }

  @Override
  public CompletionStage<@Nullable Void> moveAsync(
      String volume, String node, LongConsumer progress) {
    return VolumeFilesApi.of(engine, volume).move(node, progress);
  }

  @Override
  public InputStream archive(String volume) {
    return VolumeFilesApi.of(engine, volume).archive(false);
  }

  @Override
  public InputStream archivePausingWriters(String volume) {
    return VolumeFilesApi.of(engine, volume).archive(true);
  }

  @Override
  public void restore(String volume, InputStream tar) {
    VolumeFilesApi.of(engine, volume).restore(null, tar);
  }

  @Override
  public void restore(String volume, String node, InputStream tar) {
    VolumeFilesApi.of(engine, volume).restore(Objects.requireNonNull(node, "node"), tar);
  }

  @Override
  public List<String> checkRestore() {
    requireOperator();
    View whole = Confinement.whole(engine.view());
    return Stream.concat(
            VolumeFindings.ofRestore(whole).stream(),
            LostRevisions.of(whole).regainedTrust(whole).stream())
        .toList();
  }

  @Override
  public void confirmRestore() {
    engine.join(confirmRestoreAsync());
  }

  @Override
  public CompletionStage<@Nullable Void> confirmRestoreAsync() {
    return engine.submit(tx -> {
      requireOperator();
      if (LostRevisions.of(Confinement.whole(tx)).unconfirmed()) {
        LostRevisions.confirm(Confinement.whole(tx));
      }
      return null;
    });
  }

  private void requireOperator() {
    if (!engine.scope().isEmpty()) {
      throw new PermissionDeniedException(
          "a restore concerns the volumes of all scopes; have the operator confirm it");
    }
  }
}
