package io.swarm4j;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Compares the listeners, endpoints, maps, devices and name servers of every data plane with the
 * state of the swarm, tries the data path to other machines, and names each difference.
 * Thread-safe.
 */
public interface Doctor {

  /** Checks every data plane and changes nothing. Returns one entry for each, by place. */
  List<Diagnosis> check();

  /** Asynchronous version of {@link #check}. */
  CompletionStage<List<Diagnosis>> checkAsync();

  /**
   * Checks every data plane and repairs what is missing or wrong. What other programs hold, such as
   * a port, cannot be repaired and still differs in the next check.
   *
   * @return the differences before the repair
   */
  List<Diagnosis> repair();

  /** Asynchronous version of {@link #repair}. */
  CompletionStage<List<Diagnosis>> repairAsync();
}
