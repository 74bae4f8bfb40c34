import { ago, bytes, exact, plural, shortId, when } from '../format';
import { nodeTime } from '../live';
import { visible } from '../payload';
import type { NextItem, Subscriber } from '../api';
import { Card } from '../ui/bits';
import { Icon } from '../ui/icons';
import { TransactionContent } from './content';
import { Messages } from './message';
import { skip } from './subscriber-actions';

/** Shows the item at which a subscriber is stuck, with the last error of its handler. */
export function Stuck({ subscriber, next, again }: { subscriber: Subscriber; next: NextItem; again: () => void }) {
  const { name, failure } = subscriber;
  // A retried message may be pruned, so that only its ID finds it.
  const query = next.sequence <= subscriber.acknowledged ? `prefix=${next.id}` : `after=${next.sequence - 1}&limit=1`;
  return (
    <Card
      title={`${name} is stuck`}
      aside={
        <button type="button" class="button" onClick={() => skip(subscriber, next.sequence, again)}>
          <Icon name="next" size={16} /> Skip
        </button>
      }
    >
      <div class="stuck">
        <dl class="facts">
          {subscriber.skipped > 0 && (
            <>
              <dt>Handler</dt>
              <dd>It has shown no progress since position {subscriber.skipped} was skipped, and may not have begun the item below. A skip does not interrupt a handler, so restart the application.</dd>
            </>
          )}
          <dt>Last error</dt>
          {failure ? (
            <dd>
              <bdi class="rejection-reason">{visible(failure.error)}</bdi>{' '}
              <span class="muted" title={exact(failure.at)}>
                {ago(failure.at, nodeTime.value)}, after {plural(failure.attempts, 'attempt')}
              </span>
            </dd>
          ) : (
            <dd>{subscriber.streaming ? 'The application is connected, but has reported no error.' : 'The application is not connected.'}</dd>
          )}
          {!next.topic && (
            <>
              <dt>Transaction</dt>
              <dd>
                <a href={`/admin/transactions/${next.hash}`}>
                  <code>{shortId(next.hash)}</code>
                </a>{' '}
                <span class="muted" title={exact(next.receivedAt)}>
                  {bytes(next.size)}, received at {when(next.receivedAt, nodeTime.peek())}
                </span>
              </dd>
            </>
          )}
        </dl>
        {next.topic ? <Messages key={next.sequence} query={`topics=${next.topic}&${query}`} format="auto" /> : <TransactionContent key={next.hash} hash={next.hash} format="auto" />}
      </div>
    </Card>
  );
}
