import { useState } from 'preact/hooks';
import { plural } from '../format';
import type { Format } from '../payload';
import { api } from '../session';
import { Pending } from '../ui/bits';
import { hashPrefix, Pager, repeats } from '../ui/browse';
import { useLoaded } from '../ui/use-loaded';
import { MatchRow, MessageRow, readMessages } from './message';

const PAGE_MESSAGES = 50;

interface Search {
  /** The start of an ID or of an envelope's hash, or text in a payload or header. */
  wanted: string;
  /** All topics are searched if it is absent. */
  topic?: string;
  strangers?: boolean;
  format?: Format;
  /** Whether to show nothing if no message matches. */
  quiet?: boolean;
}

/** Lists the stored messages that match a search, the newest first. */
export function MessageSearch({ wanted, topic, strangers = true, format = 'auto', quiet }: Search) {
  const [page, setPage] = useState({ wanted, before: 0 });
  const before = page.wanted === wanted ? page.before : 0;
  const selection = `strangers=${strangers}${topic ? `&topics=${topic}` : ''}`;
  const query = `${selection}&${new URLSearchParams({ q: wanted })}&limit=${PAGE_MESSAGES}${before ? `&before=${before}` : ''}`;
  const load = async () => {
    const found = await api('GET', `messages/search?${query}`);
    const prefix = hashPrefix(wanted);
    // A look-up by ID reads no content, so it reaches further back than one step of the search.
    const byId = prefix && !before && found.messages.length === 0 ? await readMessages(`${selection}&prefix=${prefix}`) : [];
    return { ...found, byId, query };
  };
  const { data, failure } = useLoaded(load, `${query} ${repeats.value}`);
  if (data?.query !== query) {
    return <Pending failure={failure} />;
  }
  const { messages, byId, next } = data;
  const found = messages.length + byId.length;
  if (quiet && found === 0 && !next && !before) {
    return null;
  }
  return (
    <>
      <ol>
        {byId.map((message) => (
          <MessageRow key={message.position} message={message} format={format} withTopic={!topic} />
        ))}
        {messages.map((match) => (
          <MatchRow key={match.position} match={match} format={format} withTopic={!topic} />
        ))}
      </ol>
      <Pager
        text={next || before ? `This page has ${plural(found, 'message')}.${next ? ' There may be older ones.' : ''}` : `The node found ${plural(found, 'message')}.`}
        first={before ? () => setPage({ wanted, before: 0 }) : undefined}
        next={next ? () => setPage({ wanted, before: next }) : undefined}
      />
    </>
  );
}
