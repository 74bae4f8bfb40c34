import { computed } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { bytes, count, exact, plural, shortId, until, when } from '../format';
import { nodeTime, now } from '../live';
import { nameOf, PeerName, WithDisplayName } from '../names';
import { type Format, oneLine, type Preview, previewOf, visible } from '../payload';
import { api } from '../session';
import type { MessagePreview, Origin } from '../api';
import { Chip } from '../ui/bits';
import { useLoaded } from '../ui/use-loaded';
import { Payload } from './content';
import { useState } from 'preact/hooks';
import { Icon } from '../ui/icons';

const ORDERS = {
  late: { word: 'Late', meaning: 'Newer messages of this origin were delivered before it.' },
  reused: { word: 'Reused', meaning: 'Its number was delivered before: it is a replay, or comes from a cloned machine.' },
};

/** Outside private networks, the standing of every origin is unknown. */
const isPrivate = computed(() => Boolean(now.value?.status.memberName));

export function originName({ id, name }: Origin): string {
  return name ? visible(name) : nameOf(id);
}

function Signer({ origin }: { origin: Origin }) {
  return (
    <span class="message-origin" title={origin.id}>
      {origin.name ? <WithDisplayName id={origin.id} name={originName(origin)} /> : <PeerName id={origin.id} />}
      {origin.standing !== 'member' && (origin.standing !== 'unknown' || isPrivate.value) && <span class="tag">{origin.standing === 'unknown' ? 'stranger' : origin.standing}</span>}
    </span>
  );
}

/** The node judges a message when it sends it, so the page goes on comparing the deadline with the time. */
function Deadline({ at, expired }: { at: number; expired: boolean | undefined }) {
  return expired || at <= nodeTime.value ? (
    <span class="deadline" title={`Consumers no longer act on it. Its deadline was ${exact(at)}.`}>
      <Chip tone="idle">Expired</Chip>
    </span>
  ) : (
    <span class="deadline tag" title={exact(at)}>expires {until(at, nodeTime.value)}</span>
  );
}

function Marks({ message: { order, missing = [], gap, beganEarlier, keyStatus, expiresAt, expired } }: { message: Preview }) {
  const lacking = missing.reduce((sum, { first, last }) => sum + last - first + 1, 0);
  return (
    <>
      {keyStatus === 'retired' && (
        <span title="It arrived after its key had been replaced, removed or revoked.">
          <Chip tone="bad">Retired key</Chip>
        </span>
      )}
      {order !== 'next' && (
        <span title={ORDERS[order].meaning}>
          <Chip tone="warn">{ORDERS[order].word}</Chip>
        </span>
      )}
      {lacking > 0 && (
        <span title={`The node stopped waiting for the numbers ${missing.map(({ first, last }) => `${first} to ${last}`).join(', ')}.`}>
          <Chip tone="bad">{plural(lacking, 'message')} missing before it</Chip>
        </span>
      )}
      {expiresAt !== undefined && <Deadline at={expiresAt} expired={expired} />}
      {beganEarlier && <span class="tag" title="Its origin published in this topic before this node's history begins.">began earlier</span>}
      {gap && <Chip tone="warn">After a gap: {gap.cause}</Chip>}
    </>
  );
}

/** From this difference on, a line shows both times. It may be a delay or a wrong clock, so it is not called either. */
const NOTABLE_MILLIS = 10_000;

function Received({ at }: { at: number }) {
  return <span class="muted" title={exact(at)}>received {when(at, nodeTime.peek())}</span>;
}

/** Shows all that a message's line leaves out. */
function Details({ message, format }: { message: Preview; format: Format }) {
  const headers = Object.entries(message.headers);
  return (
    <>
      {headers.length > 0 && (
        <dl class="message-headers">
          {headers.map(([name, value]) => (
            <div key={name}>
              <dt>{name}</dt>
              <dd>
                <bdi>{visible(value)}</bdi>
              </dd>
            </div>
          ))}
        </dl>
      )}
      <Payload body={message} format={format} />
      <p class="message-facts muted">
        {message.application && <bdi title="The token that published it, as the origin states it">{visible(message.application)}</bdi>}
        <span title={exact(message.publishedAt)}>published {when(message.publishedAt, nodeTime.peek())} by the origin's clock</span>
        <Received at={message.receivedAt} />
        {message.expiresAt !== undefined && <span title={exact(message.expiresAt)}>deadline {when(message.expiresAt, nodeTime.peek())}</span>}
        <span>no. {count(message.number)}</span>
        <span>{bytes(message.size)}</span>
        <a href={`/admin/transactions/${message.envelope}`}>Trace its envelope</a>
      </p>
    </>
  );
}

