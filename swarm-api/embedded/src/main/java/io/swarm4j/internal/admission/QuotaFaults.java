package io.swarm4j.internal.admission;

import io.swarm4j.model.Check;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.QuotaExceededException;
import java.util.List;

/** Chooses the exception for the faults of a check that includes quotas. */
final class QuotaFaults {
  private QuotaFaults() {}

  /**
   * Throws if the check has faults. The exception is a {@link QuotaExceededException} if a larger
   * quota would resolve all of them.
   */
  static void orThrow(Check check) {
    List<Fault> faults = check.faults();
    if (!faults.isEmpty()) {
      throw faults.stream().allMatch(QuotaFaults::isExcess)
          ? new QuotaExceededException(faults)
          : new InvalidSpecException(faults);
    }
  }

  private static boolean isExcess(Fault fault) {
    return fault.code() == Fault.Code.INVALID
        && (fault.path().startsWith("quota.") || fault.path().equals("ServiceSpec.quota"));
  }
}
