package dev.sorcha.peer.base.facts;

/**
 * An application that asks for room under a {@link SharedLimit}.
 *
 * @param name the name of its token
 * @param isOperator whether it may use the operators' reserve
 */
public record ShareOwner(String name, boolean isOperator) {
  /** The application that embeds the node. It has no token, and no token can have its name. */
  public static final ShareOwner EMBEDDED = new ShareOwner("(embedded)", false);
}
