package io.swarm4j.sim;

/** Checks that a server never runs twice on its data, and that other sharing needs no label. */
class SecondServerTest extends VolumeFixture {
}
