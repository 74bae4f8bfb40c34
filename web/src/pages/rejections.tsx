import { useRef, useState } from 'preact/hooks';
import { bytes, count, exact, shortId, when } from '../format';
import { nodeTime } from '../live';
import { previewOf, visible } from '../payload';
import { kept } from '../router';
import { api } from '../session';
import type { Subscriber } from '../api';
import { Card, Chip, Empty, Pending, Tabs } from '../ui/bits';
import { Pager } from '../ui/browse';
import { Icon } from '../ui/icons';
import { useLoaded } from '../ui/use-loaded';
import { Payload } from './content';
import { MessageItem } from './message';
import { discard, retry, retryAll } from './subscriber-actions';

const chosen = kept<string>('subscribers', 'rejected', '');

function total({ rejected, retrying }: Subscriber): number {
  return rejected + retrying;
}

async function page(name: string, after: number) {
  const { rejections, positions } = await api('GET', `subscribers/${name}/rejections?after=${after}&positions=true`);
  const rows = rejections.map((one) => ({ ...one, message: one.message && previewOf(one.message), transaction: one.transaction && previewOf(one.transaction) }));
  return { rows, positions: positions ?? [] };
}

type Shown = Awaited<ReturnType<typeof page>>['rows'][number];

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
        <button type="button" class="link-button" aria-label={`Retry ${shortId(message?.id ?? hash)}`} onClick={() => void retry(subscriber, [position], done)}>
          Retry
        </button>
      )}
      <button type="button" class="link-button" aria-label={`Discard ${shortId(message?.id ?? hash)}`} onClick={() => discard(subscriber, [position], false, done)}>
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

function Rejected({ subscriber, choices, again }: { subscriber: Subscriber; choices: Subscriber[]; again: () => void }) {
  const [after, setAfter] = useState(0);
  const [changes, setChanges] = useState(0);
  const { data, failure } = useLoaded(() => page(subscriber.name, after), [subscriber.rejected, subscriber.retrying, after, changes].join());
  const { rows, positions } = data && !failure ? data : { rows: [], positions: [] };
  const last = rows.at(-1)?.position;
  const next = last !== undefined && positions.some((position) => position > last) ? () => setAfter(last) : undefined;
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
          <Tabs label="Subscriber" tabs={choices.map((one) => ({ id: one.name, text: one.name, count: total(one) }))} chosen={subscriber.name} choose={(name) => (chosen.value = name)} />
          <button type="button" class="button" disabled={positions.length === 0} onClick={() => retryAll(subscriber, positions, done)}>
            <Icon name="retry" size={16} /> Retry all
          </button>
          <button type="button" class="button" disabled={positions.length === 0} onClick={() => discard(subscriber, positions, true, done)}>
            <Icon name="remove" size={16} /> Discard all
          </button>
        </div>
      }
    >
      {(!data || failure) && <Pending failure={failure} />}
      {data && !failure && positions.length === 0 && <Empty icon="ok" title={`${subscriber.name} has no rejections left`} />}
      <ol>
        {rows.map((rejection) => (
          <Item key={rejection.position} rejection={rejection} subscriber={subscriber} done={done} />
        ))}
      </ol>
      {rows.length < positions.length && <Pager text={`This page has ${count(rows.length)} of ${count(positions.length)}.`} first={after > 0 ? () => setAfter(0) : undefined} next={next} />}
    </Card>
  );
}

/** Shows the transactions and messages that subscribers have rejected or skipped. Only the user changes the subscriber. */
export function Rejections({ subscribers, again }: { subscribers: Subscriber[]; again: () => void }) {
  const shown = useRef('');
  const first = subscribers.find((one) => total(one) > 0);
  const subscriber = first && (subscribers.find((one) => one.name === (chosen.value || shown.current)) ?? first);
  shown.current = subscriber?.name ?? '';
  return subscriber ? <Rejected key={subscriber.name} subscriber={subscriber} choices={subscribers.filter((one) => one === subscriber || total(one) > 0)} again={again} /> : null;
}
