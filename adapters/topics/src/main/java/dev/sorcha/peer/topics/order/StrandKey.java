package dev.sorcha.peer.topics.order;

import dev.sorcha.peer.core.model.PeerId;

/** Names the messages of one origin in one topic. */
public record StrandKey(PeerId origin, String topic, boolean isTrusted) {}
