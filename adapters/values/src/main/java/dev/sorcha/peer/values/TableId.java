package dev.sorcha.peer.values;

import dev.sorcha.peer.core.model.PeerId;

/**
 * Names a table of values.
 *
 * @param origin the ID of the member that writes it, which stays the same after a change of key
 */
public record TableId(String topic, PeerId origin) {}
