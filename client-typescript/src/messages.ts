import * as crypto from "node:crypto";
import type { Delivery } from "./deliveries.js";
import { type Gap, gapOf } from "./gap.js";
import { shortId } from "./log.js";

/** The node that signed a message. */
export interface Origin {
  /** Stays the same when a member changes its key. */
  readonly id: string;
  /** The member's certified name; empty outside private networks. */
  readonly name: string;
  /** `member`, `removed`, `read-only` or `unknown`, at the time of delivery. */
  readonly standing: string;
}

/** Consecutive numbers of one epoch, including both ends. */
export interface Missing {
  readonly epoch: string;
  readonly first: number;
  readonly last: number;
}

/** A delivered message. The node has verified that its origin signed it. Times are Unix milliseconds. */
export interface Message {
  /** The cursor after this message. It rises, may skip numbers, and belongs to one node. */
  readonly position: number;
  /** 64 hex digits, the same on every node and in every repetition. */
  readonly id: string;
  readonly topic: string;
  readonly origin: Origin;
  /**
   * `valid` if the signing key was admitted when the message reached the node, and `retired` if it had been replaced,
   * removed or revoked. It is `former` if the message was signed before that, and the node got it while catching up.
   * It is `unknown` if the node cannot tell, as in an open network.
   */
  readonly keyStatus?: "valid" | "former" | "retired" | "unknown";
  /** Names one run of the origin in this topic. */
  readonly epoch: string;
  /** Counts from 1 in each epoch. */
  readonly number: number;
  /** `late` if newer messages were delivered before it, and `reused` if its number was, as in a replay. */
  readonly order: "next" | "late" | "reused";
  /** By the origin's clock. */
  readonly publishedAt: number;
  /** By this node's clock. */
  readonly receivedAt: number;
  /** The name of the token that published it, as the origin states it. */
  readonly application: string;
  /** The hash of the transaction that carries it. */
  readonly envelope: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly bytes: Uint8Array;
  /** The payload as UTF-8. It is decoded at each access. */
  readonly text: string;
  /** Earlier messages of this origin and topic that the node has stopped waiting for. Usually empty. */
  readonly missing: readonly Missing[];
  /** A place since the previous message where messages of any topic may be missing. */
  readonly gap?: Gap;
  /** How often a shared subscriber has been sent it since the node started, counting from 1. */
  readonly deliveries?: number;
  /** An operator has asked for this rejected message, which may come after newer ones. It is then not `next`. */
  readonly retry?: true;
  /** The time of the rewind that has asked for it again. */
  readonly rewoundAt?: number;
  /** The key of the request that published it. It belongs to one origin, application and topic. */
  readonly idempotencyKey?: string;
  /** With a key, its place among the messages of that request, from 0. */
  readonly requestIndex?: number;
  /** It is this node's first message of an origin and topic that has older ones. That is no loss. */
  readonly beganEarlier?: true;
  /** Its deadline, if it has one. */
  readonly expiresAt?: number;
  /** It had expired when it was delivered. Only a reader that accepts expired messages gets those. */
  readonly expired?: true;
}

/** Which messages a reader gets. */
export interface Selection {
  /** Names, prefixes and conditions on signers, separated by commas. */
  readonly topics: string;
  readonly strangers: boolean;
}

/** A message on its way through a feed and a consumer. Its position is the sequence, and its ID the hash. */
export interface MessageDelivery extends Delivery {
  readonly message: Message;
  /** Why a reader with its own cursor gets only this notice, which has no payload. */
  readonly withheld?: string;
}

/** The node's verdict is not enough, because the message may have waited here since then. */
export function isExpired({ expired, expiresAt = Infinity }: Message): boolean {
  return expired === true || Date.now() >= expiresAt;
}

/** Says which earlier messages the node has stopped waiting for. */
export function describeMissing({ topic, id, missing }: Message): string {
  return `lacks messages of ${topic} before ${shortId(id)}: ${JSON.stringify(missing)}`;
}

/** Returns the message of a delivery from a stream of topics. */
export function messageIn(delivery: Delivery): Message {
  return (delivery as MessageDelivery).message;
}

interface MessageJson extends Omit<Message, "order" | "bytes" | "text" | "missing"> {
  readonly order: string;
  readonly overtaken?: true;
  readonly missing?: readonly Missing[];
}

/** All messages share this getter. One in an object literal would give each message a hidden class of its own. */
const TEXT: PropertyDescriptor = {
  enumerable: true,
  configurable: true,
  get(this: Message): string {
    return this.bytes.toString();
  },
};

