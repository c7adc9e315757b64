package io.swarm4j.internal.workers;

import io.swarm4j.model.Payload;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.store.internal.WorkerDeclarations;
import io.swarm4j.store.internal.codec.RecordCodec;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * A service spec that the application on a node has declared in its code. Applications declare
 * singletons, sharded services and jobs in this way. Different nodes may declare different specs
 * for the same service.
 *
 * @param fingerprint a hash of the encoded spec, which is equal on all nodes that declare the same
 *     spec
 */
public record Declaration(ServiceSpec spec, String fingerprint) {
  /** Orders declarations by ascending version. A declaration without a version comes first. */
  static final Comparator<Declaration> BY_VERSION =
      Comparator.comparing(Declaration::version, Arrays::compare);

  private static final RecordCodec CODEC = RecordCodec.create();
  private static final Pattern VERSION =
      Pattern.compile("(\\d{1,18}(?:\\.\\d{1,18}){0,9})(?:[-+._][\\w.+-]{0,64})?");

  /**
   * Encodes the service spec of a singleton, shard or job, so that a node can report it in {@link
   * io.swarm4j.model.NodeDescription#declared}.
   */
  public static Payload encode(ServiceSpec spec) {
    return new Payload(CODEC.encode(ServiceSpec.class, spec));
  }

  /**
   * Decodes the declaration of a singleton, shard or job from a node's description.
   *
   * @throws io.swarm4j.model.SwarmException if this version of the library cannot read the encoding
   */
  static Declaration decode(Payload encoded) {
    byte[] bytes = encoded.bytes();
    return new Declaration(
        CODEC.decode(ServiceSpec.class, bytes), WorkerDeclarations.fingerprint(bytes));
  }

  public static boolean isVersion(String text) {
    return VERSION.matcher(text).matches();
  }

  /**
   * Returns the lower-case name of the service that runs this singleton, shard or job. The store
   * indexes services by their lower-case names.
   */
  String key() {
    return spec.name().toLowerCase(Locale.ROOT);
  }

  String image() {
    return spec.task().container().image();
  }

  private long[] version() {
    Matcher version = VERSION.matcher(spec.labels().getOrDefault(WorkerLabels.VERSION, ""));
    return version.matches()
        ? Arrays.stream(version.group(1).split("\\.")).mapToLong(Long::parseLong).toArray()
        : new long[0];
  }
}
