package io.swarm4j.engine.internal.routes;

import static io.swarm4j.engine.internal.Answers.text;
import static io.swarm4j.engine.internal.Permission.OPERATOR;
import static io.swarm4j.engine.internal.Permission.READ;

import io.swarm4j.QuotaUse;
import io.swarm4j.Scopes;
import io.swarm4j.Swarm;
import io.swarm4j.engine.Caller;
import io.swarm4j.engine.ClientCertificates;
import io.swarm4j.engine.internal.Access;
import io.swarm4j.engine.internal.Answers;
import io.swarm4j.engine.internal.ApiException;
import io.swarm4j.engine.internal.Call;
import io.swarm4j.engine.internal.Routes;
import io.swarm4j.engine.internal.http.Response;
import io.swarm4j.engine.internal.json.Json;
import io.swarm4j.internal.scopes.ScopesApi;
import io.swarm4j.model.ClientCertificate;
import io.swarm4j.model.Scope;
import io.swarm4j.model.ScopePolicy;
import io.swarm4j.model.ScopeQuota;
import io.swarm4j.model.ScopeRole;
import io.swarm4j.store.View;
import io.swarm4j.store.internal.ScopePolicies;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * Serves the operator commands for scopes and client certificates. The responses are human-readable
 * plain text, except that a newly issued certificate is returned as JSON.
 */
public final class ScopeRoutes {
  private static final int FINGERPRINT = 12;
  private static final int MAX_DAYS = 3650;

  private final Access access;

  public ScopeRoutes(Access access) {
    this.access = access;
  }

  public void addTo(Routes routes) {
    routes
        .get("/swarm4j/quotas", READ, this::quotas)
        .get("/swarm4j/scopes", OPERATOR, this::list)
        .post("/swarm4j/scopes/create", OPERATOR, this::create)
        .post("/swarm4j/scopes/update", OPERATOR, this::update)
        .post("/swarm4j/scopes/policy", OPERATOR, this::policy)
        .post("/swarm4j/scopes/remove", OPERATOR, this::remove)
        .get("/swarm4j/certificates", OPERATOR, this::listCertificates)
        .post("/swarm4j/certificates/issue", OPERATOR, this::issue)
        .post("/swarm4j/certificates/revoke", OPERATOR, this::revoke);
  }

  private Scopes scopes() {
    return access.swarm().scopes();
  }

