package dev.sorcha.peer.api.grpc;

import dev.sorcha.peer.api.service.ApiException;
import dev.sorcha.peer.api.service.publishing.CopyWait;
import dev.sorcha.peer.api.service.publishing.Upload;
import dev.sorcha.peer.wire.node.v1.SubmitRequest;
import dev.sorcha.peer.wire.node.v1.SubmitResponse;
import io.grpc.stub.StreamObserver;

/**
 * Receives a transaction that is submitted in parts. gRPC calls it on one thread at a time, which
 * may block.
 */
final class SubmittedParts implements StreamObserver<SubmitRequest> {

  private final Upload upload;
  private final StreamObserver<SubmitResponse> caller;
  private CopyWait wait = CopyWait.NONE;
  private boolean over;

  SubmittedParts(Upload upload, StreamObserver<SubmitResponse> caller) {
    this.upload = upload;
    this.caller = caller;
  }

  @Override
  public void onNext(SubmitRequest part) {
    if (over) {
      return;
    }
    try {
      CopyWait asked = NodeMessages.copyWait(part);
      wait = asked.isWanted() ? asked : wait;
      byte[] data = MessageBytes.of(part.getData());
      upload.add(data, data.length);
    } catch (ApiException refused) {
      end();
      caller.onError(GrpcErrors.status(refused).asException());
    } catch (IllegalStateException bug) {
      end();
      caller.onError(GrpcErrors.internal(bug).asException());
    }
  }

  @Override
  public void onError(Throwable gone) {
    end();
  }

  @Override
  public void onCompleted() {
    if (over) {
      return;
    }
    try {
      SubmitResponse answer = NodeMessages.submitted(upload.finish(wait));
      end();
      caller.onNext(answer);
      caller.onCompleted();
    } catch (ApiException refused) {
      end();
      caller.onError(GrpcErrors.status(refused).asException());
    } catch (IllegalStateException bug) {
      end();
      caller.onError(GrpcErrors.internal(bug).asException());
    }
  }

  private void end() {
    if (!over) {
      over = true;
      upload.close();
    }
  }
}
