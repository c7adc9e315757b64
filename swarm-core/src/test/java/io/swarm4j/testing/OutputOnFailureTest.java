package io.swarm4j.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.io.PrintStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;
import org.junit.platform.launcher.listeners.SummaryGeneratingListener;

class OutputOnFailureTest {
  /** A test that fails on purpose. The build does not find it, because it is a static class. */
  @ExtendWith(OutputOnFailure.class)
  static class Noisy {
    @Test
    void fails() {
      System.out.println("the beginning" + " filler".repeat(2000));
      System.err.println("the last words");
      throw new AssertionError("on purpose");
    }
  }

  @Test
  void aFailureCarriesTheEndOfTheOutputAndTheStreamsAreRestored() {
    PrintStream before = System.out;
    SummaryGeneratingListener summary = new SummaryGeneratingListener();

    LauncherFactory.create(
            LauncherConfig.builder()
                .enableTestExecutionListenerAutoRegistration(false)
                .enablePostDiscoveryFilterAutoRegistration(false)
                .build())
        .execute(
            LauncherDiscoveryRequestBuilder.request().selectors(selectClass(Noisy.class)).build(),
            summary);

    Throwable failure = summary.getSummary().getFailures().get(0).getException();
    assertThat(failure).hasMessage("on purpose");
    assertThat(failure.getSuppressed()[0].getMessage())
        .contains("filler", "the last words")
        .doesNotContain("the beginning");
    assertThat(System.out).isSameAs(before);
  }
}
