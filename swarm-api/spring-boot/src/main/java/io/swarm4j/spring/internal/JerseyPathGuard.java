package io.swarm4j.spring.internal;

import jakarta.ws.rs.container.ContainerRequestContext;
import jakarta.ws.rs.container.ContainerRequestFilter;
import jakarta.ws.rs.container.DynamicFeature;
import jakarta.ws.rs.container.ResourceInfo;
import jakarta.ws.rs.core.FeatureContext;
import jakarta.ws.rs.core.MediaType;
import jakarta.ws.rs.core.MultivaluedMap;
import jakarta.ws.rs.core.Response;
import java.util.List;

/**
 * Refuses a request to the endpoint for workers whose query names another worker or action than its
 * path. On Jersey, Actuator lets the query win, which would bypass security rules for paths.
 *
 * <p>Jersey loads this class as a service, so it also guards a management server on its own port.
 */
public final class JerseyPathGuard implements DynamicFeature {
  private static final String WORKER = "swarmWorker";

  @Override
  public void configure(ResourceInfo resource, FeatureContext context) {
    context.register(new Filter());
  }

  private static final class Filter implements ContainerRequestFilter {
    @Override
    public void filter(ContainerRequestContext request) {
      MultivaluedMap<String, String> path = request.getUriInfo().getPathParameters();
      if (!path.containsKey(WORKER)) {
        return;
      }
      for (String field : List.of(WORKER, "action")) {
        List<String> inQuery = request.getUriInfo().getQueryParameters().get(field);
        if (inQuery != null && path.containsKey(field) && !inQuery.equals(path.get(field))) {
          String json =
              "{\"error\":\"the field "
                  + field
                  + " differs from the path; remove the field, because only the path selects the worker and the action\"}";
          request.abortWith(
              Response.status(Response.Status.BAD_REQUEST)
                  .type(MediaType.APPLICATION_JSON)
                  .entity(json)
                  .build());
          return;
        }
      }
    }
  }
}
