package io.swarm4j;

import io.swarm4j.model.ScopeQuota.Resource;

/**
 * How much of one limit of a quota is used. {@link Swarm#quotas()} returns these values.
 *
 * <pre>{@code
 * for (QuotaUse use : swarm.quotas()) {
 *   System.out.println(use.resource() + ": " + use.used() + " of " + use.limit());
 * }
 * }</pre>
 *
 * <p>See {@code docs/tenants.md} in the manual.
 *
 * @param scope the name of the scope that has the quota, or an empty string for a quota by label
 * @param label the {@code key=value} that a quota by label selects, or an empty string for the
 *     quota of a scope
 * @param resource the resource that is limited
 * @param used the amount that counts against the limit, in the unit of the resource. It exceeds the
 *     limit if the limit was lowered afterwards
 * @param limit the maximum amount, in the unit of the resource
 * @since 0.6.0
 */
public record QuotaUse(String scope, String label, Resource resource, long used, long limit) {}
