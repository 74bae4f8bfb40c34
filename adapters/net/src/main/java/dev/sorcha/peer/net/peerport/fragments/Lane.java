package dev.sorcha.peer.net.peerport.fragments;

/** A class of traffic on a link. Each keeps its order, and their fragments are interleaved. */
public enum Lane {
  PRIORITY,
  ORDINARY,
  /** Long bodies, chunks and the bodies of the history. */
  BULK
}
