package io.swarm4j.os.internal;

/** A heap of 1,000 MiB whose content and collections a test controls. */
public final class ScriptedHeap implements Heap {
  public double live;
  public boolean claimed;
  public long youngBytes;
  private double garbage;
  private double afterCollection;
  private int collections;

  public void dropAllBut(double rest) {
    garbage += live - rest;
    live = rest;
  }

  public void collectNaturally() {
    garbage = 0;
    afterCollection = live;
    collections++;
  }

  @Override
  public double used() {
    return live + garbage;
  }

  @Override
  public double collections() {
    return collections;
  }

  @Override
  public double usedAfterCollection() {
    return afterCollection;
  }

  @Override
  public long capacity() {
    return 1000 << 20;
  }

  @Override
  public long youngBytes() {
    return youngBytes;
  }

  @Override
  public long freeBytes() {
    return (long) ((1 - used()) * capacity());
  }

  @Override
  public void collect() {
    if (claimed) {
      collectNaturally();
    }
  }
}
