package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Permission.DEPLOY;
import static io.swarm4j.engine.internal.Permission.READ;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.swarm4j.Swarm;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Filters;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.ServiceCounts;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Fields;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.engine.internal.json.ServiceJson;
import io.swarm4j.engine.internal.json.ServiceSpecJson;
import io.swarm4j.engine.internal.json.ServiceTexts;
import io.swarm4j.internal.admission.ImagePins;
import io.swarm4j.internal.admission.ReferenceWarnings;
import io.swarm4j.model.NotFoundException;
import io.swarm4j.model.Payload;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceMode;
import io.swarm4j.model.ServiceSpec;
import io.swarm4j.model.internal.GuestServices;
import io.swarm4j.model.internal.Printable;
import io.swarm4j.os.internal.HeapShare;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.Footprint;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves {@code /services}: lists, creates, inspects, updates and removes services.
 *
 * <p>The handlers run on the thread that dispatches the request. They convert JSON with {@link
 * ServiceSpecJson}, and then call the same Java API as an application does. Writes complete
 * asynchronously.
 *
 * <p>The main state is a cache of serialized services, which makes repeated list requests cheap. To
 * limit memory use, lists for tenants and very large lists bypass the cache and are streamed.
 */
public final class ServiceRoutes {
  private static final Logger LOG = LoggerFactory.getLogger(ServiceRoutes.class);
  private static final int MAX_LOGGED_WARNINGS = 20;

  private static final long MAX_CACHED = HeapShare.of(32, 1 << 20, Long.MAX_VALUE);

  private final Access access;
  private final FailedLookups lookups;
  private final RandomNames names;
  private final ServiceTexts texts = new ServiceTexts();

  public ServiceRoutes(Access access, FailedLookups lookups) {
    this.lookups = lookups;
    this.access = access;
    this.names = new RandomNames(access.seat().time().newChance());
  }

  public void addTo(Routes routes) {
    routes
        .get("/services", READ, this::list)
        .addAsync("POST", "/services/create", DEPLOY, this::create)
        .get("/services/{id}", READ, this::inspect)
        .addAsync("POST", "/services/{id}/update", DEPLOY, this::update)
        .addAsync("DELETE", "/services/{id}", DEPLOY, this::remove);
  }

  private Response list(Call call) {
    Filters filters = call.filters("id", "label", "mode", "name", "runtime");
    View view = access.swarm().view();
    boolean counts = call.query().flag("status");
    List<Service> found =
        view.services().stream()
            .filter(service -> !service.isRemoved() && !GuestServices.isGuest(service.spec()))
            .filter(service -> filters.prefix("id", service.id().toString()))
            .filter(service -> filters.prefix("name", service.name()))
            .filter(service -> filters.labels("label", service.spec().labels()))
            .filter(service -> filters.is("mode", mode(service.spec().mode())))
            .filter(_ -> filters.is("runtime", "container"))
            .toList();
    if (!access.isTenant() && found.stream().mapToLong(Footprint::of).sum() <= MAX_CACHED) {
      return SwapFields.answer(call, texts.list(found, counts, view));
    }
    // Serializes a tenant's list or a very large list without the cache of serialized services.
    // Caching such lists would take memory that the swarm's state needs.
    return Answers.texts(found, each -> SwapFields.forClient(call, text(each, counts, view)));
  }

  private static byte[] text(Service service, boolean counts, View view) {
    ObjectNode node = ServiceJson.write(service, false, view);
    return Json.bytes(counts ? node.set("ServiceStatus", ServiceCounts.of(service, view)) : node);
  }

  private static String mode(ServiceMode mode) {
    String kind = mode.isGlobal() ? "global" : "replicated";
    return mode.isJob() ? kind + "-job" : kind;
  }

  private CompletionStage<Response> create(Call call) {
    Swarm swarm = access.swarm();
    Payload login = RegistryHeader.of(call);
    Fields body = SwapFields.body(call);
    ServiceSpec spec =
        ServiceSpecJson.read(body.orText("Name", this::freeName), null, swarm.view());
    body.end();
    return swarm
        .services()
        // Stores the image name unchanged, without resolving its tag to a digest. The Docker client
        // has already resolved the tag, unless its user turned that off.
        .asGiven()
        .createAsync(with(login, spec))
        .thenApply(service ->
            Answers.json(
                201,
                warnings(Json.object().put("ID", service.id().toString()), warnings(body, spec))));
  }

  @SuppressWarnings("NullAway") // Builders of other modules do not declare nullable parameters.
  private static ServiceSpec with(@Nullable Payload login, ServiceSpec spec) {
    return spec.withRegistryLogin(login);
  }

