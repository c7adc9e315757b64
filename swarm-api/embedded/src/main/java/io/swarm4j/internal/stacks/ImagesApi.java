package io.swarm4j.internal.stacks;

import io.swarm4j.SwarmImages;
import io.swarm4j.compose.Project;
import io.swarm4j.compose.Stack;
import io.swarm4j.internal.calls.UpdateCall;
import io.swarm4j.internal.host.Host;
import io.swarm4j.internal.runtime.BuildOrder;
import io.swarm4j.internal.runtime.ImageBuilder;
import io.swarm4j.internal.services.EndedServices;
import io.swarm4j.model.Check;
import io.swarm4j.model.ConflictException;
import io.swarm4j.model.ContainerSpec;
import io.swarm4j.model.Id;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.PermissionDeniedException;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.UnavailableException;
import io.swarm4j.model.internal.BuiltImages;
import io.swarm4j.model.internal.Durations;
import io.swarm4j.model.internal.ImageReference;
import io.swarm4j.model.internal.ImageSupport;
import io.swarm4j.os.internal.ConfinedFolder;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Confinement;
import io.swarm4j.store.internal.ScopeLogins;
import io.swarm4j.store.internal.ScopePolicies;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Implements {@link SwarmImages}, and builds the images of confined compose files. */
public record ImagesApi(Host host) implements SwarmImages {
  private static final Logger LOG = LoggerFactory.getLogger(SwarmImages.class);

  @Override
  public void login(String registry, String user, String password) {
    host.join(
        host.submit(tx -> {
          ScopeLogins.put(tx, host.scope(), registry, user, password);
          return true;
        }));
  }

  @Override
  public boolean logout(String registry) {
    return host.join(host.submit(tx -> ScopeLogins.remove(tx, host.scope(), registry)));
  }

  @Override
  public List<String> logins() {
    return List.copyOf(ScopeLogins.all(host.view(), host.scope()).keySet());
  }

  @Override
  public String build(Path folder, String name, Consumer<String> output) {
    Project.Build section =
        new Project.Build(
            folder.toAbsolutePath().normalize().toString(),
            "Dockerfile",
            "",
            "",
            "",
            Map.of(),
            Map.of(),
            Map.of(),
            Map.of(),
            false,
            false);
    check(name, section, folder);
    return build(name, section, "", _ -> Payload.of(""), output);
  }

  /**
   * Builds the images of a confined file, and returns the stack with their names. Returns any other
   * stack unchanged.
   */
  Stack buildAll(Stack given) {
    Project.Confinement confinement = given.project().confinement();
    if (confinement == null) {
      return given;
    }
    List<ServiceSpec> building =
        BuildOrder.of(given).stream()
            .filter(spec -> sectionOf(given, spec) != null && !EndedServices.isProgram(host, spec))
            .toList();
    Function<ServiceSpec, String> target =
        spec ->
            new ImageReference(imageOf(spec)).registry() != null || confinement.pushTo().isEmpty()
                ? imageOf(spec)
                : confinement.pushTo() + "/" + spec.name().toLowerCase(Locale.ROOT);
    building.forEach(spec ->
        check(
            target.apply(spec),
            Objects.requireNonNull(sectionOf(given, spec)),
            confinement.folder()));
    Stack stack = given;
    for (ServiceSpec spec : building) {
      String built =
          build(
              target.apply(spec),
              Objects.requireNonNull(sectionOf(stack, spec)),
              Objects.requireNonNullElse(spec.task().container().platform(), ""),
              name -> secret(given, name),
              line -> confinement.output().accept(line));
      // A service without a build of its own may name the same image.
      Predicate<ServiceSpec> uses =
          each ->
              each.name().equals(spec.name())
                  || (imageOf(each).equals(imageOf(spec)) && sectionOf(given, each) == null);
      stack =
          stack.withServices(
              stack.services().stream()
                  .map(each -> uses.test(each) ? withImage(each, built) : each)
                  .toList());
    }
    Map<String, Project.Image> rest = new HashMap<>(given.project().images());
    rest.values().removeIf(image -> image.build() != null);
    return new Stack(
        stack.name(),
        stack.services(),
        stack.networks(),
        stack.secrets(),
        stack.configs(),
        stack.externals(),
        stack.warnings(),
        given.project().withImages(rest));
  }

  private static Project.@Nullable Build sectionOf(Stack stack, ServiceSpec spec) {
    Project.Image image = BuildOrder.sources(stack).get(spec.name());
    return image == null ? null : image.build();
  }

  private static String imageOf(ServiceSpec spec) {
    return spec.task().container().image();
  }

  private static ServiceSpec withImage(ServiceSpec spec, String image) {
    return spec.withTask(
        spec.task().withContainer(spec.task().container().withImage(image).withPull(null)));
  }

