package io.swarm4j;

import io.swarm4j.internal.admission.RestrictedProfile;
import io.swarm4j.model.Resources;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * A link of the chain that every request passes before anything is stored. It may change or refuse
 * what is asked for.
 *
 * <pre>{@code
 * Swarm.builder()
 *     .admission(request -> request.change(ServiceSpec.class, s -> s.withEnv("TENANT", request.scope())))
 *     .admission(Admission.restricted());
 * }</pre>
 *
 * <p>Links run in their order, on threads that may block, for several requests at a time. A link
 * may see a request more than once: again after another link has changed it, and on the leader if
 * another manager took it. It also sees plans, and requests that fail later. So it has no side
 * effects, and does not change its own result.
 */
@FunctionalInterface
public interface Admission {

  /**
   * Admits a request by returning. Any exception refuses it; the caller is shown the text of a
   * {@code PermissionDeniedException} or {@code InvalidSpecException}.
   */
  void review(Request request);

  /**
   * How long this link may take for all objects of one request; 10 s by default, at most 20 s.
   * After that its thread is interrupted and the request is refused.
   */
  default Duration timeLimit() {
    return Duration.ofSeconds(10);
  }

  /**
   * The link that allows only what is known to keep a task inside its container and its scope, and
   * sets limits where a service has none. It applies to every scope, the default one included.
   */
  static Restricted restricted() {
    return RestrictedProfile.DEFAULT;
  }

  /** What a request does to one object. Valid during the call of the link. */
  interface Request {
    /** On whose behalf it is made; empty for the program itself. */
    String caller();

    /** The name of the object's scope; empty for the default scope. */
    String scope();

    /**
     * What it is about: {@code service}, {@code job run}, {@code network}, {@code secret}, {@code
     * config}, {@code volume}, {@code record}, {@code exec}, {@code node}, {@code cluster} or
     * {@code scope}. Later versions may add kinds.
     */
    String kind();

    /**
     * The name of the object; for {@code exec} that of the task, for a record {@code kind/name}.
     */
    String name();

    /**
     * The spec so far, such as a {@code ServiceSpec}; empty if the object is new, or has a spec of
     * another type.
     */
    <T> Optional<T> before(Class<T> type);

    /**
     * The spec that is asked for, as the links have left it; empty if the object is removed, or has
     * a spec of another type.
     */
    <T> Optional<T> after(Class<T> type);

    /** The parameters of a job run; empty for other kinds. */
    Map<String, String> parameters();

    /** The whole swarm, with all scopes, as it would be after the request. */
    View state();

    /**
     * Changes the spec that is asked for, if it is of this type. A link can change a {@code
     * ServiceSpec}, an {@code ExecSpec}, the {@code NetworkSpec} of a new network, and the labels
     * of a {@code SecretSpec} or {@code ConfigSpec}, but no name. Any other change refuses the
     * request.
     */
    <T> void change(Class<T> type, UnaryOperator<T> change);

    /**
     * Refuses the whole request.
     *
     * @param reason shown to the caller
     * @throws io.swarm4j.model.PermissionDeniedException always
     */
    void refuse(String reason);
  }

  /** The {@linkplain #restricted restricted profile}. Immutable; each method returns another. */
  interface Restricted extends Admission {
    /** The same for named scopes only, so that the platform's own services can have any rights. */
    Restricted exceptDefaultScope();

    /**
     * The same with any value allowed in some fields, and in all below them.
     *
     * @param fields paths as in the refusals, without indexes, such as {@code
     *     ServiceSpec.task.logDriver}
     * @throws io.swarm4j.model.InvalidSpecException if there is no such field
     */
    Restricted allowing(String... fields);

    /**
     * The same with other limits for a task that has none; by default 0.5 CPUs, 512 MiB and 1,024
     * processes.
     *
     * @param limits CPUs and memory; 0 sets no limit
     * @param processes also the most that a task may ask for; 0 sets no limit
     */
    Restricted withLimits(Resources limits, long processes);

    /**
     * The same with other ports that a service may choose to publish; by default those from 1024
     * on. The ports of the swarm itself stay closed.
     */
    Restricted withPorts(int first, int last);

    /**
     * The same for tasks that are not containers, too. Such a task has all rights of its node, so
     * this is for tests, and for container runtimes that do not report that they pull images.
     */
    Restricted onAnyRuntime();
  }
}
