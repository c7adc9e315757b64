package io.swarm4j.testing;

import java.util.Set;
import java.util.TreeSet;
import org.junit.platform.engine.FilterResult;
import org.junit.platform.engine.TestDescriptor;
import org.junit.platform.engine.support.descriptor.MethodSource;
import org.junit.platform.launcher.PostDiscoveryFilter;

/**
 * Selects the tests of the features in the comma-separated system property {@code
 * swarm4j.features}. Without the property, all tests run.
 */
public final class FeatureFilter implements PostDiscoveryFilter {

  private final Set<String> wanted = new TreeSet<>();

  /** Creates a filter from the system property. */
  public FeatureFilter() {
    this(System.getProperty("swarm4j.features", ""));
  }

  FeatureFilter(String features) {
    for (String id : features.split(",")) {
      if (!id.isBlank()) {
        wanted.add(id.strip());
      }
    }
  }

  @Override
  public FilterResult apply(TestDescriptor test) {
    boolean keep =
        wanted.isEmpty()
            || !(test.getSource().orElse(null) instanceof MethodSource method)
            || Features.of(method).stream().anyMatch(wanted::contains);
    return FilterResult.includedIf(keep);
  }
}
