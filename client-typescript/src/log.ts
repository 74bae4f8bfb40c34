export function warn(text: string): void {
  // JSON leaves some characters that control a terminal or the direction of text.
  const plain = text.replace(/[\p{Cc}\p{Cf}]/gu, (it) => `\\u{${it.codePointAt(0)?.toString(16)}}`);
  console.warn(`sorcha-peer-client: ${plain}`);
}

export function warnOfConsumer(subscriber: string, text: string): void {
  warn(`the consumer ${JSON.stringify(subscriber)} ${text}`);
}

/** Returns the short ID of a message, which commands and the dashboard show too. */
export function shortId(id: string): string {
  return id.slice(0, 10);
}
