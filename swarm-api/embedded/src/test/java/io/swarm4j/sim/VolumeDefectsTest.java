package io.swarm4j.sim;

class VolumeDefectsTest {}
