package io.swarm4j;

import static io.swarm4j.testing.PlantedDefect.named;

import io.swarm4j.testing.DefectSearch;
import io.swarm4j.testing.DefectsContract;
import java.nio.file.Path;
import java.util.List;

/**
 * Shows that the random calls of {@link OrderedTransactionsTest} find writes that are reordered,
 * and removals that are hidden.
 */
class OrderDefectsTest extends DefectsContract {
  /** Runs one sequence of random calls at a follower. */
  public static final class Calls implements DefectSearch.Checker {
    @Override
    public List<String> check(int seed, Path folder) throws Exception {
      OrderedTransactionsTest test = new OrderedTransactionsTest();
      try {
        test.randomCallsUnderFaultsHaveTheEffectOfTheirSequence(seed);
        return List.of();
      } catch (AssertionError violation) {
        return List.of(violation.getMessage().strip().replaceAll("\\s+", " "));
      } finally {
        test.close();
      }
    }
  }

  @Override
  protected List<Findings> expected() {
    return List.of(
        new Findings(
            new Calls(),
            List.of(
                named("a thread's transactions overtake each other (fc21a48a2)", 1)
                    .edit(
                        "internal.records.TransactCall",
                        "ordersLaterCalls && !host.state().isLeading()",
                        "false"))),
        new Findings(
            DefectSearch.test(
                OrderedTransactionsTest.class.getName(),
                "aWatchReportsTheSameRemovalsForABurstAsForSingleCalls"),
            List.of(
                named("a batch hides a removal (082ec3542)", 1)
                    .edit("internal.host.CommitBatch", "earlier.addAll(own);", ""))));
  }
}
