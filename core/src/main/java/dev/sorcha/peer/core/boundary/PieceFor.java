package dev.sorcha.peer.core.boundary;

import dev.sorcha.peer.core.model.PeerId;

/** The receiver of a chunk or manifest that is being read from disk. */
public sealed interface PieceFor {

  /** A peer that requested it on its link. */
  record Peer(PeerId id) implements PieceFor {}

  /** A unary caller. */
  record Call(PeerId from, ReplyTo<Response> replyTo, Request.OfChunks request)
      implements PieceFor {}
}
