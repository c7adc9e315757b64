package io.swarm4j.internal.admission;

import io.swarm4j.Admission;
import io.swarm4j.model.Check;
import io.swarm4j.model.Constraint;
import io.swarm4j.model.Fault;
import io.swarm4j.model.Node;
import io.swarm4j.model.NodeDescription;
import io.swarm4j.model.NodeDescription.Images;
import io.swarm4j.model.ResourceRequirements;
import io.swarm4j.model.Resources;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.ImageLabels;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.model.internal.JavaImages;
import io.swarm4j.model.internal.NameSuggestions;
import io.swarm4j.model.internal.WorkerLabels;
import io.swarm4j.scheduler.internal.Eligibility;
import io.swarm4j.time.Time;
import io.swarm4j.time.VirtualTime;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The built-in admission hook for specs from untrusted users. It adds default resource limits to
 * each service, the node constraints that are configured for the service's scope, and the label of
 * {@link ImageLabels}. It then checks every spec with {@link RestrictedFields}.
 *
 * @param opened the paths of the spec fields that are exempt from the restrictions, and may have
 *     any value
 * @param isolates whether a service is rejected unless its tasks run in containers
 * @param origin whether the program has passed the profile
 */
public record RestrictedProfile(
    boolean inDefaultScope,
    Set<String> opened,
    Resources limits,
    long processes,
    int firstPort,
    int lastPort,
    boolean isolates,
    Origin origin)
    implements Admission.Restricted {

  private static final String IMAGE = "ServiceSpec.task.container.image";

  public static final RestrictedProfile DEFAULT =
      new RestrictedProfile(
          true, Set.of(), Resources.of(0.5, 512L << 20), 1024, 1024, 65535, true, Origin.CHOSEN);

  /** The hook that turns the default profile off. */
  public static final Admission OFF = _ -> {};

  /**
   * Where a profile comes from. Only a default profile exempts services, and accepts an unchanged
   * spec.
   */
  public enum Origin {
    CHOSEN,
    DEFAULT,
    /** The default profile of a swarm that simulates all its tasks. */
    SIMULATION
  }

  /**
   * Returns a program's hooks with the default profile, unless the program has replaced it or
   * turned it off.
   */
  static List<Admission> withDefault(List<Admission> hooks, Time time) {
    if (hooks.contains(OFF) || hooks.stream().anyMatch(RestrictedProfile.class::isInstance)) {
      return hooks.stream().filter(hook -> !hook.equals(OFF)).toList();
    }
    Admission profile =
        new RestrictedProfile(
            false,
            Set.of(),
            DEFAULT.limits,
            DEFAULT.processes,
            DEFAULT.firstPort,
            DEFAULT.lastPort,
            true,
            time instanceof VirtualTime ? Origin.SIMULATION : Origin.DEFAULT);
    return Stream.concat(hooks.stream(), Stream.of(profile)).toList();
  }

  boolean covers(String scope) {
    return inDefaultScope || !scope.isEmpty();
  }

  @Override
  public void review(Request request) {
    if (!covers(request.scope())) {
      return;
    }
    if (request.kind().equals(Proposal.JOB_RUN)) {
      run(request);
      return;
    }
    ServiceSpec before = request.before(ServiceSpec.class).orElse(null);
    if (origin != Origin.CHOSEN
        && request
            .after(ServiceSpec.class)
            .filter(spec -> spec.equals(before) || isExempt(request, spec))
            .isPresent()) {
      return;
    }
    boolean labelsImages = !opensImage();
    if (labelsImages) {
      // A client can neither set nor remove the label, and need not send it back.
      boolean labeled = before != null && ImageLabels.checksRepository(before);
      request.change(ServiceSpec.class, spec -> ImageLabels.withCheck(spec, labeled));
    }
    if (!onlyShrinks(request)) {
      PolicyRules rules = PolicyRules.of(request.state(), request.scope());
      request.change(ServiceSpec.class, spec -> rules.placed(withDefaultLimits(spec)));
      if (labelsImages) {
        request.change(ServiceSpec.class, spec -> withImageLabel(spec, before, rules));
      }
      request.after(Record.class).ifPresent(spec -> check(request, spec).orThrow());
    }
  }

  /**
   * Checks whether every node that could run a service would simulate it, or run it as Java code of
   * the program.
   */
  private boolean isExempt(Request request, ServiceSpec spec) {
    if (origin != Origin.DEFAULT) {
      return origin == Origin.SIMULATION;
    }
    String image = ImageSupport.normalized(spec.task().container().image());
    List<NodeDescription> able =
        request.state().nodes().stream()
            .map(Node::description)
            .filter(node ->
                !node.platform().os().isEmpty()
                    && ImageSupport.of(node.images(), image) != ImageSupport.LACKS)
            .toList();
    return !able.isEmpty() && able.stream().allMatch(node -> JavaImages.runsInJvm(node, image));
  }

  private boolean opensImage() {
    return opened.stream().anyMatch(path -> (IMAGE + ".").startsWith(path + "."));
  }

  /**
   * Sets or removes the label of {@link ImageLabels} as the policy requires. An unchanged spec does
   * not get the label, because the request would then become an update, which runs a job again.
   */
  private static ServiceSpec withImageLabel(
      ServiceSpec spec, @Nullable ServiceSpec before, PolicyRules rules) {
    boolean checks = rules.reliesOnRepository(spec.task().container().image());
    return checks && spec.equals(before) ? spec : ImageLabels.withCheck(spec, checks);
  }

  /**
   * Checks a job's spec against this profile's security rules when a run of the job is requested. A
   * job that was stored before the rules were enabled thus cannot run until its spec conforms. Jobs
   * that the application declares in code are exempt, because they are the application's own code.
   */
  private void run(Request request) {
    Service job = request.state().in(request.scope()).serviceNamed(request.name());
    if (job != null && !WorkerLabels.isWorker(job.spec()) && !isExempt(request, job.spec())) {
      Check check = check(request, job.spec());
      List<Constraint> nodes = PolicyRules.of(request.state(), request.scope()).policy().nodes();
      check.that(
          job.spec().task().placement().constraints().containsAll(nodes),
          Fault.Code.MISSING,
          "task.placement.constraints",
          "",
          nodes + ", which the policy adds when you update the job");
      check.that(
          withDefaultLimits(job.spec()).equals(job.spec()),
          Fault.Code.MISSING,
          "task.resources.limits",
          "",
          "limits, which the restricted profile sets when you update the job");
      request
          .parameters()
          .forEach((name, value) ->
              check.that(
                  !RestrictedFields.readsNode(value),
                  "job.parameters",
                  name,
                  "in the restricted profile, no placeholders that refer to .Node"));
      check.orThrow();
    }
  }

  /**
   * Returns whether the request only reduces a service's replicas. This is allowed even for a
   * nonconforming service that was stored before the profile was enabled.
   */
  private static boolean onlyShrinks(Request request) {
    ServiceSpec before = request.before(ServiceSpec.class).orElse(null);
    ServiceSpec after = request.after(ServiceSpec.class).orElse(null);
    return before != null && after != null && onlyShrinks(before, after);
  }

  static boolean onlyShrinks(ServiceSpec before, ServiceSpec after) {
    return before.mode() instanceof ServiceMode.Replicated was
        && after.mode() instanceof ServiceMode.Replicated wanted
        && wanted.replicas() < was.replicas()
        && before.withMode(wanted).equals(after);
  }

  private Check check(Request request, Record spec) {
    Record ofClient =
        spec instanceof ServiceSpec labeled ? ImageLabels.withCheck(labeled, false) : spec;
    Check check = new RestrictedFields(this, request, ofClient).check();
    if (isolates && spec instanceof ServiceSpec service) {
      check.that(
          runsInContainers(request, service),
          Fault.Code.UNSUPPORTED,
          "task.container.image",
          service.task().container().image(),
          "an image that a container engine runs: the restricted profile cannot isolate Java"
              + " tasks, programs and processes, which have all rights of their node"
              + (origin == Origin.CHOSEN
                  ? ""
                  : ". It accepts Java code that all nodes have registered; for other code, pass Admission.restricted().exceptDefaultScope().onAnyRuntime() or Admission.unrestricted() to the builder"));
    }
    return check;
  }

  /**
   * Returns whether the tasks of a service are certain to run in containers. This requires that at
   * least one eligible node can pull images. It also requires that no eligible node has registered
   * local code under the image's name. The scheduler would prefer such a node, and the task would
   * run there without a container. Only a filter that evicts tasks rules a node out, because other
   * filters may reject a node just while it is busy.
   */
  private static boolean runsInContainers(Request request, ServiceSpec spec) {
    Eligibility eligibility =
        request instanceof HookRequest own ? own.eligibility() : Eligibility.CONSTRAINTS;
    String image = ImageSupport.normalized(spec.task().container().image());
    List<Node> described =
        request.state().nodes().stream()
            .filter(node -> !node.description().platform().os().isEmpty())
            .toList();
    List<Node> allowed =
        described.stream().filter(node -> eligibility.tolerates(spec, node)).toList();
    boolean pulled = false;
    for (Node node : allowed.isEmpty() ? described : allowed) {
      Images images = node.description().images();
      if (images == null || images.registered().contains(image)) {
        return false;
      }
      pulled |= images.pulls();
    }
    return pulled;
  }

  private ServiceSpec withDefaultLimits(ServiceSpec spec) {
    return spec.withTask(spec.task().withResources(limited(spec.task().resources())));
  }

  private ResourceRequirements limited(ResourceRequirements asked) {
    Resources own = Objects.requireNonNullElse(asked.limits(), Resources.NONE);
    Resources reserved = asked.reserved();
    Resources all =
        new Resources(
            limit(own.nanoCpus(), limits.nanoCpus(), reserved.nanoCpus()),
            limit(own.memoryBytes(), limits.memoryBytes(), reserved.memoryBytes()),
            own.generic());
    return new ResourceRequirements(
            all.equals(own) ? asked.limits() : all,
            asked.reservations(),
            limit(asked.pidsLimit(), processes, 0))
        .withSwap(asked.swapBytes(), asked.memorySwappiness());
  }

  private static long limit(long own, long usual, long reserved) {
    return own > 0 || usual == 0 ? own : Math.max(usual, reserved);
  }

  @Override
  public Restricted exceptDefaultScope() {
    return new RestrictedProfile(
        false, opened, limits, processes, firstPort, lastPort, isolates, origin);
  }

  @Override
  public Restricted allowing(String... fields) {
    Set<String> known = FieldRules.paths().keySet();
    Set<String> more = new HashSet<>(opened);
    Check check = Check.of("Admission.restricted");
    for (String field : fields) {
      check.that(
          known.contains(field),
          Fault.Code.UNKNOWN_REFERENCE,
          "allowing",
          field,
          "the path of a field without indexes, such as ServiceSpec.task.logDriver"
              + NameSuggestions.setting(field, known)
                  .map(near -> "; did you mean " + near + "?")
                  .orElse(""));
      more.add(field);
    }
    check.orThrow();
    return new RestrictedProfile(
        inDefaultScope, Set.copyOf(more), limits, processes, firstPort, lastPort, isolates, origin);
  }

  @Override
  public Restricted withLimits(Resources usual, long most) {
    // Construct an instance only to validate the limits.
    new ResourceRequirements(usual, null, most);
    return new RestrictedProfile(
        inDefaultScope, opened, usual, most, firstPort, lastPort, isolates, origin);
  }

  @Override
  public Restricted withPorts(int first, int last) {
    Check.of("Admission.restricted")
        .that(
            1 <= first && first <= last && last <= 65535,
            "withPorts",
            first + " to " + last,
            "a range within 1 to 65535")
        .orThrow();
    return new RestrictedProfile(
        inDefaultScope, opened, limits, processes, first, last, isolates, origin);
  }

  @Override
  public Restricted onAnyRuntime() {
    return new RestrictedProfile(
        inDefaultScope, opened, limits, processes, firstPort, lastPort, false, origin);
  }
}
