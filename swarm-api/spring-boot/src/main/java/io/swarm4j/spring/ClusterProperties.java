package io.swarm4j.spring;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;
import org.springframework.boot.context.properties.bind.DefaultValue;
import org.springframework.boot.context.properties.source.ConfigurationPropertyName;
import org.springframework.boot.context.properties.source.ConfigurationPropertySource;
import org.springframework.boot.context.properties.source.ConfigurationPropertySources;
import org.springframework.boot.context.properties.source.ConfigurationPropertyState;
import org.springframework.core.env.Environment;
import org.springframework.util.ClassUtils;
import org.springframework.util.StringUtils;

/**
 * The Spring properties under {@code swarm4j.cluster}. Each property is documented in {@code
 * spring-configuration-metadata.json}, and {@link PropertyCheck} detects unknown properties.
 */
@ConfigurationProperties(ClusterProperties.PREFIX)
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
    @Nullable Duration failover,
    @Nullable String restoreFrom,
    @Nullable String restoreKey,
    @Nullable Instant restoreUntil) {
  static final String PREFIX = "swarm4j.cluster";

  /**
   * Treats blank property values as not set. Spring produces a blank value from a placeholder with
   * an empty default, such as <code>${NAME:}</code>.
   */
  ClusterProperties {
    members = members.stream().filter(StringUtils::hasText).toList();
    dnsName = given(dnsName);
    id = given(id);
    secret = given(secret);
    acceptedSecrets = acceptedSecrets.stream().filter(StringUtils::hasText).toList();
    listen = given(listen);
    advertise = given(advertise);
    hostname = given(hostname);
    restoreFrom = given(restoreFrom);
    restoreKey = given(restoreKey);
  }

  private static @Nullable String given(@Nullable String text) {
    return StringUtils.hasText(text) ? text : null;
  }

  /** Checks whether the application has any property under {@code swarm4j.cluster}. */
  static boolean arePresent(Environment environment) {
    ConfigurationPropertyName prefix = ConfigurationPropertyName.of(PREFIX);
    for (ConfigurationPropertySource source : ConfigurationPropertySources.get(environment)) {
      if (source.containsDescendantOf(prefix) == ConfigurationPropertyState.PRESENT) {
        return true;
      }
    }
    return false;
  }

  /**
   * Checks that the artifact {@code swarm-node} is on the class path. Without this check, each
   * instance of the application would silently run its own separate swarm.
   *
   * @throws IllegalStateException if the artifact is missing
   */
  static void requireNodeArtifact(@Nullable ClassLoader classes) {
    if (!ClassUtils.isPresent("io.swarm4j.node.SwarmNode", classes)) {
      throw new IllegalStateException(
          "the properties below " + PREFIX + " need the dependency io.swarm4j:swarm-node");
    }
  }

  /** Returns a description that omits the secrets. */
  @Override
  public String toString() {
    return PREFIX + " of " + (dnsName == null ? members : dnsName);
  }
}
