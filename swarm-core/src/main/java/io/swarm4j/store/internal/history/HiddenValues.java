package io.swarm4j.store.internal.history;

import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.JobPolicy;
import io.swarm4j.model.JobRun;
import io.swarm4j.model.JobStatus;
import io.swarm4j.model.Mount;
import io.swarm4j.model.Node;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.Service.SpecRevision;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.TaskSpec;
import io.swarm4j.model.internal.Disclosure;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Replaces sensitive values in service specs with placeholders before the specs enter the stored
 * history. This covers the values of environment variables, job parameters, options of volume and
 * log drivers, and registry logins. These values may be passwords, which must not remain stored
 * after the service is removed. The placeholders still show in which version of the spec a value
 * changed.
 */
final class HiddenValues {
  /**
   * The text that replaces a sensitive value in an old spec version if the next version has the
   * same value.
   */
  private static final String SAME = "(as in the next version)";

  private static final Payload SAME_LOGIN = Payload.of(SAME);

  private HiddenValues() {}

  /**
   * Returns a copy of the service in which placeholders replace the sensitive values, such as those
   * of environment variables. This covers all spec versions and job runs of the service.
   */
  static Service hide(Service service) {
    List<SpecRevision> specs = newestFirst(service.history());
    specs.add(0, new SpecRevision(service.specVersion(), service.spec()));
    List<SpecRevision> hidden = new ArrayList<>();
    for (int i = 0; i < specs.size(); i++) {
      hidden.add(hide(specs.get(i), i == 0 ? null : specs.get(i - 1).spec()));
    }
    JobStatus job = service.job();
    return withSpecs(job == null ? service : service.withJob(withoutParameters(job)), hidden);
  }

  /**
   * Returns a copy of the node whose description lists no declared services. These are the service
   * specs that the application on the node has registered, and they can contain sensitive values.
   */
  static Node hide(Node node) {
    return node.withDescription(node.description().withDeclared(List.of()));
  }

  /**
   * Returns copies of the {@code dropped} spec versions in which placeholders replace the sensitive
   * values. These versions are about to be removed from the spec history of the service that is
   * passed as {@code of}.
   */
  static List<SpecRevision> hide(List<SpecRevision> dropped, Service of) {
    if (dropped.isEmpty()) {
      return dropped;
    }
    List<SpecRevision> all = newestFirst(of.history());
    List<SpecRevision> hidden = new ArrayList<>();
    for (SpecRevision revision : dropped) {
      int at = all.indexOf(revision);
      hidden.add(hide(revision, at == 0 ? of.spec() : all.get(at - 1).spec()));
    }
    return hidden;
  }

  private static SpecRevision hide(SpecRevision revision, @Nullable ServiceSpec next) {
    String other = "(hidden, as in version " + revision.version() + ")";
    Map<String, String> later = next == null ? Map.of() : values(next);
    Map<String, String> values = new LinkedHashMap<>(values(revision.spec()));
    values.replaceAll((name, value) -> value.equals(later.get(name)) ? SAME : other);
    Payload login = revision.spec().registryLogin();
    if (login != null) {
      boolean same = next != null && login.equals(next.registryLogin());
      login = same ? SAME_LOGIN : Payload.of(other);
    }
    return with(revision, values, login);
  }

  /**
   * Returns a copy of a redacted service whose spec versions can be compared with each other.
   * Redaction replaces an unchanged sensitive value with the placeholder "(as in the next
   * version)". This method replaces that placeholder with whatever the next version contains, so
   * that unchanged values are equal again.
   */
  static Service reveal(Service service) {
    List<SpecRevision> specs = newestFirst(service.history());
    specs.add(0, new SpecRevision(service.specVersion(), service.spec()));
    return withSpecs(service, reveal(specs));
  }

  /**
   * Makes the hidden values of different spec versions comparable. The stored history replaces an
   * unchanged sensitive value with the marker {@link #SAME}. This method replaces each marker with
   * the value from the next newer version, so that unchanged values are equal again. The specs must
   * be ordered newest first.
   */
  static List<SpecRevision> reveal(List<SpecRevision> specs) {
    List<SpecRevision> revealed = new ArrayList<>();
    Map<String, String> laterValues = Map.of();
    Payload laterLogin = null;
    for (SpecRevision revision : specs) {
      Map<String, String> next = laterValues;
      Map<String, String> values = new LinkedHashMap<>(values(revision.spec()));
      values.replaceAll(
          (name, value) -> value.equals(SAME) ? next.getOrDefault(name, SAME) : value);
      Payload login = revision.spec().registryLogin();
      login = SAME_LOGIN.equals(login) && laterLogin != null ? laterLogin : login;
      revealed.add(with(revision, values, login));
      laterValues = values;
      laterLogin = login;
    }
    return revealed;
  }

  private static Service withSpecs(Service service, List<SpecRevision> newestFirst) {
    return service
        .with()
        .spec(newestFirst.getFirst().spec())
        .history(newestFirst.subList(1, newestFirst.size()))
        .build();
  }

  private static List<SpecRevision> newestFirst(List<SpecRevision> specs) {
    List<SpecRevision> sorted = new ArrayList<>(specs);
    sorted.sort(Comparator.comparingLong(SpecRevision::version).reversed());
    return sorted;
  }

  /**
   * Returns the environment variables, job parameters and driver options of a spec, each under a
   * unique key.
   */
  private static Map<String, String> values(ServiceSpec spec) {
    Map<String, String> values = new HashMap<>();
    ServiceSpec _ =
        replace(
            spec,
            (key, value) -> {
              values.put(key, value);
              return value;
            });
    return values;
  }

  private static ServiceSpec replace(ServiceSpec spec, BinaryOperator<String> value) {
    ContainerSpec container = spec.task().container();
    List<Mount> mounts = new ArrayList<>();
    for (Mount mount : container.mounts()) {
      mounts.add(
          mount.withDriverOptions(
              replace("mount " + mount.target(), mount.driverOptions(), value)));
    }
    TaskSpec task =
        spec.task()
            .withContainer(
                container.withEnv(replace("env", container.env(), value)).withMounts(mounts));
    TaskSpec.LogDriver log = task.logDriver();
    if (log != null) {
      task =
          task.withLogDriver(
              new TaskSpec.LogDriver(log.name(), replace("log", log.options(), value)));
    }
    JobPolicy job = spec.job();
    return job == null
        ? spec.withTask(task)
        : spec.withTask(task).withJob(job.withParameters(replace("job", job.parameters(), value)));
  }

  private static Map<String, String> replace(
      String field, Map<String, String> values, BinaryOperator<String> value) {
    Map<String, String> replaced = new LinkedHashMap<>(values);
    replaced.replaceAll((name, old) -> value.apply(field + "=" + name, old));
    return replaced;
  }

  private static SpecRevision with(
      SpecRevision revision, Map<String, String> values, @Nullable Payload login) {
    ServiceSpec spec = revision.spec();
    if (values.isEmpty() && login == null) {
      return revision;
    }
    ServiceSpec changed = replace(spec, values::getOrDefault);
    return new SpecRevision(
        revision.version(), login == null ? changed : changed.withRegistryLogin(login));
  }

  private static JobStatus withoutParameters(JobStatus job) {
    List<JobRun> runs = new ArrayList<>();
    for (JobRun run : job.runs()) {
      runs.add(run.withParameters(replace("", run.parameters(), (_, _) -> Disclosure.HIDDEN)));
    }
    return job.withRuns(runs);
  }
}
