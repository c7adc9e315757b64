package io.swarm4j.model.internal;

import io.swarm4j.model.DisconnectPolicy;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.ServiceSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the labels that fence a service, and the engine labels with which nodes announce what they
 * can enforce. The methods ignore invalid values, which the admission of a spec rejects.
 */
public final class FenceLabels {
  /** The service label that lists the targets of the mounts to which only one task may write. */
  public static final String SINGLE_WRITER = "swarm4j.storage.single-writer";

  /** The service label that selects a disconnect policy, such as {@code fence:15s}. */
  public static final String ON_DISCONNECT = "swarm4j.on-disconnect";

  /** The label of an assigned spec that lists the targets whose storage the service has used. */
  public static final String USED = "swarm4j.storage.used";

  /** The engine label that says whether a node can stop fenced tasks without its JVM. */
  public static final String GUARD = "swarm4j.lease-guard";

  /** The engine label of a node that has a fence command. */
  public static final String COMMAND = "swarm4j.fence-command";

  /** The engine label with the advertised address of a node whose relay has another address. */
  public static final String ADVERTISED = "swarm4j.advertised-address";

  /**
   * The label of a node that the fence command has cut off from its storage. The value is the time
   * of the fence, or {@link #PENDING}. An operator removes the label.
   */
  public static final String FENCED = "swarm4j.fenced";

  /** The value of {@link #FENCED} from the start of the fence command until its result is known. */
  public static final String PENDING = "pending";

  private static final DisconnectPolicy DEFAULT_FENCE =
      new DisconnectPolicy.Fence(Duration.ofSeconds(30));

  private FenceLabels() {}

  public static boolean isSingleWriter(ServiceSpec spec) {
    return spec.labels().containsKey(SINGLE_WRITER);
  }

  /** Returns the mount targets that a label lists, in normal form. */
  public static List<String> targets(ServiceSpec spec, String label) {
    String text = spec.labels().get(label);
    return text == null
        ? List.of()
        : Stream.of(text.split(",", -1)).map(target -> normalized(target.strip())).toList();
  }

  /** Checks whether a label lists the target of a mount. */
  public static boolean lists(ServiceSpec spec, String label, Mount mount) {
    return spec.labels().containsKey(label)
        && targets(spec, label).contains(normalized(mount.target()));
  }

  /** Returns a path without dots and repeated slashes, and with a slash at each end. */
  public static String normalized(String path) {
    List<String> names = new ArrayList<>();
    for (String name : path.split("/", -1)) {
      if (name.equals("..") && !names.isEmpty()) {
        names.removeLast();
      } else if (!name.isEmpty() && !name.equals(".")) {
        names.add(name + "/");
      }
    }
    return "/" + String.join("", names);
  }

  /** Returns the disconnect policy that follows from the spec's field and its labels. */
  public static @Nullable DisconnectPolicy policy(ServiceSpec spec) {
    DisconnectPolicy chosen = spec.disconnect() == null ? labelledPolicy(spec) : spec.disconnect();
    return chosen instanceof DisconnectPolicy.Fence || !isSingleWriter(spec)
        ? chosen
        : DEFAULT_FENCE;
  }

  /** Returns the policy in {@link #ON_DISCONNECT}, or null if the label is absent or invalid. */
  public static @Nullable DisconnectPolicy labelledPolicy(ServiceSpec spec) {
    String text = spec.labels().get(ON_DISCONNECT);
    if (text == null) {
      return null;
    } else if (text.equals("keep")) {
      return new DisconnectPolicy.Keep();
    } else if (text.equals("fence")) {
      return DEFAULT_FENCE;
    }
    Duration after =
        text.startsWith("fence:") ? FailoverTiming.parse(text.substring("fence:".length())) : null;
    return after == null || after.toDays() > 365 ? null : new DisconnectPolicy.Fence(after);
  }

  /** Checks whether the labels of two specs fence their tasks in the same way. */
  public static boolean fenceAlike(ServiceSpec one, ServiceSpec other) {
    return targets(one, SINGLE_WRITER).equals(targets(other, SINGLE_WRITER))
        && Objects.equals(labelledFence(one), labelledFence(other));
  }

  private static @Nullable DisconnectPolicy labelledFence(ServiceSpec spec) {
    return labelledPolicy(spec) instanceof DisconnectPolicy.Fence fence ? fence : null;
  }

  /** Checks whether a node can stop a fenced task without its JVM. */
  public static boolean hasGuard(NodeDescription node) {
    return "true".equals(node.engineLabels().get(GUARD));
  }

  /** Checks whether a node may be cut off from its storage. */
  public static boolean isFenced(Node node) {
    return node.spec().labels().containsKey(FENCED);
  }

  /** Checks whether a node is a manager with a fence command. */
  public static boolean hasCommand(Node node) {
    return node.role() == Node.NodeRole.MANAGER
        && node.description().engineLabels().containsKey(COMMAND);
  }
}
