import type { EnvelopeSummary } from '../api';
import { plural, shortId } from '../format';

/** Names a transaction in a list. An envelope goes by the ID of its first message, as on all other pages. */
export function RowId({ row: { hash, messages } }: { row: { hash: string; messages?: EnvelopeSummary } }) {
  return (
    <a href={`/admin/transactions/${hash}`} title={messages ? `The first message in envelope ${shortId(hash)}` : hash}>
      <code>{shortId(messages?.id ?? hash)}</code>
    </a>
  );
}

export function envelopeText({ count, topic }: EnvelopeSummary): string {
  return `${plural(count, 'message')} in ${topic}`;
}
