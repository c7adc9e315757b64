package io.swarm4j.spring;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.springframework.web.bind.annotation.ControllerAdvice;
import org.springframework.web.bind.annotation.ModelAttribute;
import org.springframework.web.context.request.RequestAttributes;
import org.springframework.web.context.request.WebRequest;
import org.springframework.web.server.ServerWebExchange;

/**
 * The variables in the path of a request to {@link WorkersEndpoint}.
 *
 * <p>Actuator merges the body and the query over the path's variables, so an operation cannot tell
 * where an argument came from. A controller advice therefore adds this record to the path's
 * variables before Actuator reads them. A body or a query can only supply strings, so it cannot
 * forge the record, and {@link RequestFields} compares the other arguments with it.
 *
 * @param action the action, or null if the path has none
 * @param query the first value of each query parameter. Newer versions of Actuator drop a parameter
 *     that has the name of a variable
 */
record RequestPath(String worker, @Nullable String action, Map<String, String> query) {
  /** The name of the argument that holds this record. */
  static final String ARGUMENT = "swarm4j.path";

  /** The name of the path's variable for the worker, which no other endpoint uses. */
  static final String WORKER = "swarmWorker";

  private static final String ACTUATOR = "org.springframework.boot";

  /** Returns the variables with this record added, or null if they belong to another endpoint. */
  private static @Nullable Map<Object, Object> marked(
      @Nullable Object variables, Supplier<Map<String, String>> query) {
    if (!(variables instanceof Map<?, ?> all && all.get(WORKER) instanceof String worker)) {
      return null;
    }
    Map<Object, Object> marked = new LinkedHashMap<>(all);
    marked.put(ARGUMENT, new RequestPath(worker, (String) all.get("action"), query.get()));
    return marked;
  }

  /** Records the path in Spring MVC. */
  @ControllerAdvice(ACTUATOR)
  static class InServlet {
    private static final String VARIABLES =
        "org.springframework.web.servlet.HandlerMapping.uriTemplateVariables";

    @ModelAttribute
    public void recordPath(WebRequest request) {
      Object marked =
          marked(
              request.getAttribute(VARIABLES, RequestAttributes.SCOPE_REQUEST),
              () -> queryOf(request));
      if (marked != null) {
        request.setAttribute(VARIABLES, marked, RequestAttributes.SCOPE_REQUEST);
      }
    }

    private static Map<String, String> queryOf(WebRequest request) {
      Map<String, String> query = new LinkedHashMap<>();
      request.getParameterMap().forEach((name, values) -> query.put(name, values[0]));
      return query;
    }
  }

  /** Records the path in Spring WebFlux. */
  @ControllerAdvice(ACTUATOR)
  static class InWebFlux {
    private static final String VARIABLES =
        "org.springframework.web.reactive.HandlerMapping.uriTemplateVariables";

    @ModelAttribute
    public void recordPath(ServerWebExchange exchange) {
      Object marked =
          marked(
              exchange.getAttributes().get(VARIABLES),
              () -> exchange.getRequest().getQueryParams().toSingleValueMap());
      if (marked != null) {
        exchange.getAttributes().put(VARIABLES, marked);
      }
    }
  }
}
