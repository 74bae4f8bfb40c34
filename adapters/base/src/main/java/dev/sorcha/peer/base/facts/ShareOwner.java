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

  /**
   * The same application as a validator. Its submissions wait for its verdicts, so they must not
   * take the room that those need.
   */
  public ShareOwner asValidator() {
    return new ShareOwner(name + " (validator)", isOperator);
  }
}
