package io.swarm4j.internal.admission;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Fault;
import io.swarm4j.model.InvalidSpecException;
import io.swarm4j.model.Mount;
import io.swarm4j.model.PayloadReference;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.VersionedPayload;
import io.swarm4j.model.internal.Template;
import io.swarm4j.model.internal.Template.Budget;
import io.swarm4j.model.internal.Template.Call;
import io.swarm4j.store.State;
import io.swarm4j.store.internal.VersionedNames;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Detects templates that could not be expanded, before the service that uses them is stored. An
 * instance is used for a single request.
 */
public final class TemplateCheck {
  /**
   * The budget for expanding templates with sample values during the validation of one request.
   * These trial expansions find templates that are too expensive to evaluate. Once the budget is
   * used up, the remaining services of the request are not tried. Their templates are then limited
   * only when the nodes expand them.
   */
  private static final long TRIAL_WORK = 5L * Budget.WORK;

  private static final int MAX_FAULTS = 100;
  private static final int MAX_LABELS_SHOWN = 20;

  private final State state;
  private final IdentityHashMap<VersionedPayload, Template> parsed = new IdentityHashMap<>();
  private long trialWork;

  TemplateCheck(State state) {
    this.state = state;
  }

  /**
   * Returns the faults in the templates of a service spec and of the secrets and configs that it
   * uses.
   *
   * @param present the service's current spec, or null for a new service
   */
  List<Fault> faults(ServiceSpec spec, @Nullable ServiceSpec present) {
    ContainerSpec container = spec.task().container();
    boolean unchanged = present != null && templatesOf(present).equals(templatesOf(spec));
    OfService check = new OfService(spec, !unchanged && trialWork < TRIAL_WORK);
    container.env().forEach((name, value) -> check.text("task.container.env." + name, value));
    check.text("task.container.hostname", container.hostname());
    for (Mount mount : container.mounts()) {
      String path = "task.container.mounts." + mount.target();
      check.text(path, mount.source());
      check.text(path, mount.target());
      mount.labels().values().forEach(value -> check.text(path, value));
      mount.driverOptions().values().forEach(value -> check.text(path, value));
    }
    for (PayloadReference reference : container.payloads()) {
      VersionedPayload payload = VersionedNames.payload(state, reference);
      if (payload != null && payload.templated()) {
        check.template(
            "task.container."
                + (reference.isSecret() ? "secrets." : "configs.")
                + reference.target(),
            () -> parsed.computeIfAbsent(payload, TemplateCheck::read));
      }
    }
    trialWork += check.budget.spent();
    return check.faults;
  }

  /** Returns the parts of a spec that determine the cost of expanding its templates. */
  private static List<?> templatesOf(ServiceSpec spec) {
    ContainerSpec container = spec.task().container();
    return Arrays.asList(
        container.env(),
        container.hostname(),
        container.mounts(),
        container.payloads(),
        spec.labels());
  }

  /** Parses the content of a secret or config as a template. */
  static Template read(VersionedPayload payload) {
    String text = text(payload);
    return payload.which().secret() ? Template.ofSecret(text) : Template.of(text);
  }

  private static String text(VersionedPayload payload) {
    return new String(payload.data().bytes(), StandardCharsets.UTF_8);
  }

  /**
   * Checks the templates of one service, and supplies the sample values for their trial expansion.
   */
  private final class OfService implements Template.Values {
    private final ServiceSpec spec;
    private final boolean tries;
    private final Map<Call, PayloadReference> granted = new HashMap<>();
    private final Budget budget = new Budget(Budget.WORK, Budget.OUTPUT);
    private final List<Fault> faults = new ArrayList<>();

    OfService(ServiceSpec spec, boolean tries) {
      this.spec = spec;
      this.tries = tries;
      for (PayloadReference each : spec.task().container().payloads()) {
        granted.put(new Call(each.isSecret() ? "secret" : "config", each.file().name()), each);
      }
    }

    void text(String path, @Nullable String text) {
      if (text != null && text.contains("{{")) {
        // Treats text with an unclosed "{{" as secret, so that error messages do not quote it. Such
        // text is more likely to be a password than a template.
        boolean closed = text.indexOf("}}", text.lastIndexOf("{{")) >= 0;
        template(path, () -> closed ? Template.of(text) : Template.ofSecret(text));
      }
    }

    void template(String path, Supplier<Template> reader) {
      if (budget.isExhausted() || faults.size() >= MAX_FAULTS) {
        return;
      }
      Template template = reader.get();
      faults.addAll(template.faults(path));
      for (String label : template.labels()) {
        if (!spec.labels().containsKey(label)) {
          List<String> some = spec.labels().keySet().stream().limit(MAX_LABELS_SHOWN).toList();
          missing(path, "label " + label, "a label of the service; it has " + some);
        }
      }
      for (Call call : template.calls()) {
        if (!call.function().equals("env") && !granted.containsKey(call)) {
          missing(
              path,
              call.function() + " \"" + call.argument() + "\"",
              "the target of a " + call.function() + " that the service is granted");
        }
      }
      if (tries) {
        tryOut(path, template);
      }
    }

    private void missing(String path, String value, String accepted) {
      if (faults.size() < MAX_FAULTS) {
        faults.add(new Fault(Fault.Code.UNKNOWN_REFERENCE, path, value, accepted));
      }
    }

    /**
     * Expands a template with sample values, and records a validation error if that exceeds the
     * limits on work or output size. Other expansion errors are ignored, because the sample values
     * may have caused them.
     */
    private void tryOut(String path, Template template) {
      try {
        template.expand(path, this, budget);
      } catch (InvalidSpecException refused) {
        if (budget.isExhausted()) {
          faults.add(refused.faults().getLast());
        }
      }
    }

    @Override
    public String field(String name) {
      return name.equals("Service.Name") ? spec.name() : "1";
    }

    @Override
    public Map<String, String> labels() {
      return spec.labels();
    }

    /**
     * Returns the value of an {@code env}, {@code config} or {@code secret} call for the trial
     * expansion that validates a template. A secret always yields {@code "1"}, because the result
     * of the validation must not depend on the secret's content.
     */
    @Override
    public @Nullable String call(Call call) {
      PayloadReference reference = granted.get(call);
      VersionedPayload payload =
          reference == null ? null : VersionedNames.payload(state, reference);
      if (payload == null) {
        return call.function().equals("env")
            ? spec.task().container().env().get(call.argument())
            : null;
      }
      return payload.which().secret() ? "1" : TemplateCheck.text(payload);
    }
  }
}
