import { useEffect, useState } from 'preact/hooks';
import { bytes, exact, plural, shortId, when } from '../format';
import { nodeTime } from '../live';
import { PeerName } from '../names';
import { FORMATS, type Format } from '../payload';
import { kept } from '../router';
import type { StoredTransaction } from '../api';
import { Card, Chip, Copy, Empty, Pending, type Tone } from '../ui/bits';
import { Icon } from '../ui/icons';
import { useApi } from '../ui/use-api';
import { FormatTabs, TransactionContent } from './content';
import { Messages } from './message';
import { TraceCard } from './trace';
import { ReachBar, WhereCard } from './where';
import { envelopeText } from './envelope';
import { MessageSearch } from './message-search';

const format = kept<Format>('transactions', 'as', 'auto', FORMATS);

const STAGES: Record<string, { tone: Tone; word: string }> = {
  queued: { tone: 'idle', word: 'waits for a peer' },
  offered: { tone: 'idle', word: 'announced to peers' },
  confirming: { tone: 'ok', word: 'confirmed, and spreading' },
  'in-custody': { tone: 'ok', word: 'confirmed' },
  dead: { tone: 'bad', word: 'dead letter' },
  discarded: { tone: 'warn', word: 'discarded' },
};

/** The stage `not-ours` says only that the outbox has no record, which is also true of an own transaction after a restart. */
function stageOf(stage: string, row: StoredTransaction | undefined): { tone: Tone; word: string } | undefined {
  return STAGES[stage] ?? (row && { tone: 'idle', word: row.from ? 'relayed by a peer' : 'no longer in the outbox' });
}

/** Shows the transaction whose hash begins with a prefix. One that is no longer stored needs its whole hash. */
export function Transaction({ prefix }: { prefix: string }) {
  const { data, failure } = useApi(`transactions?prefix=${encodeURIComponent(prefix)}`, 30_000);
  const [row, other] = data?.transactions ?? [];
  const hash = prefix.length === 64 ? prefix : other ? undefined : row?.hash;
  if (hash && (data || failure)) {
    return <Details hash={hash} row={row} />;
  }
  return (
    <Card>
      {data ? (
        <Empty icon="search" title={`${other ? 'Several transactions begin' : 'No stored transaction begins'} with ${prefix}`}>
          <a href={`/admin/transactions?search=${prefix}`}>Search the list</a>
        </Empty>
      ) : (
        <Pending failure={failure} />
      )}
    </Card>
  );
}

function Details({ hash, row }: { hash: string; row: StoredTransaction | undefined }) {
  const { data: status, failure } = useApi(`transactions/${hash}/status?ask=false`, 2_000);
  const { data: trace, failure: traceFailure } = useApi(`transactions/${hash}/trace?ask=false`, 2_000);
  const [settled, setSettled] = useState(false);
  const { data: hops } = useApi(`transactions/${hash}/hops`, settled ? 30_000 : 5_000);
  const where = hops?.where;
  useEffect(() => setSettled(!!where && where.here !== 'lacks' && !where.peers.some((peer) => peer.state === 'lacks')), [where]);
  const time = nodeTime.value;
  const stage = status && stageOf(status.stage, row);
  return (
    <div class="stack">
      <Card
        title={
          <>
            {row?.envelope ? 'Envelope' : 'Transaction'} <code>{shortId(hash)}</code> <Copy text={hash} label="Copy the hash" />
          </>
        }
        aside={
          <a class="icon-button small" href="/admin/transactions" aria-label="Close" title="Close">
            <Icon name="close" size={16} />
          </a>
        }
      >
        {!status ? (
          where && where.here !== 'has' ? (
            <div class="reach">
              <Chip tone={where.here === 'invalid' ? 'bad' : 'warn'}>{where.here === 'invalid' ? 'invalid' : 'not on this node'}</Chip>
              <ReachBar where={where} />
            </div>
          ) : (
            <Empty icon="unknown" title={failure || 'Asking the node'} />
          )
        ) : (
          <>
            <div class="reach">
              {stage && <Chip tone={stage.tone}>{stage.word}</Chip>}
              {where && <ReachBar where={where} />}
            </div>
            <dl class="facts">
              {row && (
                <>
                  <dt>{row.from ? 'Received' : 'Accepted'}</dt>
                  <dd title={exact(row.receivedAt)}>{when(row.receivedAt, time)}</dd>
                  <dt>Via</dt>
                  <dd>{row.from ? <a href={`/admin/peers/${row.from}`}><PeerName id={row.from} /></a> : 'submitted here'}</dd>
                  <dt>Size</dt>
                  <dd>{bytes(row.size)}</dd>
                </>
              )}
              {status.stage === 'discarded' && (
                <>
                  <dt>Spreading</dt>
                  <dd class="wrap">Peers can still fetch it until this node prunes it.</dd>
                </>
              )}
              {status.custody > 0 && (
                <>
                  <dt>Confirmed by</dt>
                  <dd>{plural(status.custody, 'peer')}</dd>
                </>
              )}
              {status.attempts > 0 && (
                <>
                  <dt>Failed attempts</dt>
                  <dd>{status.attempts}</dd>
                </>
              )}
              {status.reason && (
                <>
                  <dt>Last attempt</dt>
                  <dd class="wrap">{status.reason}</dd>
                </>
              )}
            </dl>
          </>
        )}
      </Card>
      <Card title={row?.messages ? envelopeText(row.messages) : 'Content'} aside={<FormatTabs chosen={format.value} choose={(id) => (format.value = id)} />}>
        {row?.envelope ? <Contents {...row} /> : <TransactionContent hash={hash} format={format.value} />}
      </Card>
      {where && <WhereCard where={where} partitionSigns={trace?.partitionSigns ?? []} />}
      {(status ?? trace) && <TraceCard trace={trace} failure={traceFailure} hops={hops} />}
    </div>
  );
}

/** Lists the messages of an envelope, the newest first. A single one is shown whole. */
function Contents({ hash, messages }: StoredTransaction) {
  return messages && messages.count > 1 ? (
    <div class="envelope-messages">
      <MessageSearch wanted={hash} topic={messages.topic} format={format.value} />
    </div>
  ) : (
    <Messages query={`prefix=${hash}`} format={format.value} />
  );
}
