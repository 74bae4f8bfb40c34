import { useState } from 'preact/hooks';
import { bytes, count, exact, shortId, when } from '../format';
import { nodeTime } from '../live';
import { previewOf, visible } from '../payload';
import { kept } from '../router';
import { api } from '../session';
import type { Subscriber } from '../api';
import { Card, Chip, Pending, Tabs } from '../ui/bits';
import { Pager } from '../ui/browse';
import { Icon } from '../ui/icons';
import { useLoaded } from '../ui/use-loaded';
import { Payload } from './content';
import { MessageItem } from './message';
import { discard, retry } from './subscriber-actions';

const chosen = kept<string>('subscribers', 'rejected', '');

function total({ rejected, retrying }: Subscriber): number {
  return rejected + retrying;
}

async function page(name: string, after: number) {
  const { rejections } = await api('GET', `subscribers/${name}/rejections?after=${after}`);
  return rejections.map((one) => ({ ...one, message: one.message && previewOf(one.message), transaction: one.transaction && previewOf(one.transaction) }));
}

type Shown = Awaited<ReturnType<typeof page>>[number];

function Item({ rejection, subscriber, done }: { rejection: Shown; subscriber: Subscriber; done: () => void }) {
  const { position, hash, reason, rejectedAt, retrying, message, transaction } = rejection;
  const head = (
    <div class="rejection">
      <p>
        <bdi class="rejection-reason">{visible(reason) || 'No reason was given'}</bdi>
        <span class="muted">
          {message ? <a href={`/admin/topics/${message.topic}`}>{message.topic}</a> : <a href={`/admin/transactions/${hash}`}>{shortId(hash)}</a>}
          {transaction && `, ${bytes(transaction.size)}`}, rejected at <time title={exact(rejectedAt)}>{when(rejectedAt, nodeTime.peek())}</time>
        </span>
      </p>
      <span class="space" />
      {retrying ? (
        <Chip tone="idle" icon="retry">
          Retrying
        </Chip>
      ) : (
        <button type="button" class="link-button" aria-label={`Retry ${shortId(message?.id ?? hash)}`} onClick={() => void retry(subscriber, position, done)}>
          Retry
        </button>
      )}
      <button type="button" class="link-button" aria-label={`Discard ${shortId(message?.id ?? hash)}`} onClick={() => discard(subscriber, position, done)}>
        Discard
      </button>
    </div>
  );
  return message ? (
    <MessageItem message={message} format="auto">
      {head}
    </MessageItem>
  ) : (
    <li class="message">
      {head}
      {transaction && <Payload body={transaction} format="auto" />}
    </li>
  );
}

function List({ subscriber, changes, done }: { subscriber: Subscriber; changes: number; done: () => void }) {
  const [after, setAfter] = useState(0);
  const { data, failure } = useLoaded(() => page(subscriber.name, after), [subscriber.rejected, subscriber.retrying, after, changes].join());
  if (!data || failure) {
    return <Pending failure={failure} />;
  }
  const last = data.at(-1);
  return (
    <>
      <ol>
        {data.map((rejection) => (
          <Item key={rejection.position} rejection={rejection} subscriber={subscriber} done={done} />
        ))}
      </ol>
      {data.length < total(subscriber) && <Pager text={`This page has ${count(data.length)} of ${count(total(subscriber))}.`} first={after > 0 ? () => setAfter(0) : undefined} next={last && (() => setAfter(last.position))} />}
    </>
  );
}

/** Shows the transactions and messages that subscribers have rejected or skipped, if there are any. */
export function Rejections({ subscribers, again }: { subscribers: Subscriber[]; again: () => void }) {
  const [changes, setChanges] = useState(0);
  const rejecting = subscribers.filter((one) => total(one) > 0);
  const subscriber = rejecting.find((one) => one.name === chosen.value) ?? rejecting[0];
  if (!subscriber) {
    return null;
  }
  const done = () => {
    setChanges((before) => before + 1);
    again();
  };
  return (
    <Card
      flush
      title="Rejected"
      aside={
        <div class="buttons rejecting">
          <Tabs label="Subscriber" tabs={rejecting.map((one) => ({ id: one.name, text: one.name, count: total(one) }))} chosen={subscriber.name} choose={(name) => (chosen.value = name)} />
          <button type="button" class="button" onClick={() => void retry(subscriber, undefined, done)}>
            <Icon name="retry" size={16} /> Retry all
          </button>
          <button type="button" class="button" onClick={() => discard(subscriber, undefined, done)}>
            <Icon name="remove" size={16} /> Discard all
          </button>
        </div>
      }
    >
      <List key={subscriber.name} subscriber={subscriber} changes={changes} done={done} />
    </Card>
  );
}
