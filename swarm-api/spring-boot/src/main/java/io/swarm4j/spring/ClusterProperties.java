package io.swarm4j.spring;

import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;

/**
 * Settings below {@code swarm4j.cluster}; {@code spring-configuration-metadata.json} describes
 * them. An unknown one fails the start, because a misspelt one could leave a member on its own.
 */
@ConfigurationProperties(prefix = ClusterProperties.PREFIX, ignoreUnknownFields = false)
record ClusterProperties(
    @DefaultValue List<String> members,
    @Nullable String dnsName,
    @Nullable Integer expected,
    @Nullable String id,
    @Nullable String secret,
    @DefaultValue List<String> acceptedSecrets,
    @Nullable String listen,
    @Nullable String advertise,
    @Nullable String hostname,
    @Nullable Duration failover) {
  static final String PREFIX = "swarm4j.cluster";

  /** Without the secrets. */
  @Override
  public String toString() {
    return PREFIX + " of " + (dnsName == null ? members : dnsName);
  }
}
