package io.swarm4j.sim;

/** Checks that each wait for data says why, and that the remedies which it names work. */
class VolumeRemediesTest extends VolumeFixture {
}
