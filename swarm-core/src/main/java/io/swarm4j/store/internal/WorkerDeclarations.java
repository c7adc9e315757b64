package io.swarm4j.store.internal;

import io.swarm4j.model.Node;
import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.SwarmException;
import io.swarm4j.model.internal.Sha256;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.util.Collections;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.WeakHashMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads the workers that nodes declare, in order to tell which nodes understand the arguments of a
 * call. During a deployment, the nodes can declare one job with different parameters.
 */
public final class WorkerDeclarations {
  private static final RecordCodec CODEC = RecordCodec.create();
  private static final int FINGERPRINT_BYTES = 6;

  /** The decoded specs by their images, for as long as a node's description has that list. */
  private static final Map<List<Payload>, Map<String, ServiceSpec>> DECODED =
      Collections.synchronizedMap(new WeakHashMap<>());

  private WorkerDeclarations() {}

  /** Returns the hash that identifies an encoded declaration. */
  public static String fingerprint(byte[] encoded) {
    return HexFormat.of().formatHex(Sha256.of(encoded), 0, FINGERPRINT_BYTES);
  }

  /**
   * Checks whether a worker's service was made from this declaration, or from one that differs only
   * in the application's version.
   */
  public static boolean isApplied(ServiceSpec declared, ServiceSpec service) {
    ServiceSpec sameVersion =
        WorkerLabels.with(
            declared, WorkerLabels.VERSION, service.labels().get(WorkerLabels.VERSION));
    return fingerprint(CODEC.encode(ServiceSpec.class, sameVersion))
        .equals(service.labels().get(WorkerLabels.DECLARATION));
  }

  /** Returns how a node declares a worker, or null if it has no worker of that name and kind. */
  public static @Nullable ServiceSpec of(Node node, ServiceSpec worker) {
    return DECODED
        .computeIfAbsent(node.description().declared(), WorkerDeclarations::decode)
        .get(worker.task().container().image());
  }

  private static Map<String, ServiceSpec> decode(List<Payload> declared) {
    Map<String, ServiceSpec> specs = new HashMap<>();
    for (Payload encoded : declared) {
      try {
        ServiceSpec spec = CODEC.decode(ServiceSpec.class, encoded.bytes());
        specs.put(spec.task().container().image(), spec);
      } catch (SwarmException ofLaterVersion) {
        // The reconciler of declared workers logs a declaration that it cannot read.
      }
    }
    return specs;
  }

  /**
   * Checks whether the code behind a declaration understands the arguments. The parameters that an
   * operator has added to the service count for the declaration from which it was made.
   */
  public static boolean understands(
      ServiceSpec declared, ServiceSpec service, Map<String, String> arguments) {
    return declared.effectiveJob().faults(arguments).isEmpty()
        || (service.effectiveJob().faults(arguments).isEmpty() && isApplied(declared, service));
  }
}
