package dev.sorcha.peer.api.http.network;

import dev.sorcha.peer.api.httpserver.JsonBody;
import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.ErrorCode;
import dev.sorcha.peer.api.service.admin.NetworkAdmin.NotPossibleException;
import dev.sorcha.peer.core.model.LeafRights;
import dev.sorcha.peer.core.model.PeerAddress;
import dev.sorcha.peer.core.model.RightsEdit;
import io.javalin.http.Context;
import java.io.IOException;
import java.util.List;
import java.util.Optional;

/** Reads what the requests about a private network have in common, and reports their refusals. */
final class NetworkRequests {

  /** The size limit of a request without a key. */
  static final int MAX_BYTES = 4_096;

  /** The size limit of a request with the rights of a leaf. */
  static final int MAX_BYTES_WITH_RIGHTS = 16_384;

  private static final int MAX_OPERATOR_LENGTH = 64;
  private static final int MAX_ADDRESSES = 8;

  private NetworkRequests() {}

  /** A call that the node or the authority may refuse. */
  interface Call<T> {
    T run() throws NotPossibleException;
  }

  /** Returns the result of the call, or throws its refusal as an error of the API. */
  static <T> T orRefuse(Call<T> call) {
    try {
      return call.run();
    } catch (NotPossibleException refused) {
      throw new ApiException(ErrorCode.NETWORK_REFUSED, String.valueOf(refused.getMessage()));
    }
  }

  /** Returns the operator from a request whose optional body has no other member. */
  static String by(Context ctx) throws IOException {
    return by(
        JsonBody.readIfAny(ctx, MAX_BYTES, "{\"by\":\"ada\"}", "by")
            .flatMap(body -> body.text("by")));
  }

  /** Returns the operator's name, as given by the caller. */
  static String by(Optional<String> given) {
    String by = given.orElse("API").strip();
    if (by.length() > MAX_OPERATOR_LENGTH || by.chars().anyMatch(Character::isISOControl)) {
      throw bad(
          "by (expected: at most "
              + MAX_OPERATOR_LENGTH
              + " characters, none of them a control character)");
    }
    return by;
  }

  static List<PeerAddress> addresses(JsonBody body) {
    List<String> texts = body.texts("addresses");
    if (texts.size() > MAX_ADDRESSES) {
      throw bad("addresses: " + texts.size() + " (expected: <= " + MAX_ADDRESSES + ")");
    }
    try {
      return texts.stream().map(PeerAddress::parse).toList();
    } catch (IllegalArgumentException wrong) {
      throw bad("addresses: " + wrong.getMessage());
    }
  }

  static boolean hasRights(JsonBody body) {
    return body.has("receive") || body.has("publish");
  }

  static RightsEdit rightsEdit(JsonBody body) {
    LeafRights given = rights(body);
    RightsEdit edit =
        new RightsEdit(
            Optional.of(given.receive()).filter(_ -> body.has("receive")),
            Optional.of(given.publish()).filter(_ -> body.has("publish")),
            rights(body, "removeReceive", "removePublish"),
            rights(body, "addReceive", "addPublish"));
    if (edit.equals(RightsEdit.of(LeafRights.NONE, LeafRights.NONE))) {
      throw bad(
          "there is nothing to change (expected: receive, publish, or patterns to add or remove)");
    }
    return edit;
  }

  static LeafRights rights(JsonBody body) {
    return rights(body, "receive", "publish");
  }

  private static LeafRights rights(JsonBody body, String receive, String publish) {
    try {
      return new LeafRights(body.texts(receive), body.texts(publish));
    } catch (IllegalArgumentException wrong) {
      throw bad(String.valueOf(wrong.getMessage()));
    }
  }

  static ApiException bad(String detail) {
    return new ApiException(ErrorCode.BAD_PARAMETER, detail);
  }
}
