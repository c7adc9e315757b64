package io.swarm4j.engine.internal.json;

import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import io.swarm4j.engine.internal.ServiceCounts;
import io.swarm4j.model.Service;
import io.swarm4j.model.ServiceId;
import io.swarm4j.store.View;
import java.lang.ref.SoftReference;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Serializes lists of services, and caches each service's JSON between requests because most
 * services rarely change. The task counts are computed for every request. This class is
 * thread-safe.
 */
public final class ServiceTexts {
  private static final byte[] STATUS =
      ",\"ServiceStatus\":".getBytes(java.nio.charset.StandardCharsets.UTF_8);

  /**
   * The version of the swarm's state from which the cached JSON was generated. The reference is
   * soft, because an old state retains secrets and configs that may have been removed since.
   */
  private SoftReference<View> writtenFor = new SoftReference<>(View.EMPTY);

  private Map<ServiceId, Text> texts = new HashMap<>();

  /**
   * A cache entry with a service and its JSON. The closing brace is omitted, so that the task
   * counts can be appended.
   */
  private record Text(Service service, byte[] json) {}

  /**
   * Serializes the given services as a JSON array.
   *
   * @param counts whether to add the task counts of each service as {@code ServiceStatus}
   */
  public synchronized byte[] list(List<Service> services, boolean counts, View view) {
    evictStaleEntries(view);
    ByteArrayBuilder out = new ByteArrayBuilder(1 << 12);
    out.append('[');
    Iterator<Service> rest = services.iterator();
    while (rest.hasNext()) {
      Service service = rest.next();
      out.write(text(service, view));
      if (counts) {
        out.write(STATUS);
        out.write(strip(Json.bytes(ServiceCounts.of(service, view)), 1));
      }
      out.append('}');
      if (rest.hasNext()) {
        out.append(',');
      }
    }
    out.append(']');
    out.append('\n');
    return out.toByteArray();
  }

  @SuppressWarnings("ReferenceEquality") // An unchanged service is the same object.
  private byte[] text(Service service, View view) {
    Text known = texts.get(service.id());
    if (known == null || known.service() != service) {
      known = new Text(service, strip(Json.bytes(ServiceJson.write(service, false, view)), 2));
      texts.put(service.id(), known);
    }
    return known.json();
  }

  /**
   * Evicts the entries of removed services. If any network, secret or config has changed, the whole
   * cache is cleared, because the cached JSON contains their ids.
   */
  private void evictStaleEntries(View view) {
    View former = writtenFor.get();
    if (former == null || !view.sharesReferencesWith(former)) {
      texts = new HashMap<>();
    } else {
      texts.keySet().removeIf(id -> view.service(id) == null);
    }
    writtenFor = new SoftReference<>(view.referencesOnly());
  }

  private static byte[] strip(byte[] json, int end) {
    return java.util.Arrays.copyOf(json, json.length - end);
  }
}
