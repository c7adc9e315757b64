package io.swarm4j.network.internal.endpoint;

import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.internal.LabelReader;
import io.swarm4j.network.internal.lb.Algorithm;
import io.swarm4j.network.internal.lb.FrontendOptions;
import io.swarm4j.network.internal.lb.ProxyProtocol;
import java.time.Duration;
import java.util.Map;

/**
 * The load-balancing settings of a service. They are read from the service's labels, so that the
 * Java API, compose files and the docker CLI can all set them.
 *
 * @param algorithm the label {@code swarm4j.lb.algorithm}, which is {@code round-robin}, {@code
 *     least-connections} or {@code source-hash}
 * @param proxyProtocol the label {@code swarm4j.lb.proxy-protocol}, which is {@code none}, {@code
 *     v1} or {@code v2}
 * @param options the labels {@code swarm4j.lb.same-node-first}, {@code .stickiness}, {@code
 *     .max-connections}, {@code .max-per-backend}, {@code .idle-timeout}, {@code .slow-start} and
 *     {@code .proxy-protocol-in}. Their values are {@code true} or {@code false}, numbers, or
 *     durations such as {@code 500ms}, {@code 30s}, {@code 15m} and {@code 2h}
 * @param drain the label {@code swarm4j.lb.drain}, which sets how long a task that was removed from
 *     the balancer may take to finish its open connections before it gets its stop signal
 */
public record ServiceBalancing(
    Algorithm algorithm, ProxyProtocol proxyProtocol, FrontendOptions options, Duration drain) {
  private static final Duration DEFAULT_DRAIN = Duration.ofSeconds(2);

  /**
   * The settings of a service without load-balancing labels: round robin, no PROXY protocol, and a
   * drain time of two seconds.
   */
  public static final ServiceBalancing DEFAULT =
      new ServiceBalancing(
          Algorithm.ROUND_ROBIN, ProxyProtocol.NONE, FrontendOptions.NONE, DEFAULT_DRAIN);

  private static final String PREFIX = "swarm4j.lb.";

  /**
   * Reads the settings from a service's labels.
   *
   * @throws InvalidSpecException if a label that begins with {@code swarm4j.lb.} is unknown or has
   *     an invalid value; the exception lists all such labels
   */
  public static ServiceBalancing of(Map<String, String> labels) {
    if (!LabelReader.isAny(PREFIX, labels)) {
      return DEFAULT;
    }
    LabelReader reader = new LabelReader("ServiceSpec", PREFIX, labels);
    ServiceBalancing read =
        new ServiceBalancing(
            reader.choice("algorithm", Algorithm.class, Algorithm.ROUND_ROBIN),
            reader.choice("proxy-protocol", ProxyProtocol.class, ProxyProtocol.NONE),
            new FrontendOptions(
                reader.flag("same-node-first"),
                reader.time("stickiness", Duration.ZERO),
                reader.number("max-connections"),
                reader.number("max-per-backend"),
                reader.time("idle-timeout", Duration.ZERO),
                reader.time("slow-start", Duration.ZERO),
                reader.flag("proxy-protocol-in")),
            reader.time("drain", DEFAULT_DRAIN));
    reader.end();
    return read;
  }

  /**
   * Reads the settings from a service's labels, and returns {@link #DEFAULT} if any of these labels
   * is invalid.
   */
  public static ServiceBalancing orDefault(Map<String, String> labels) {
    try {
      return of(labels);
    } catch (InvalidSpecException storedByAnEarlierVersion) {
      return DEFAULT;
    }
  }
}
