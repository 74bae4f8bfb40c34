package dev.sorcha.peer.api.http;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.Admin;
import dev.sorcha.peer.base.exchange.FileHead;

/** Keeps the transactions of different networks apart, also in files. */
final class FileNetworks {

  private FileNetworks() {}

  /**
   * Refuses a file from another network.
   *
   * @throws ApiException with OTHER_NETWORK
   */
  static void requireOurs(Admin admin, FileHead head) {
    String network = admin.network().view().name();
    if (!head.network().equals(network)) {
      throw new ApiException(
          ErrorCode.OTHER_NETWORK,
          "the file comes from %s, and this node belongs to %s"
              .formatted(named(head.network()), named(network)));
    }
  }

  private static String named(String network) {
    return network.isEmpty() ? "the unnamed network" : "the network '" + network + "'";
  }
}