function Head({ message }: { message: Pick<Preview, 'id' | 'publishedAt' | 'receivedAt' | 'origin'> }) {
  return (
    <>
      <time title={`Published, by the origin's clock\n${exact(message.publishedAt)}`}>{when(message.publishedAt, nodeTime.peek())}</time>
      <code class="message-id" title={message.id}>
        {shortId(message.id)}
      </code>
      <Signer origin={message.origin} />
      {Math.abs(message.receivedAt - message.publishedAt) >= NOTABLE_MILLIS && <Received at={message.receivedAt} />}
    </>
  );
}

/** Shows a whole message as an item of a list. Its children come first. */
export function MessageItem({ message, format, children }: { message: Preview; format: Format; children?: ComponentChildren }) {
  return (
    <li class="message">
      {children}
      <div class="message-head">
        <Head message={message} />
        <Marks message={message} />
      </div>
      <Details message={message} format={format} />
    </li>
  );
}

/** A row of one line. Its children are rendered only while it is open. */
function Row({ line, children }: { line: ComponentChildren; children: ComponentChildren }) {
  const [open, setOpen] = useState(false);
  return (
    <li class="message-row">
      <details onToggle={(event) => setOpen(event.currentTarget.open)}>
        <summary>
          <Icon name="down" size={13} />
          {line}
        </summary>
        {open && <div class="message">{children}</div>}
      </details>
    </li>
  );
}

export function MessageRow({ message, format, withTopic }: { message: Preview; format: Format; withTopic?: boolean }) {
  const line = (
    <>
      <Head message={message} />
      {withTopic && <span class="message-topic cut">{message.topic}</span>}
      <bdi class="message-start cut">{oneLine(message, format)}</bdi>
      <Marks message={message} />
    </>
  );
  return (
    <Row line={line}>
      <Details message={message} format={format} />
    </Row>
  );
}

function LoadedDetails({ match: { topic, position }, format }: { match: MessagePreview; format: Format }) {
  const query = `topics=${topic}&after=${position - 1}&limit=1&strangers=true`;
  const { data, failure } = useLoaded(() => readMessages(query), query);
  const message = data?.find((one) => one.position === position);
  return message ? (
    <>
      <div class="message-head">
        <Marks message={message} />
      </div>
      <Details message={message} format={format} />
    </>
  ) : (
    <p class="muted wrap">{failure || (data ? 'The node no longer has this message.' : 'Asking the node')}</p>
  );
}

/** Shows a result of a search, and loads the whole message when it is opened. */
export function MatchRow({ match, format, withTopic }: { match: MessagePreview; format: Format; withTopic: boolean }) {
  const line = (
    <>
      <Head message={match} />
      {withTopic && <span class="message-topic cut">{match.topic}</span>}
      <bdi class="message-start cut">{visible(match.text ?? `binary, ${bytes(match.size)}`)}</bdi>
      {match.expiresAt !== undefined && <Deadline at={match.expiresAt} expired={false} />}
    </>
  );
  return (
    <Row line={line}>
      <LoadedDetails match={match} format={format} />
    </Row>
  );
}

export async function readMessages(query: string): Promise<Preview[]> {
  return (await api('GET', `messages?${query}&accept=expired,retired,markers`)).messages.map(previewOf);
}

/** Loads and shows the messages that a query selects, also those of strangers. */
export function Messages({ query, format }: { query: string; format: Format }) {
  const { data, failure } = useLoaded(() => readMessages(`${query}&strangers=true`), query);
  return data?.length ? (
    <ol class="inner-messages">
      {data.map((message) => (
        <MessageItem key={message.position} message={message} format={format}>
          <a href={`/admin/topics/${message.topic}`}>{message.topic}</a>
        </MessageItem>
      ))}
    </ol>
  ) : (
    <p class="muted wrap">{failure ? `The content is not available: ${failure}` : data ? 'The node has delivered no message from this envelope.' : 'Asking the node'}</p>
  );
}
