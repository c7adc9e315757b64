package io.swarm4j.store.internal;

import io.swarm4j.model.Cluster;
import io.swarm4j.model.Config;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Network;
import io.swarm4j.model.Node;
import io.swarm4j.model.Scope;
import io.swarm4j.model.Secret;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.StoreObject;
import io.swarm4j.model.StoredRecord;
import io.swarm4j.model.Task;
import io.swarm4j.model.UsageAccount;
import io.swarm4j.model.Volume;
import io.swarm4j.store.Change;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * Measures the potentially large parts of stored objects: the contents of secrets, configs and
 * records, and user-supplied text such as labels.
 */
final class Payloads {

  private static final int LARGE = 16 << 10;

  private Payloads() {}

  /**
   * Returns the size in bytes of the content of a secret, config or record, or 0 for any other
   * object.
   */
  static int bytes(StoreObject object) {
    return switch (object) {
      case Config config -> config.spec().data().size();
      case StoredRecord record -> record.value().size();
      case Secret secret -> secret.spec().data().size();
      case Cluster _, Network _, Node _, Scope _, Service _, Task _, UsageAccount _, Volume _ -> 0;
    };
  }

  /**
   * Estimates the memory, in bytes, that a change occupies in the change history before the history
   * is compacted. The estimate is normally the size of the content and user-supplied text that the
   * change adds. A change also keeps its object in memory. If that object is large, the estimate is
   * therefore at least a quarter of the object's size.
   */
  static long bytes(Change change) {
    long held = Footprint.of(change.before() == null ? change.after() : change.before());
    return Math.max(addedBytes(change), held < LARGE ? 0 : held / 4);
  }

  private static long addedBytes(Change change) {
    long bytes = bytes(change.latest());
    return switch (change.after()) {
      case Service service -> {
        boolean same =
            change.before() instanceof Service was && Objects.equals(was.spec(), service.spec());
        yield same ? 0 : texts(service.spec());
      }
      case Node node -> {
        boolean same =
            change.before() instanceof Node was && Objects.equals(was.spec(), node.spec());
        yield same ? 0 : length(node.spec().labels());
      }
      case Network network -> length(network.spec().labels());
      case Secret secret -> bytes + length(secret.spec().labels());
      case Config config -> bytes + length(config.spec().labels());
      case Cluster _, Scope _, StoredRecord _, Task _, UsageAccount _, Volume _ -> bytes;
      case null -> bytes;
    };
  }

  private static long texts(ServiceSpec spec) {
    ContainerSpec container = spec.task().container();
    return length(spec.labels())
        + length(container.labels())
        + length(container.env())
        + length(container.command())
        + length(container.args());
  }

  private static long length(Map<String, String> texts) {
    long length = 0;
    for (Map.Entry<String, String> text : texts.entrySet()) {
      length += text.getKey().length() + text.getValue().length();
    }
    return length;
  }

  private static long length(List<String> texts) {
    long length = 0;
    for (String text : texts) {
      length += text.length();
    }
    return length;
  }
}