  static Payload secret(Stack stack, String name) {
    return stack.secrets().stream()
        .filter(secret -> secret.name().equals(name))
        .findFirst()
        .orElseThrow(() -> NotFoundException.of("secret", name))
        .data();
  }

  /** Throws if a build cannot work or is not allowed. */
  private void check(String name, Project.Build section, Path folder) {
    if (limit().isZero()) {
      throw new PermissionDeniedException(
          "scope "
              + host.scope()
              + " may not build images, because a build shares the network, the images and the cache of its engine; allow that with ScopePolicy.withUnisolatedBuilds");
    }
    ContainerSpec.of(name); // Throws if the name is no image reference.
    ImageReference reference = new ImageReference(name);
    List<ImageBuilder> builders = host.options().builders().open();
    long engines =
        Confinement.whole(host.view()).nodes().stream()
            .filter(node -> ImageSupport.of(node.description().images(), "") == ImageSupport.PULLS)
            .count();
    boolean oneEngine =
        engines <= builders.size()
            && builders.stream().map(ImageBuilder::identity).distinct().count() <= 1;
    Check check =
        Check.of("build")
            .that(
                reference.digest() == null && !BuiltImages.includes(name),
                "name",
                name,
                "a name without a digest, such as registry.example.com/acme/web:1")
            .that(
                reference.registry() != null || oneEngine || builders.isEmpty(),
                "name",
                name,
                "a name that begins with a registry's host, because the nodes have different engines; for a compose file, set ComposeOptions.Builder.pushTo")
            .that(
                !host.isTenant() || section.network().matches("|default|none"),
                "network",
                section.network(),
                "default or none in the build of a tenant");
    Path context = Path.of(section.context());
    Path dockerfile = context.resolve(section.dockerfile());
    for (Path file :
        List.of(
            dockerfile, Path.of(dockerfile + ".dockerignore"), context.resolve(".dockerignore"))) {
      check.that(
          ConfinedFolder.contains(folder, file)
              && (Files.isRegularFile(file) || Files.notExists(file)),
          "folder",
          folder.toAbsolutePath().normalize().relativize(file.normalize()),
          "an ordinary file inside the folder");
    }
    check.orThrow();
    if (builders.isEmpty()) {
      throw new ConflictException(
          "image "
              + name
              + " cannot be built, because this process has no container engine; build it on a manager that runs containers");
    }
  }

  /** Returns how long a build may take, which is zero if the scope may not build. */
  private Duration limit() {
    return host.isTenant()
        ? Objects.requireNonNullElse(
            ScopePolicies.of(Confinement.whole(host.view()), host.scope()).unisolatedBuilds(),
            Duration.ZERO)
        : DockerDeployment.UNLIMITED;
  }

  /**
   * Runs a build on a thread of its own, so that a time limit does not interrupt the caller's
   * thread.
   */
  private String build(
      String name,
      Project.Build section,
      String platform,
      Function<String, Payload> secrets,
      Consumer<String> output) {
    UpdateCall.refuseBlocking();
    View view = host.view();
    Id owner = Objects.requireNonNullElse(host.scopeId(), Confinement.whole(view).cluster().id());
    ImageBuilder.Request request =
        new ImageBuilder.Request(
            BuiltImages.repository(owner, name),
            new ImageReference(name).registry() == null ? "" : name,
            host.scopeId(),
            section,
            platform,
            secrets,
            ScopeLogins.all(view, host.scope()));
    ImageBuilder builder =
        host.options().builders().open().stream()
            .findFirst()
            .orElseThrow(() -> new UnavailableException("the node has closed"));
    Duration limit = limit();
    AtomicReference<String> last = new AtomicReference<>("");
    FutureTask<String> build =
        new FutureTask<>(() -> builder.build(request, output.andThen(last::set)));
    host.options()
        .time()
        .newThreads("swarm-" + host.options().name() + "-build")
        .newThread(build)
        .start();
    try {
      String built = build.get(limit.toMillis(), TimeUnit.MILLISECONDS);
      LOG.info("scope='{}': image {} is built", host.scope(), built);
      return built;
    } catch (InterruptedException stop) {
      Thread.currentThread().interrupt();
      throw new UnavailableException("the build of " + name + " is cancelled", stop);
    } catch (TimeoutException _) {
      throw new ConflictException(
          "the build of "
              + name
              + " is stopped, because it has exceeded the scope's limit of "
              + Durations.exact(limit)
              + "; shorten it, or ask the operator to raise unisolatedBuilds. Its last output was: "
              + last.get());
    } catch (ExecutionException failed) {
      throw failed.getCause() instanceof RuntimeException cause
          ? cause
          : new UnavailableException("the build of " + name + " has failed", failed);
    } finally {
      build.cancel(true);
    }
  }
}
