package dev.sorcha.peer.node;

import dev.sorcha.peer.support.ApiClient;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStream;
import java.io.InputStreamReader;
import java.io.Reader;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** An application that reads one node's deliveries over HTTP, one stream at a time. */
final class HttpSubscriber implements AutoCloseable {

  private final ApiClient api;
  private BufferedReader stream = new BufferedReader(Reader.nullReader());

  /**
   * @param api address of the API from node.json
   */
  HttpSubscriber(String api, String token) {
    this.api = ApiClient.at(api + "/api/v1").withToken(token).keepAlive();
  }

  /** Type and sequence of an event; 0 if it has none. */
  record Event(String type, long sequence) {}

  /** Opens a stream after closing the previous one. Returns the status. */
  int begin(String query) throws IOException, InterruptedException {
    close();
    HttpResponse<InputStream> response =
        api.get("/transactions/stream?" + query, BodyHandlers.ofInputStream());
    stream = new BufferedReader(new InputStreamReader(response.body(), StandardCharsets.UTF_8));
    return response.statusCode();
  }

  /** Waits for the next event. */
  Event next() throws IOException {
    long sequence = 0;
    String type = "";
    for (String line = stream.readLine(); line != null; line = stream.readLine()) {
      if (line.startsWith("id: ")) {
        sequence = Long.parseLong(line.substring("id: ".length()));
      } else if (line.startsWith("event: ")) {
        type = line.substring("event: ".length());
      } else if (line.isEmpty() && !type.isEmpty()) {
        return new Event(type, sequence);
      }
    }
    return new Event("EOF", 0);
  }

  /** Acknowledges a sequence. Returns status and body. */
  String acknowledge(String name, long sequence) throws IOException, InterruptedException {
    return answer(api.post("/subscribers/" + name + "/ack", "{\"sequence\":" + sequence + "}"));
  }

  /** Acknowledges single sequences of a shared subscriber. Returns status and body. */
  String acknowledgeEach(String name, List<Long> sequences)
      throws IOException, InterruptedException {
    return answer(api.post("/subscribers/" + name + "/ack", "{\"sequences\":" + sequences + "}"));
  }

  /** Resumes a subscriber. Returns status and body. */
  String resume(String name) throws IOException, InterruptedException {
    return answer(api.post("/subscribers/" + name + "/resume", ""));
  }

  /** Returns the bytes of a transaction; empty if they are unavailable. */
  byte[] bytes(String hash) throws IOException, InterruptedException {
    HttpResponse<byte[]> response = api.get("/transactions/" + hash, BodyHandlers.ofByteArray());
    return response.statusCode() == 200 ? response.body() : new byte[0];
  }

  /** Returns the status of a transaction. */
  String status(String hash) throws IOException, InterruptedException {
    return answer(api.get("/transactions/" + hash + "/status"));
  }

  String list() throws IOException, InterruptedException {
    return answer(api.get("/subscribers"));
  }

  String remove(String name) throws IOException, InterruptedException {
    return answer(api.send(api.request("/subscribers/" + name).DELETE()));
  }

  private static String answer(HttpResponse<String> response) {
    return response.statusCode() + " " + response.body();
  }

  /** Disconnects without an acknowledgement. */
  @Override
  public void close() throws IOException {
    stream.close();
  }
}
