package io.swarm4j;

import io.swarm4j.internal.admission.RestrictedProfile;
import io.swarm4j.model.Resources;
import io.swarm4j.store.View;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * An admission hook, which may change or reject a request before the swarm stores anything.
 *
 * <pre>{@code
 * Swarm.builder()
 *     .admission(
 *         request -> request.change(ServiceSpec.class, s -> s.withEnv("TENANT", request.scope())))
 *     .admission(Admission.restricted());
 * }</pre>
 *
 * <p>Hooks run in the order in which they were added. They run on threads that may block, and for
 * several requests at a time, so they must be thread-safe.
 *
 * <p>A hook may see a request more than once. It is called again after another hook has changed the
 * request, and again on the leader if another manager received the request. It also sees plans, and
 * requests that fail later. A hook must therefore have no side effects, and must not make a further
 * change to a spec that it has already changed.
 *
 * <p>See {@code docs/admission.md} in the manual.
 *
 * @since 0.3.0
 */
@FunctionalInterface
public interface Admission {

  /**
   * Reviews what a request does to one object. Returning normally admits the request, and throwing
   * any exception rejects it. The caller is shown the message of a {@code
   * PermissionDeniedException} or an {@code InvalidSpecException}.
   *
   * @param request the proposed change, which is valid only during this call
   */
  void review(Request request);

  /**
   * Returns how long this hook may take to review all objects of one request. After that time, the
   * hook's thread is interrupted and the request is rejected.
   *
   * @return the time limit, which must be positive and at most 20 seconds; the default is 10
   *     seconds
   */
  default Duration timeLimit() {
    return Duration.ofSeconds(10);
  }

  /**
   * Returns the restricted profile, a hook that allows only those settings that are known to keep a
   * task inside its container and its scope. The profile also sets resource limits on services that
   * have none. The returned profile applies to every scope, including the default scope, and
   * replaces the swarm's default profile. That one restricts only named scopes, and exempts their
   * Java code.
   *
   * @return the restricted profile with its default settings
   */
  static Restricted restricted() {
    return RestrictedProfile.DEFAULT;
  }

  /**
   * Returns a hook that turns the swarm's default profile off, so that a tenant can use every
   * setting, including mounts of the host. Pass it only if you trust all tenants.
   *
   * @return the hook, which accepts every request
   * @since 0.13.0
   */
  static Admission unrestricted() {
    return RestrictedProfile.OFF;
  }

  /**
   * The change that a request would make to one object, as an admission hook sees it. An instance
   * is valid only during the call to {@link Admission#review}.
   */
  interface Request {
    /**
     * {@return the user on whose behalf the request is made, or an empty string for the program
     * itself}
     */
    String caller();

    /** {@return the name of the object's scope, or an empty string for the default scope} */
    String scope();

    /**
     * Returns the kind of object that the request concerns. Later versions may add kinds.
     *
     * @return {@code service}, {@code job run}, {@code network}, {@code secret}, {@code config},
     *     {@code volume}, {@code record}, {@code exec}, {@code node}, {@code cluster} or {@code
     *     scope}
     */
    String kind();

    /**
     * Returns the name of the object. For the kind {@code exec}, this is the name of the task. For
     * a record, it has the form {@code kind/name}.
     *
     * @return the name of the object
     */
    String name();

    /**
     * Returns the spec that the object has before the request.
     *
     * @param <T> the type of the spec
     * @param type the expected class of the spec, such as {@code ServiceSpec.class}
     * @return the current spec, or empty if the object is new or its spec has another type
     */
    <T> Optional<T> before(Class<T> type);

    /**
     * Returns the requested spec, including the changes that hooks have made so far.
     *
     * @param <T> the type of the spec
     * @param type the expected class of the spec, such as {@code ServiceSpec.class}
     * @return the requested spec, or empty if the request removes the object or the spec has
     *     another type
     */
    <T> Optional<T> after(Class<T> type);

    /**
     * {@return the parameters of the job run, or an empty map if the request does not start a job
     * run}
     */
    Map<String, String> parameters();

    /**
     * Returns the state of the whole swarm, with all scopes, as it would be after the request. If
     * any data that the hook reads from this state changes before the request commits, the hook is
     * called again.
     *
     * @return an immutable view of the state
     */
    View state();

    /**
     * Changes the requested spec if it has the given type, and otherwise does nothing.
     *
     * <p>A hook can change a {@code ServiceSpec}, an {@code ExecSpec}, the {@code NetworkSpec} of a
     * new network, and the labels of a {@code SecretSpec} or {@code ConfigSpec}. It cannot change
     * the name of an object. Any other change causes the request to be rejected.
     *
     * @param <T> the type of the spec
     * @param type the class of the specs to change, such as {@code ServiceSpec.class}
     * @param change a function that returns the changed spec
     */
    <T> void change(Class<T> type, UnaryOperator<T> change);

    /**
     * Rejects the whole request by throwing an exception.
     *
     * @param reason the explanation that is shown to the caller
     * @throws io.swarm4j.model.PermissionDeniedException always
     */
    void refuse(String reason);
  }

  /**
   * The {@linkplain #restricted restricted profile}, with methods that relax or adjust its rules.
   * Instances are immutable, so each method returns a modified copy.
   */
  interface Restricted extends Admission {
    /**
     * Returns a copy of this profile that applies only to the scopes of tenants. The platform's own
     * services in the default scope can then have any privileges.
     *
     * @return the modified copy
     */
    Restricted exceptDefaultScope();

    /**
     * Returns a copy of this profile that allows any value in the given fields and in all fields
     * nested in them.
     *
     * @param fields the paths of the fields as the profile's error messages show them, but without
     *     indexes, such as {@code ServiceSpec.task.logDriver}
     * @return the modified copy
     * @throws io.swarm4j.model.InvalidSpecException if a path does not name a field
     */
    Restricted allowing(String... fields);

    /**
     * Returns a copy of this profile with different default resource limits. The profile applies
     * these limits to tasks whose spec sets none. Initially they are 0.5 CPUs, 512 MiB of memory
     * and 1,024 processes.
     *
     * @param limits the CPU and memory limits, where 0 sets no limit
     * @param processes the limit on processes, which is also the highest limit that a task may
     *     request; 0 sets no limit
     * @return the modified copy
     * @throws io.swarm4j.model.InvalidSpecException if a limit is invalid
     */
    Restricted withLimits(Resources limits, long processes);

    /**
     * Returns a copy of this profile that lets services choose their published ports from a
     * different range. The default range is 1024 to 65535. The ports that the swarm itself uses are
     * never allowed.
     *
     * @param first the lowest allowed port
     * @param last the highest allowed port
     * @return the modified copy
     * @throws io.swarm4j.model.InvalidSpecException if the range is empty or is not within 1 to
     *     65535
     */
    Restricted withPorts(int first, int last);

    /**
     * Returns a copy of this profile that also accepts tasks that are not containers. Such a task
     * has all the privileges of its node. Use this method only in tests, or for container runtimes
     * that do not report that they pull images.
     *
     * @return the modified copy
     */
    Restricted onAnyRuntime();
  }
}
