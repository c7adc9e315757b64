package io.swarm4j.internal.scopes;

import io.swarm4j.QuotaUse;
import io.swarm4j.internal.admission.QuotaCheck;
import io.swarm4j.internal.admission.QuotaUsage;
import io.swarm4j.internal.admission.ScopeQuotas;
import io.swarm4j.internal.admission.StoredBytes;
import io.swarm4j.internal.host.Host;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Reports the usage of quotas, with the same calculations that admit a request. */
public final class QuotaReport {
  private QuotaReport() {}

  /** Returns the usage of each quota that the given backend may see. */
  @SuppressWarnings("ReferenceEquality") // Only the root backend sees all scopes.
  public static List<QuotaUse> of(Host host) {
    View whole = Confinement.whole(host.view());
    List<QuotaUse> uses = new ArrayList<>();
    if (!host.isTenant()) {
      uses.addAll(
          new QuotaCheck(whole.in(Scope.DEFAULT), List.of(), host.chain().eligibility()).uses());
    }
    whole.scopes().stream()
        .filter(scope -> host.whole() == host || scope.id().equals(host.scopeId()))
        .filter(scope -> !scope.isRemoved())
        .sorted(Comparator.comparing(Scope::name))
        .forEach(scope ->
            uses.addAll(of(whole, scope, host.chain().storedBytes(), host.chain().eligibility())));
    return List.copyOf(uses);
  }

  private static List<QuotaUse> of(
      View whole, Scope scope, StoredBytes bytes, Eligibility eligibility) {
    QuotaUsage usage = ScopeQuotas.usage(whole, scope, eligibility);
    List<QuotaUse> uses = new ArrayList<>();
    for (Resource resource : Resource.values()) {
      long limit =
          resource == Resource.STORED_BYTES
              ? bytes.budget(scope)
              : scope.quota().limit(resource).orElse(-1);
      if (limit >= 0) {
        long used =
            switch (resource) {
              case STORED_BYTES -> bytes.usage(whole, scope).total();
              case RECORDS -> whole.in(scope.name()).recordCount();
              default -> usage.of(resource);
            };
        uses.add(new QuotaUse(scope.name(), "", resource, used, limit));
      }
    }
    return uses;
  }
}
