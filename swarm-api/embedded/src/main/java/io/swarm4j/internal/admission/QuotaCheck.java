package io.swarm4j.internal.admission;

import io.swarm4j.QuotaUse;
import io.swarm4j.model.Check;
import io.swarm4j.model.Quota;
import io.swarm4j.model.Resources;
import io.swarm4j.model.ScopeQuota.Resource;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.Amounts;
import io.swarm4j.model.internal.QuotaAmounts;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.State;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Rejects a service spec if the services that a cluster {@link Quota} covers, such as those of one
 * stack, would together exceed that quota.
 */
public final class QuotaCheck {
  private final State state;
  private final Eligibility eligibility;
  private final Collection<ServiceSpec> together;

  /**
   * Creates a check against the given state.
   *
   * @param together the services that are created or changed in the same request
   */
  public QuotaCheck(State state, Collection<ServiceSpec> together, Eligibility eligibility) {
    this.eligibility = eligibility;
    this.state = state;
    this.together = together;
  }

  /** The amounts of quota resources that one or more services request. */
  private record Demand(long tasks, long cpus, long memory, long ports) {
    static final Demand NONE = new Demand(0, 0, 0, 0);

    Demand plus(Demand other) {
      return new Demand(
          QuotaAmounts.sum(tasks, other.tasks),
          QuotaAmounts.sum(cpus, other.cpus),
          QuotaAmounts.sum(memory, other.memory),
          QuotaAmounts.sum(ports, other.ports));
    }
  }

  /**
   * Checks a service against the quotas that cover it, and adds an error to {@code check} for each
   * exceeded limit. An exceeded limit is tolerated if the new spec requests no more of that
   * resource than the current spec.
   *
   * @param present the service's current spec, or null for a new service
   */
  void check(Check check, ServiceSpec spec, @Nullable ServiceSpec present) {
    if (!state.confinedTo().isEmpty()) {
      // Skips the check for a tenant's services. The cluster's quotas, which select services by
      // label, do not apply to them, because the tenant's scope has its own quota.
      return;
    }
    for (Quota quota : state.cluster().spec().quotas()) {
      if (quota.covers(spec)) {
        Demand own = asked(spec);
        Demand before = present != null && quota.covers(present) ? asked(present) : Demand.NONE;
        Demand others = others(quota, key(spec));
        Limits limits = new Limits(check, quota);
        limits.checkLimit(quota.tasks(), own.tasks, before.tasks, others.tasks, count("task"));
        limits.checkLimit(quota.nanoCpus(), own.cpus, before.cpus, others.cpus, Amounts::cpus);
        limits.checkLimit(
            quota.memoryBytes(),
            own.memory,
            before.memory,
            others.memory,
            bytes -> Amounts.bytes(bytes) + " of memory");
        limits.checkLimit(quota.ports(), own.ports, before.ports, others.ports, count("port"));
      }
    }
  }

  private static LongFunction<String> count(String what) {
    return count -> count + " " + what + (count == 1 ? "" : "s");
  }

  private record Limits(Check check, Quota quota) {
    void checkLimit(long most, long own, long before, long others, LongFunction<String> text) {
      check.that(
          most == 0 || own <= before || own <= most - others,
          "quota",
          text.apply(own),
          "at most "
              + text.apply(Math.max(0, most - others))
              + ": the quota of "
              + quota.label()
              + "="
              + quota.value()
              + " is "
              + text.apply(most)
              + ", and its other services have "
              + text.apply(others));
    }
  }

  /** Returns how much of each limit of the quotas by label is used. */
  public List<QuotaUse> uses() {
    List<QuotaUse> uses = new ArrayList<>();
    for (Quota quota : state.cluster().spec().quotas()) {
      Demand all = others(quota, "");
      String label = quota.label() + "=" + quota.value();
      uses.add(new QuotaUse("", label, Resource.CPU, all.cpus, quota.nanoCpus()));
      uses.add(new QuotaUse("", label, Resource.MEMORY, all.memory, quota.memoryBytes()));
      uses.add(new QuotaUse("", label, Resource.TASKS, all.tasks, quota.tasks()));
      uses.add(new QuotaUse("", label, Resource.PORTS, all.ports, quota.ports()));
    }
    uses.removeIf(use -> use.limit() == 0);
    return uses;
  }

  private Demand others(Quota quota, String exceptKey) {
    Map<String, ServiceSpec> specs = new LinkedHashMap<>();
    for (Service service : state.services()) {
      if (!service.isRemoved()) {
        specs.put(key(service.spec()), service.spec());
      }
    }
    together.forEach(other -> specs.put(key(other), other));
    specs.remove(exceptKey);
    return specs.values().stream()
        .filter(quota::covers)
        .map(this::asked)
        .reduce(Demand.NONE, Demand::plus);
  }

  private static String key(ServiceSpec spec) {
    return spec.name().toLowerCase(Locale.ROOT);
  }

  private Demand asked(ServiceSpec spec) {
    long tasks = tasks(spec);
    Resources reserved = spec.task().resources().reserved();
    return new Demand(
        tasks,
        QuotaAmounts.product(tasks, reserved.nanoCpus()),
        QuotaAmounts.product(tasks, reserved.memoryBytes()),
        spec.endpoint().ports().size());
  }

  private long tasks(ServiceSpec spec) {
    return spec.mode().isGlobal()
        ? state.nodes().stream().filter(node -> eligibility.allows(spec, node)).count()
        : SpecValidator.wanted(spec);
  }
}
