package dev.sorcha.peer.node.local;

import dev.sorcha.peer.api.service.validation.Validation.Verdict;
import dev.sorcha.peer.api.service.validation.Validators;
import dev.sorcha.peer.client.Candidate;
import dev.sorcha.peer.client.NodeCalls.Judgement;
import dev.sorcha.peer.client.NodeCalls.Unjudged;
import dev.sorcha.peer.core.model.TxId;
import java.util.List;

/** Translates between a validator in the node's process and the node's service. */
final class LocalValidation {

  private LocalValidation() {}

  /** Copies the bytes, so that a validator cannot change what the node stores. */
  static List<Unjudged> exchange(Validators validators, List<Judgement> verdicts, int limit) {
    return validators
        .exchange(verdicts.stream().map(LocalValidation::verdict).toList(), limit)
        .stream()
        .map(it ->
            new Unjudged(
                it.id().hex(),
                it.isSubmitted() ? Candidate.Source.SUBMITTED : Candidate.Source.RECEIVED,
                it.body().map(body -> body.bytes().clone())))
        .toList();
  }

  private static Verdict verdict(Judgement judgement) {
    TxId id = TxId.parse(judgement.hash());
    return switch (judgement.kind()) {
      case VALID -> Verdict.valid(id);
      case INVALID -> Verdict.invalid(id, judgement.reason());
      case FAILED -> Verdict.failed(id, judgement.reason());
    };
  }
}
