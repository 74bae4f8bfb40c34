package dev.sorcha.peer.ledger;

/** Says why a message is invalid. Unlike any other failure, it does not stop a reader. */
final class Refusal extends Exception {

  Refusal(String reason) {
    super(reason);
  }
}
