package dev.sorcha.peer.base.facts;

/**
 * A configuration key with its effective value.
 *
 * @param key {@code PeerDiscovery.MinHealthyPeers}
 * @param value value as in a file; empty for none
 * @param origin origin of the value: {@code default}, {@code peer.yaml:12} or {@code --port}
 * @param fallback default value; empty for none
 */
public record Setting(String key, String value, String origin, String fallback) {}
