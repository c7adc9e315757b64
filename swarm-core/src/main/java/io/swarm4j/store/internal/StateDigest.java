package io.swarm4j.store.internal;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import io.swarm4j.store.View;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A checksum of a manager's state at one revision. Managers exchange it, so its computation is part
 * of the node protocol and must not change.
 *
 * <p>The checksum covers the id, the version and the time of the last write of each object, which
 * reveals every log entry that was lost, added or replaced and that still has an effect. It also
 * covers the contents of records, secrets and configs, and a few fields that all releases know. It
 * must not cover whole objects, because an earlier release skips unknown fields, and its snapshots
 * lack them even after an upgrade.
 *
 * @param sum the sum of the hashes of all objects, which does not depend on their order
 */
public record StateDigest(long revision, long sum) {
  /** Computes the digest of a whole state, which takes time in proportion to its size. */
  public static StateDigest of(View state) {
    long sum = 0;
    for (StoreObject object : state.objects()) {
      sum += hash(object);
    }
    return new StateDigest(state.revision(), sum);
  }

  /** Returns the amount that the changes of a commit add to the sum. */
  public static long growth(List<Change> changes) {
    return changes.stream().mapToLong(each -> hash(each.after()) - hash(each.before())).sum();
  }

  private static long hash(@Nullable StoreObject object) {
    if (object == null || object.meta().version() == 0) {
      return 0;
    }
    long hash = mix(mix(object.id().hi()) + object.id().lo());
    hash = mix(hash + object.meta().version());
    hash = mix(hash + object.meta().updatedAt().toEpochMilli());
    CRC32C content = new CRC32C();
    content.update(content(object));
    return mix(hash + content.getValue());
  }

  private static byte[] content(StoreObject object) {
    return switch (object) {
      case StoredRecord record -> record.value().bytes();
      case Secret secret -> secret.spec().data().bytes();
      case Config config -> config.spec().data().bytes();
      // ASCII makes half a surrogate pair equal to the character that replaces it in the log.
      case Cluster _, Network _, Node _, Scope _, Service _, Task _, UsageAccount _, Volume _ ->
          fields(object).getBytes(US_ASCII);
    };
  }

  private static String fields(StoreObject object) {
    return switch (object) {
      case Service service ->
          service.name()
              + " "
              + service.specVersion()
              + " "
              + service.spec().task().container().image()
              + (service.spec().mode() instanceof ServiceMode.Replicated mode
                  ? " " + mode.replicas()
                  : "");
      case Task task ->
          task.nodeId() + " " + task.state().name() + " " + task.desiredState().name();
      case Node node -> node.role().name();
      case Cluster _,
          Config _,
          Network _,
          Scope _,
          Secret _,
          StoredRecord _,
          UsageAccount _,
          Volume _ ->
          "";
    };
  }

  /** Spreads each bit of the value over the result, with the finalizer of SplitMix64. */
  private static long mix(long value) {
    long bits = (value ^ (value >>> 30)) * 0xbf58476d1ce4e5b9L;
    bits = (bits ^ (bits >>> 27)) * 0x94d049bb133111ebL;
    return bits ^ (bits >>> 31);
  }
}
