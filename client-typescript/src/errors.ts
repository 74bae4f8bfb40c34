import { inspect } from "node:util";
import { type Gap, gapOf } from "./gap.js";

/** The node accepts no longer reason for a rejection. */
const MAX_REASON_LENGTH = 200;

/** A refusal, as problem JSON. */
interface Problem {
  code?: unknown;
  detail?: unknown;
  status?: unknown;
  gap?: unknown;
}

/** A refusal of the node, or its silence. */
export class PeerError extends Error {
  override readonly name = "PeerError";

  /** The missing transactions behind `CURSOR_TOO_OLD` or `SUBSCRIBER_SUSPENDED`. */
  gap?: Gap;

  /**
   * Whether a message has failed only because an earlier one of its topic did. The node does not have it, so publish it
   * again. `code` and `isTemporary` describe the earlier failure, which is the `cause`.
   */
  notSent = false;

  /**
   * @param code error code of the API, `HTTP_502` and the like for the answer of a proxy, `UNREACHABLE` or `NODE_TOO_OLD`
   * @param status HTTP status; 0 without an answer
   * @param retryAfterMillis pause that the node asks for
   */
  constructor(
    readonly code: string,
    readonly status: number,
    message: string,
    readonly retryAfterMillis?: number,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }

  /** Whether the same request may succeed later. */
  get isTemporary(): boolean {
    return this.status === 0 || this.status === 408 || this.status === 429 || this.status >= 500;
  }

  /** Reads an answer, which a proxy may have written. */
  static parse(status: number, text: string, retryAfterMillis?: number): PeerError {
    let problem: unknown;
    try {
      problem = JSON.parse(text);
    } catch {
      problem = undefined;
    }
    return PeerError.of(problem, status, retryAfterMillis);
  }

  /** @param status of a problem that has none */
  static of(problem: unknown, status: number, retryAfterMillis?: number): PeerError {
    const said: Problem = typeof problem === "object" && problem !== null ? problem : {};
    const known = typeof said.status === "number" ? said.status : status;
    const code = typeof said.code === "string" ? said.code : `HTTP_${known}`;
    const detail = typeof said.detail === "string" ? said.detail : `the answer has status ${known}`;
    if (code === "INVALID") {
      return new InvalidTransaction(detail);
    }
    const refusal = new PeerError(code, known, `${code}: ${detail}`, retryAfterMillis);
    const gap = gapOf(said.gap);
    if (gap) {
      refusal.gap = gap;
    }
    return refusal;
  }

  static silence(what: string, cause: unknown): PeerError {
    const reason = cause instanceof Error ? cause.message : String(cause);
    return new PeerError("UNREACHABLE", 0, `${what}: ${reason}`, undefined, { cause });
  }
}

/** The node's validator has rejected a submitted transaction. */
export class InvalidTransaction extends PeerError {
  /** @param reason the validator's reason */
  constructor(readonly reason: string) {
    super("INVALID", 422, `INVALID: ${reason}`);
  }
}

export function reasonOf(error: unknown): string {
  return messageOf(error)
    .slice(0, MAX_REASON_LENGTH)
    .replace(/[\uD800-\uDBFF]$/, "");
}

export function messageOf(error: unknown): string {
  if (error instanceof Error) {
    return String(error.message || error.name);
  }
  return typeof error === "string" ? error : inspect(error);
}

/** Returns the error for the messages that were held back because of this failure. */
export function forLaterMessages(cause: unknown): unknown {
  if (!(cause instanceof PeerError)) {
    return cause;
  }
  const { code, status, message, retryAfterMillis } = cause;
  const reason = `${code}: not sent, because an earlier message of its topic failed: ${message.replace(`${code}: `, "")}`;
  return Object.assign(new PeerError(code, status, reason, retryAfterMillis, { cause }), { notSent: true });
}

/** Returns the result of a request, or null if the node refuses it with this code. */
export async function orNull<T>(code: string, request: Promise<T>): Promise<T | null> {
  try {
    return await request;
  } catch (failure) {
    if (failure instanceof PeerError && failure.code === code) {
      return null;
    }
    throw failure;
  }
}
