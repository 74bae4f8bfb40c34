package dev.sorcha.peer.api.service;

import dev.sorcha.peer.core.model.PeerId;
import dev.sorcha.peer.core.model.TxId;

/** Parses the IDs that callers send as text. */
public final class Ids {

  private Ids() {}

  /** Parses a hash in any of its three forms, or throws an {@link ApiException} with BAD_HASH. */
  public static TxId transaction(String hash) {
    try {
      return TxId.parse(hash);
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_HASH, String.valueOf(invalid.getMessage()));
    }
  }

  /** Parses the ID of a peer, or throws an {@link ApiException} with BAD_PEER_ID. */
  public static PeerId peer(String text) {
    try {
      return new PeerId(text);
    } catch (IllegalArgumentException invalid) {
      throw new ApiException(ErrorCode.BAD_PEER_ID, String.valueOf(invalid.getMessage()));
    }
  }
}
