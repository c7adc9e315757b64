/**
 * Tests that the current version stays compatible with the data, messages and API of all released
 * versions.
 */
package io.swarm4j.compatibility;