const IDENTITY_BYTES = 32;
const LENGTH_BYTES = 4;

/** A block begins with the envelope's identity and a message's index in it. Their hash is the message's ID. */
const PLACE_BYTES = IDENTITY_BYTES + 4;

/** An envelope has no more. */
const MAX_BLOCK_MESSAGES = 1_024;

/** Reads the node's JSON of a message, and its raw payload. */
export function parseMessage(event: string, raw: Buffer | undefined): MessageDelivery {
  return deliveryOf(JSON.parse(event) as MessageJson, raw);
}

/** Reads an event `withheld`. The next message reports its gap. */
export function parseNotice(event: string): MessageDelivery {
  const { gap: _, withheld, ...json } = JSON.parse(event) as MessageJson & { withheld: string };
  return { ...deliveryOf(json, Buffer.alloc(0)), withheld };
}

/** Reads an event `block`, which has the JSON of its first message, and each payload after its length. */
export function parseBlock(event: string, block: Buffer = Buffer.alloc(0)): MessageDelivery[] {
  const first = JSON.parse(event) as MessageJson;
  const { gap: _gap, missing: _missing, beganEarlier: _beganEarlier, ...shared } = first;
  const place = Buffer.from(block.subarray(0, PLACE_BYTES));
  const firstIndex = place.readUInt32BE(IDENTITY_BYTES);
  return payloadsOf(block).map((payload, offset) => {
    if (offset === 0) {
      return deliveryOf(first, payload);
    }
    place.writeUInt32BE(firstIndex + offset, IDENTITY_BYTES);
    shared.id = sha256(place);
    shared.position = first.position + offset;
    shared.number = first.number + offset;
    shared.requestIndex = (first.requestIndex ?? 0) + offset;
    return deliveryOf(shared, payload);
  });
}

/** Node.js has the faster call from 20.12 on. */
function sha256(bytes: Buffer): string {
  return crypto.hash?.("sha256", bytes) ?? crypto.createHash("sha256").update(bytes).digest("hex");
}

/** Returns copies, so that a message which the application keeps does not keep its whole block. */
function payloadsOf(block: Buffer): Buffer[] {
  const payloads: Buffer[] = [];
  let end = PLACE_BYTES;
  do {
    const start = end + LENGTH_BYTES;
    end = start + block.readUInt32BE(end);
    if (end > block.length || payloads.length === MAX_BLOCK_MESSAGES) {
      throw new Error("a block is cut off or has too many messages");
    }
    payloads.push(Buffer.from(block.subarray(start, end)));
  } while (end < block.length);
  return payloads;
}

/** The message shares no object with others, because a handler may change it. */
function deliveryOf(json: MessageJson, bytes: Buffer | undefined): MessageDelivery {
  if (!Number.isSafeInteger(json.position) || !bytes) {
    throw new Error("an event has no position or no payload");
  }
  const gap = gapOf(json.gap);
  const members: Omit<Message, "text"> = {
    position: json.position,
    id: json.id,
    topic: json.topic,
    origin: { ...json.origin },
    keyStatus: json.keyStatus === "valid" || json.keyStatus === "former" || json.keyStatus === "retired" ? json.keyStatus : "unknown",
    epoch: json.epoch,
    number: json.number,
    // An order that a later version adds must not overwrite state either.
    order: (json.order === "next" && !json.overtaken) || json.order === "reused" ? json.order : "late",
    publishedAt: json.publishedAt,
    receivedAt: json.receivedAt,
    application: json.application,
    envelope: json.envelope,
    headers: { ...json.headers },
    bytes,
    missing: json.missing ?? [],
    ...(gap && { gap }),
    ...(json.deliveries !== undefined && { deliveries: json.deliveries }),
    ...(json.retry && { retry: true }),
    ...(json.beganEarlier && { beganEarlier: true }),
    ...(json.expiresAt !== undefined && { expiresAt: json.expiresAt }),
    ...(json.expired && { expired: true }),
    ...(json.rewoundAt !== undefined && { rewoundAt: json.rewoundAt }),
    ...(json.idempotencyKey && { idempotencyKey: json.idempotencyKey, requestIndex: json.requestIndex ?? 0 }),
  };
  const message = Object.defineProperty(members, "text", TEXT) as Message;
  const { retry } = json;
  return { sequence: message.position, hash: message.id, bytes, message, ...(gap && { gap }), ...(retry && { retry }) };
}
