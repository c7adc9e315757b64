package io.swarm4j.model;

import java.time.Instant;

/**
 * A key from which nodes derive the keys that encrypt overlay network traffic.
 *
 * @param number the sequence number, which is higher than the numbers of all earlier keys
 * @param secret the key material
 * @param madeAt the time at which the key was generated
 */
public record OverlayKey(int number, Payload secret, Instant madeAt) {}
