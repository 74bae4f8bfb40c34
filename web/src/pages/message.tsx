import { computed } from '@preact/signals';
import type { ComponentChildren } from 'preact';
import { bytes, count, exact, plural, shortId, when } from '../format';
import { nodeTime, now } from '../live';
import { nameOf, PeerName, WithDisplayName } from '../names';
import { type Format, type Preview, previewOf, visible } from '../payload';
import { api } from '../session';
import type { Origin } from '../api';
import { Chip } from '../ui/bits';
import { useLoaded } from '../ui/use-loaded';
import { Payload } from './content';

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

function Marks({ message: { order, missing = [], gap, beganEarlier, keyStatus } }: { message: Preview }) {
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
      {beganEarlier && <span class="tag" title="Its origin published in this topic before this node's history begins.">began earlier</span>}
      {gap && <Chip tone="warn">After a gap: {gap.cause}</Chip>}
    </>
  );
}

/** Shows a message as an item of a list. Its children come first. */
export function MessageItem({ message, format, children }: { message: Preview; format: Format; children?: ComponentChildren }) {
  const headers = Object.entries(message.headers);
  return (
    <li class="message">
      {children}
      <div class="message-head">
        <time title={`Received\n${exact(message.receivedAt)}`}>{when(message.receivedAt, nodeTime.peek())}</time>
        <Signer origin={message.origin} />
        <Marks message={message} />
        <span class="message-facts muted">
          {message.application && <bdi title="The token that published it, as the origin states it">{visible(message.application)}</bdi>}
          <span>no. {count(message.number)}</span>
          <span>{bytes(message.size)}</span>
          <a href={`/admin/transactions/${message.envelope}`} title="Its envelope">
            <code>{shortId(message.envelope)}</code>
          </a>
        </span>
      </div>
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
    </li>
  );
}

export async function readMessages(query: string): Promise<Preview[]> {
  return (await api('GET', `messages?${query}`)).messages.map(previewOf);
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
