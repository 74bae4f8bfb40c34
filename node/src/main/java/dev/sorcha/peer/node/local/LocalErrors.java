package dev.sorcha.peer.node.local;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.client.Gap;
import dev.sorcha.peer.client.PeerException;
import dev.sorcha.peer.node.NodeServices;
import dev.sorcha.peer.node.PeerNode;
import java.util.concurrent.Callable;

/** Gives calls to the services of a node the errors that the HTTP API would give them. */
final class LocalErrors {

  private final PeerNode node;

  LocalErrors(PeerNode node) {
    this.node = node;
  }

  /** Makes a call, and throws a {@link PeerException} if it fails or the node has stopped. */
  <T> T call(Callable<T> call) {
    if (NodeServices.isClosing(node)) {
      throw shuttingDown();
    }
    try {
      return call.call();
    } catch (ApiException error) {
      throw of(error);
    } catch (Exception failure) {
      // A closing store also fails reads.
      PeerException error =
          NodeServices.isClosing(node)
              ? shuttingDown()
              : of(new ApiException(ErrorCode.INTERNAL, failure.toString()));
      error.initCause(failure);
      throw error;
    }
  }

  static PeerException of(ApiException error) {
    return PeerException.of(
        error.code().name(),
        error.code().httpStatus(),
        error.detail(),
        error.gap().map(LocalErrors::gap));
  }

  static Gap gap(dev.sorcha.peer.base.facts.Gap gap) {
    return new Gap(gap.after(), gap.through(), gap.cause().word());
  }

  private static PeerException shuttingDown() {
    return of(new ApiException(ErrorCode.SHUTTING_DOWN, "the node has stopped"));
  }
}
