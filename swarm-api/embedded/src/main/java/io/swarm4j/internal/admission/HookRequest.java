package io.swarm4j.internal.admission;

import io.swarm4j.Admission.Request;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.store.View;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The {@link Request} that is passed to one call of an admission hook. It presents one requested
 * change, a {@link Proposal}, to the hook, and records how the hook modifies that change.
 */
final class HookRequest implements Request {
  private final View state;
  private final Eligibility eligibility;
  private Proposal proposal;

  HookRequest(Proposal proposal, View state, Eligibility eligibility) {
    this.eligibility = eligibility;
    this.proposal = proposal;
    this.state = state;
  }

  Eligibility eligibility() {
    return eligibility;
  }

  /** Returns the proposal, including any changes that the hook has made. */
  Proposal proposal() {
    return proposal;
  }

  @Override
  public String caller() {
    return proposal.caller();
  }

  @Override
  public String scope() {
    return proposal.scope();
  }

  @Override
  public String kind() {
    return proposal.kind();
  }

  @Override
  public String name() {
    return proposal.name();
  }

  @Override
  public <T> Optional<T> before(Class<T> type) {
    return Optional.ofNullable(proposal.before()).filter(type::isInstance).map(type::cast);
  }

  @Override
  public <T> Optional<T> after(Class<T> type) {
    return Optional.ofNullable(proposal.after()).filter(type::isInstance).map(type::cast);
  }

  @Override
  public Map<String, String> parameters() {
    return proposal.after() instanceof Proposal.Parameters given
        ? Map.copyOf(given.values())
        : Map.of();
  }

  @Override
  public View state() {
    return state;
  }

  @Override
  public <T> void change(Class<T> type, UnaryOperator<T> change) {
    T asked = after(type).orElse(null);
    if (asked == null) {
      return;
    }
    T changed = Objects.requireNonNull(change.apply(asked), "the changed spec");
    if (changed.equals(asked)) {
      return;
    }
    if (!proposal.mayBecome(changed)) {
      throw new IllegalArgumentException(
          "an admission hook cannot change "
              + proposal
              + " in this way; see Admission.Request.change for the changes that are allowed");
    }
    proposal = proposal.with(changed);
  }

  @Override
  public void refuse(String reason) {
    throw new PermissionDeniedException(proposal + " is not admitted: " + reason);
  }

  @Override
  public String toString() {
    return proposal.toString();
  }
}
