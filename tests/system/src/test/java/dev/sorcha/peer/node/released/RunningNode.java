package dev.sorcha.peer.node.released;

import dev.sorcha.peer.support.ApiClient;
import java.io.IOException;
import java.nio.file.Path;
import tools.jackson.databind.json.JsonMapper;

/** A node of any version, in this process or another, which is found through its data folder. */
public interface RunningNode {

  Path dataDir();

  /** Stops the node in order. */
  void stop() throws InterruptedException;

  /** Returns a member of {@code node.json}: id, peer, api, apiGrpc or telemetry. */
  default String fact(String name) {
    return JsonMapper.shared().readTree(dataDir().resolve("node.json")).required(name).asString();
  }

  /** Returns the value of the header that authorises calls of the API. */
  default String bearer() throws IOException {
    return "Bearer " + ApiClient.token(dataDir());
  }
}
