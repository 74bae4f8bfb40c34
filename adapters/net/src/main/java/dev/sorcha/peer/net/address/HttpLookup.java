package dev.sorcha.peer.net.address;

import dev.sorcha.peer.core.boundary.AddressFindings;
import dev.sorcha.peer.core.boundary.AddressSource;
import dev.sorcha.peer.core.boundary.FoundAddress;
import dev.sorcha.peer.core.model.Hosts;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Asks HTTP services for the address from which they see this node. An answer must consist of only
 * an IP address, in at most {@value #MAX_BYTES} bytes.
 */
final class HttpLookup {

  static final int MAX_BYTES = 1_024;

  private final List<URI> services;

  HttpLookup(List<URI> services) {
    this.services = List.copyOf(services);
  }

  /** The result of one service. */
  private record Result(Optional<FoundAddress> found, Optional<String> failure) {

    static Result failed(URI service, String why) {
      return new Result(Optional.empty(), Optional.of(service + ": " + why));
    }
  }

  AddressFindings ask() throws InterruptedException {
    List<FoundAddress> found = new ArrayList<>();
    List<String> failures = new ArrayList<>();
    try (BoundedHttp http = new BoundedHttp(HttpClient.newBuilder(), MAX_BYTES)) {
      List<Result> results =
          AtOnce.all(
              services.stream().map(service -> AtOnce.task(() -> one(http, service))).toList());
      for (Result answer : results) {
        answer.found().ifPresent(found::add);
        answer.failure().ifPresent(failures::add);
      }
    }
    return new AddressFindings(AddressSource.HTTP, found, failures);
  }

  private static Result one(BoundedHttp http, URI service) throws InterruptedException {
    try {
      BoundedHttp.Answer answer = http.send(HttpRequest.newBuilder(service).GET());
      if (answer.status() != 200) {
        return Result.failed(service, "status " + answer.status());
      }
      String text = StandardCharsets.US_ASCII.decode(answer.body()).toString().strip();
      return Hosts.isIpLiteral(text)
          ? new Result(
              Optional.of(new FoundAddress(AddressSource.HTTP, text, 0, service.toString())),
              Optional.empty())
          : Result.failed(service, "the answer is not an IP address");
    } catch (IOException failed) {
      return Result.failed(service, String.valueOf(failed.getMessage()));
    }
  }
}
