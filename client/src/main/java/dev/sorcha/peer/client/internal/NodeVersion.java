package dev.sorcha.peer.client.internal;

/** How the library and the commands recognise a node whose deliveries they cannot rely on. */
public final class NodeVersion {

  /** Nodes before 0.6.0 do not send this header. */
  public static final String HEADER = "Sorcha-Version";

  public static final String CODE = "NODE_TOO_OLD";

  /** Upgrade Required, which no retry cures. */
  public static final int STATUS = 426;

  public static final String TOO_OLD =
      "the node is older than 0.6.0, and would deliver expired messages and those of retired keys;"
          + " upgrade it (or let its proxy pass the header Sorcha-Version)";

  private NodeVersion() {}
}
