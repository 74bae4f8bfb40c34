package dev.sorcha.peer.test;

import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;

/** Calls the HTTP API of a node, which needs {@link TestNetwork#withApi}. */
final class LocalApi {

  private LocalApi() {}

  static String token(TestNode node) throws IOException {
    return ApiClient.token(node.dataFolder());
  }

  /** Returns the status and the text of the answer. */
  static String call(TestNode node, String method, String path, String body)
      throws IOException, InterruptedException {
    ApiClient api = ApiClient.ofNode(node.api().orElseThrow(), node.dataFolder()).keepAlive();
    var answer = api.call(method, path, body);
    return answer.statusCode() + " " + answer.body();
  }
}
