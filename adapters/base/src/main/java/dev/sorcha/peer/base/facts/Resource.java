package dev.sorcha.peer.base.facts;

import java.util.function.LongSupplier;

/**
 * A bounded resource of an adapter.
 *
 * @param name value of the metrics' label
 */
public record Resource(String name, LongSupplier used, long limit) {}
