package dev.sorcha.peer.topics.retry;

import dev.sorcha.peer.core.model.TxId;

/** The request that has used a key, and the place of its messages. */
public record KeyUse(RequestKey key, TxId envelope, long epoch, long firstNumber, int count) {}