  private String freeName() {
    View view = access.swarm().view();
    synchronized (names) {
      return names.next(name -> view.serviceNamed(name) != null);
    }
  }

  /**
   * Returns the warnings about a spec that was stored. Only those about the request's JSON are
   * logged here, because the swarm has logged the others.
   */
  private List<String> warnings(Fields body, ServiceSpec spec) {
    body.warnings().stream()
        .limit(MAX_LOGGED_WARNINGS)
        .forEach(warning -> LOG.warn("{}: {}", spec.name(), Printable.line(warning)));
    return Stream.of(body.warnings(), settingWarnings(spec)).flatMap(List::stream).toList();
  }

  private List<String> settingWarnings(ServiceSpec spec) {
    return ReferenceWarnings.ofSettings(access.local().knownView(), spec);
  }

  private static ObjectNode warnings(ObjectNode target, List<String> warnings) {
    if (warnings.isEmpty()) {
      return target.putNull("Warnings");
    }
    ArrayNode array = target.putArray("Warnings");
    warnings.forEach(array::add);
    return target;
  }

  private Response inspect(Call call) {
    Swarm swarm = access.swarm();
    boolean defaults = call.query().flag("insertDefaults");
    Service service = find(swarm, call);
    return SwapFields.answer(call, Json.bytes(ServiceJson.write(service, defaults, swarm.view())));
  }

  private CompletionStage<Response> update(Call call) {
    Swarm swarm = access.swarm();
    long version = call.objectVersion("service");
    Service present = find(swarm, call);
    String id = present.id().toString();
    String rollback = call.query().get("rollback", "");
    if (rollback.equals("previous")) {
      return swarm
          .services()
          .rollbackAsync(id, version)
          .thenApply(service -> updated(settingWarnings(service.spec())));
      // Treats "none", which version 29 of the docker CLI sends, like an absent parameter.
    } else if (!rollback.isEmpty() && !rollback.equals("none")) {
      throw new ApiException(400, "unrecognized rollback option " + rollback);
    }
    Payload login = RegistryHeader.of(call, present);
    Fields body = SwapFields.body(call);
    ServiceSpec sent = ServiceSpecJson.read(body, present.spec(), swarm.view());
    body.end();
    List<String> notes = new ArrayList<>();
    ServiceSpec spec = keepingDigest(sent, present.spec(), notes::add);
    return swarm
        .services()
        .asGiven()
        .updateAsync(id, version, with(login, SwapFields.preserveSwap(call, spec, present.spec())))
        .thenApply(
            _ -> updated(Stream.concat(notes.stream(), warnings(body, spec).stream()).toList()));
  }

  /**
   * Returns the spec with the stored digest and platforms if the client has sent the service's own
   * tag after it failed to resolve that tag. Otherwise a registry outage would replace all tasks
   * with tasks whose image no node has under that name.
   */
  private ServiceSpec keepingDigest(ServiceSpec sent, ServiceSpec stored, Consumer<String> warn) {
    String tag = sent.task().container().image();
    String pinned = stored.task().container().image();
    String storedTag = pinned.replaceFirst("@.*", "");
    Optional<String> failure = tag.contains("@") ? Optional.empty() : lookups.take(tag);
    if (failure.isEmpty()
        || storedTag.equals(pinned)
        || !FailedLookups.normalized(storedTag).equals(FailedLookups.normalized(tag))) {
      return sent;
    }
    warn.accept(
        "service "
            + stored.name()
            + " keeps the image "
            + pinned
            + ", because its tag could not be resolved: "
            + failure.get());
    return ImagePins.NONE.pin(sent.withImage(storedTag), stored);
  }

  private static Response updated(List<String> warnings) {
    return Answers.json(warnings(Json.object(), warnings));
  }

  private CompletionStage<Response> remove(Call call) {
    Swarm swarm = access.swarm();
    return swarm
        .services()
        .removeAsync(find(swarm, call).id().toString())
        .thenApply(_ -> Answers.done());
  }

  /**
   * Returns the service that the request's path refers to by exact name or id prefix. The
   * placeholder services of standalone containers are hidden from Docker clients.
   */
  private static Service find(Swarm swarm, Call call) {
    String reference = call.variable("id");
    Service found;
    try {
      found = swarm.services().get(reference);
    } catch (NotFoundException missing) {
      var _ = swarm.view(); // Fails with its own error if the caller's scope is missing.
      // Docker's clients depend on the exact message, so it must have no suggestion.
      throw NotFoundException.of("service", reference);
    }
    if (GuestServices.isGuest(found.spec())
        || !Access.matchesReference(reference, found.name(), found.id())) {
      throw NotFoundException.of("service", reference);
    }
    return found;
  }
}
