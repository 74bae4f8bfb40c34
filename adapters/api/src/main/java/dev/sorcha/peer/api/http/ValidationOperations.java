package dev.sorcha.peer.api.http;

import static dev.sorcha.peer.api.http.Operation.Query.number;
import static dev.sorcha.peer.api.http.Operation.Query.text;

import dev.sorcha.peer.api.auth.Right;
import dev.sorcha.peer.api.model.ValidationJson;
import dev.sorcha.peer.api.schema.Content;
import dev.sorcha.peer.api.service.validation.Validation;
import java.util.List;

/** The part of {@link Operations} about validation. */
final class ValidationOperations {

  private static final Content WAITING =
      new Content.Bytes(
          "For each transaction: its source (1 byte: 0 submitted, 1 received), hash (32), length"
              + " (4, big-endian) and bytes. Above 1 MiB, the bytes are left out.");

  static final List<Operation> ALL =
      List.of(
          Operation.of(
                  "validate",
                  "POST /api/v1/validation",
                  Right.VALIDATE,
                  "Give verdicts, and take the transactions that wait for one",
                  on -> on.validation::exchange)
              .with(number("limit", 0, Validation.MAX_BATCH, "Most transactions"))
              .mayTake(ValidationJson.Verdicts.class)
              .answers(WAITING),
          Operation.of(
                  "getUnjudged",
                  "GET /api/v1/validation/{hash}",
                  Right.VALIDATE,
                  "Read a transaction that waits for its verdict",
                  on -> on.validation::body)
              .answers(new Content.Bytes("The bytes of the transaction")),
          Operation.of(
                  "listInvalid",
                  "GET /api/v1/invalid",
                  Right.READ,
                  "List what the validator has rejected",
                  on -> on.validation::list)
              .with(
                  text("prefix", "Only those whose hash begins with these hex digits"),
                  number("limit", 1, Validation.MAX_INVALID, "Most transactions"))
              .answers(ValidationJson.Page.class),
          Operation.of(
                  "retryInvalid",
                  "POST /api/v1/invalid/retry",
                  Right.OPERATE,
                  "Judge rejected transactions again",
                  on -> on.validation::retry)
              .answers(202, ValidationJson.Retry.class));

  private ValidationOperations() {}
}