  private Response list(Call call) {
    View whole = Access.host(access.swarm()).view();
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("NAME", "ID", "STATE", "SERVICES", "QUOTA"));
    for (Scope scope : scopes().list()) {
      long services =
          whole.in(scope.name()).services().stream().filter(each -> !each.isRemoved()).count();
      rows.add(
          List.of(
              scope.name(),
              scope.id().toString(),
              scope.isRemoved() ? "removing" : "active",
              Long.toString(services),
              QuotaText.write(scope.quota())));
    }
    return table(rows);
  }

  private Response quotas(Call call) {
    Swarm swarm = access.isTenant() ? access.swarm() : Access.allScopes(access.swarm());
    String scope = call.query().get("scope", "");
    if (!scope.isEmpty() && !scope.equals(swarm.scope())) {
      if (access.isTenant()) {
        throw new ApiException(403, "you may see only the quota of your own scope; omit the name");
      }
      swarm = swarm.scopes().open(scope);
    }
    List<List<String>> rows = new ArrayList<>();
    rows.add(List.of("QUOTA", "RESOURCE", "USED", "LIMIT"));
    for (QuotaUse use : swarm.quotas()) {
      rows.add(
          List.of(
              use.scope() + use.label(),
              QuotaText.name(use.resource()),
              QuotaText.write(use.resource(), use.used()),
              QuotaText.write(use.resource(), use.limit())));
    }
    return rows.size() == 1 ? text("no quota is set") : table(rows);
  }

  private Response create(Call call) {
    String name = required(call, "name");
    ScopeQuota quota = QuotaText.change(ScopeQuota.NONE, limits(call));
    scopes().create(name, quota);
    return text("scope " + name + " was created with the quota " + QuotaText.write(quota));
  }

  private Response update(Call call) {
    String name = required(call, "name");
    List<String> limits = limits(call);
    // Validate the limits before the change is submitted.
    QuotaText.change(scopes().get(name).quota(), limits);
    ScopesApi scopes = (ScopesApi) scopes();
    ScopeQuota quota =
        scopes
            .host()
            .join(scopes.changeQuota(name, present -> QuotaText.change(present, limits)))
            .quota();
    return text("the quota of scope " + name + " is " + QuotaText.write(quota));
  }

  private static List<String> limits(Call call) {
    return call.query().values().getOrDefault("quota", List.of());
  }

  /**
   * Applies the requested settings to a scope's policy, and responds with the effective policy.
   * Without a {@code name} parameter, the request applies to the swarm-wide policy.
   */
  private Response policy(Call call) {
    String name = call.query().get("name");
    List<String> settings = call.query().values().getOrDefault("set", List.of());
    ScopesApi scopes = (ScopesApi) scopes();
    if (!settings.isEmpty()) {
      scopes.changePolicy(name, present -> PolicyText.change(present, settings));
    }
    View whole = scopes.host().view();
    return text(
        PolicyText.write(
            name == null
                ? Objects.requireNonNullElse(whole.cluster().spec().scopePolicy(), ScopePolicy.NONE)
                : ScopePolicies.of(whole, scopes.get(name).name())));
  }

  private Response remove(Call call) {
    String name = required(call, "name");
    if (call.query().flag("volumes")) {
      scopes().removeWithData(name);
    } else {
      scopes().remove(name);
    }
    return text(
        "scope " + name + " is being removed; its name can be reused once its tasks have stopped");
  }

  private ClientCertificates certificates() {
    return ClientCertificates.of(access.swarm());
  }

  private Response listCertificates(Call call) {
    return table(certificates().list(required(call, "scope")).stream());
  }

  private Response issue(Call call) {
    Caller caller = new Caller(required(call, "name"), required(call, "scope"), role(call));
    long days = call.count("days");
    if (days < 1 || days > MAX_DAYS) {
      throw new ApiException(
          400, "invalid value '" + days + "' for days: give a number from 1 to " + MAX_DAYS);
    }
    ClientCertificates.Issued issued = certificates().issue(caller, Duration.ofDays(days));
    return Answers.json(
        Json.object()
            .put("Authority", issued.authority())
            .put("Certificate", issued.certificate())
            .put("Key", issued.key()));
  }

  private static ScopeRole role(Call call) {
    String text = required(call, "role");
    return Arrays.stream(ScopeRole.values())
        .filter(role -> role.text().equals(text))
        .findAny()
        .orElseThrow(() ->
            new ApiException(
                400, "invalid value '" + text + "' for role: give read, deploy or administer"));
  }

  private Response revoke(Call call) {
    return table(certificates().revoke(required(call, "scope"), required(call, "name")).stream());
  }

  /**
   * Returns a mandatory query parameter, whose value may be empty.
   *
   * <p>The {@code scope} parameter is read with this method, although an empty value is valid and
   * selects the default scope. Administrators of that scope have full access to the swarm, so a
   * forgotten parameter must not issue a certificate for it.
   */
  private static String required(Call call, String parameter) {
    String value = call.query().get(parameter);
    if (value == null) {
      throw new ApiException(400, "the parameter " + parameter + " is missing");
    }
    return value;
  }

  private static Response table(Stream<ClientCertificate> certificates) {
    return table(
        Stream.concat(
                Stream.of(List.of("FINGERPRINT", "ROLE", "EXPIRES", "NAME")),
                certificates.map(each ->
                    List.of(
                        each.fingerprint().substring(0, FINGERPRINT),
                        each.role().text(),
                        each.expires().toString(),
                        each.name())))
            .toList());
  }

  private static Response table(List<List<String>> rows) {
    int[] widths = new int[rows.getFirst().size()];
    for (List<String> row : rows) {
      Arrays.setAll(widths, column -> Math.max(widths[column], row.get(column).length()));
    }
    List<String> lines = new ArrayList<>();
    for (List<String> row : rows) {
      StringBuilder line = new StringBuilder();
      for (int column = 0; column < widths.length; column++) {
        String cell = row.get(column);
        line.append(cell).append(" ".repeat(widths[column] - cell.length() + 3));
      }
      lines.add(line.toString().stripTrailing());
    }
    return text(String.join("\n", lines));
  }
}
