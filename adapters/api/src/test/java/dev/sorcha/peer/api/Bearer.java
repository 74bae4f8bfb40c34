package dev.sorcha.peer.api;

import io.grpc.ClientInterceptor;
import io.grpc.Metadata;
import io.grpc.stub.MetadataUtils;

/** Presents a token in calls of the gRPC API. */
public final class Bearer {

  private Bearer() {}

  public static ClientInterceptor of(String token) {
    return MetadataUtils.newAttachHeadersInterceptor(headers(token));
  }

  public static Metadata headers(String token) {
    Metadata headers = new Metadata();
    headers.put(
        Metadata.Key.of("authorization", Metadata.ASCII_STRING_MARSHALLER), "Bearer " + token);
    return headers;
  }
}
