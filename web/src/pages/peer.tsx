import { useBans } from '../bans';
import { ago, exact, failureText, millis, NONE, path, plural, until } from '../format';
import { deliveries, events, nodeTime, now, peers } from '../live';
import { isClaimed, labelOf, namePeer, nameOf, WithDisplayName } from '../names';
import { type KnownNode, useNodes } from '../nodes';
import { go } from '../router';
import type { Ban, Peer } from '../api';
import { Card, Chip, Copy, Empty } from '../ui/bits';
import { hashPrefix } from '../ui/browse';
import { Icon, Identicon } from '../ui/icons';
import { banPeer, unbanPeer } from './ban-actions';
import { EventCard } from './events';
import { MemberCard } from './member-card';
import { changeRights, removeMember } from './network-actions';
import { StateChip } from './node-state';
import { pingPeer, forgetPeer } from './peer-actions';

const WAYS: Record<string, string> = { GrpcStream: 'gRPC stream', Grpc: 'gRPC call', GRPC: 'gRPC call', Rest: 'REST', REST: 'REST' };

/** Shows one peer or member: what it lacks and reports, this node's link to it, and its events. */
export function PeerPage({ id: given }: { id: string }) {
  const nodes = useNodes();
  const bans = useBans();
  const prefix = hashPrefix(given);
  const matches = [...new Set([...nodes.all, ...bans].map((one) => one.id))].filter((one) => prefix && one.startsWith(prefix));
  const id = (matches.length === 1 && matches[0]) || given;
  const node = nodes.all.find((one) => one.id === id);
  const ban = bans.find((one) => one.id === id);
  if (!node && !ban) {
    const known = now.value && nodes.sharing !== undefined;
    return (
      <>
        <Back />
        <Card>
          <Empty icon="unknown" title={matches.length > 1 ? `The IDs of several peers begin with ${prefix}` : known ? `The node does not know peer ${labelOf(id)}` : 'Connecting'}>
            {known && matches.length === 0 && 'It was removed, or the list of this page does not include it.'}
          </Empty>
        </Card>
      </>
    );
  }
  return (
    <>
      <Back />
      <Head id={id} node={node} ban={ban} issues={nodes.network?.issues ?? false} />
      {ban && <BanCard ban={ban} />}
      {(node?.status || node?.member) && <MemberCard node={node} />}
      {node?.peer && <Link peer={node.peer} />}
      <EventsOf id={id} />
    </>
  );
}

function Link({ peer }: { peer: Peer }) {
  const time = nodeTime.value;
  // The node keeps less about a peer that it has dropped from its table.
  const dropped = !peers.value.rows.has(peer.id);
  const served = deliveries.value.filter((row) => row.from === peer.id).length;
  return (
    <>
      <div class="pair">
        <Card title="Connection">
          <dl class="facts">
            <dt>Address</dt>
            <dd>{peer.address || 'none, so it cannot be dialled'}</dd>
            <dt>Transport</dt>
            <dd>{peer.path ? path(peer) : 'none'}</dd>
            <dt>Last contact</dt>
            <dd title={exact(peer.lastSeen)}>{ago(peer.lastSeen, time)}</dd>
            <dt>Reached at its address</dt>
            <dd title={exact(peer.reachedAt)}>{dropped ? NONE : ago(peer.reachedAt, time)}</dd>
            <dt>Round trip</dt>
            <dd>
              {millis(peer.latencyMs)}
              {peer.latencyAt ? <span class="muted"> measured {ago(peer.latencyAt, time)}</span> : null}
            </dd>
            <dt>Failures in a row</dt>
            <dd>
              {dropped && peer.presence !== 'revoked' ? `more than ${peers.value.failureThreshold}` : peer.failures}{' '}
              <span class="muted">{dropped ? `(out of the table; ${plural(peer.failures, 'further try', 'further tries')})` : `(it leaves the table at ${peers.value.failureThreshold + 1})`}</span>
            </dd>
            {peer.lastFailure && (
              <>
                <dt>Last failure</dt>
                <dd class="wrap">{failureText(peer.lastFailure)}</dd>
              </>
            )}
            <dt>{peer.presence === 'gone' || peer.presence === 'left' ? 'Next try' : 'Next check'}</dt>
            <dd title={exact(peer.nextCheck)}>{until(peer.nextCheck, time)}</dd>
          </dl>
        </Card>
        <Card title="Details">
          <dl class="facts">
            <dt>First seen</dt>
            <dd title={exact(peer.firstSeen || null)}>{peer.firstSeen ? ago(peer.firstSeen, time) : NONE}</dd>
            <dt>Reported by</dt>
            <dd>{peer.source || NONE}</dd>
            <dt>Bootstrap node</dt>
            <dd>{peer.bootstrap ? 'yes' : 'no'}</dd>
            <dt>Reached by this node</dt>
            <dd>{peer.verified ? 'yes' : 'no, only reported by others'}</dd>
            <dt>Relays transactions</dt>
            <dd>{peer.distributes ? 'yes' : 'no, it is read-only'}</dd>
            <dt>Score</dt>
            <dd>{score(peer)}</dd>
            <dt>Relayed, of the newest 200</dt>
            <dd>{plural(served, 'transaction')}</dd>
          </dl>
        </Card>
      </div>
      <Card title="Connection attempts" flush>
        {peer.ways.length ? (
          <div class="table-box plain" tabIndex={0} role="region" aria-label="Connection attempts">
            <table>
              <thead>
                <tr>
                  <th scope="col">Transport</th>
                  <th scope="col" class="end">
                    Tries
                  </th>
                  <th scope="col" class="end">
                    Worked
                  </th>
                  <th scope="col" class="end">
                    Mean time
                  </th>
                </tr>
              </thead>
              <tbody>
                {peer.ways.map((way) => (
                  <tr key={way.protocol}>
                    <td>{WAYS[way.protocol] ?? way.protocol}</td>
                    <td class="end">{way.tries || NONE}</td>
                    <td class="end">{way.tries ? way.worked : NONE}</td>
                    <td class="end">{millis(way.latencyMs)}</td>
                  </tr>
                ))}
              </tbody>
            </table>
          </div>
        ) : (
          <Empty icon="idle" title={dropped ? 'No longer recorded' : 'None by this node'}>
            {dropped ? 'The node still tries to reach it from time to time.' : peer.path ? 'The peer opened the connection.' : 'The node has not dialled it since the start.'}
          </Empty>
        )}
      </Card>
    </>
  );
}

/** Shows the peer's identity and actions. */
function Head({ id, node, ban, issues }: { id: string; node: KnownNode | undefined; ban: Ban | undefined; issues: boolean }) {
  const { peer, member } = node ?? {};
  const rights = member?.rights;
  const isSelf = id === now.value?.status.id;
  return (
    <div class="page-head">
      <Identicon id={id} size={44} />
      <div class="page-title">
        <h1>
          {member ? 'Member' : 'Peer'} <WithDisplayName id={id} name={isClaimed(id) ? labelOf(id) : nameOf(id)} />
        </h1>
        <p class="id-line">
          <code>{id}</code>
          <Copy text={id} label="Copy the peer's ID" />
          <button type="button" class="link-button" onClick={() => namePeer(id)}>
            Name
          </button>
        </p>
      </div>
      <span class="space" />
      {node && !ban && <StateChip node={node} />}
      <div class="buttons">
        {peer && (
          <>
            <button type="button" class="button" onClick={() => void pingPeer(peer)}>
              <Icon name="refresh" size={16} /> Ping
            </button>
            <button type="button" class="button" onClick={() => forgetPeer(peer, member !== undefined)}>
              {member ? 'Forget its address' : 'Remove'}
            </button>
          </>
        )}
        {ban ? (
          <button type="button" class="button" onClick={() => unbanPeer(ban)}>
            <Icon name="ok" size={16} /> Lift the ban
          </button>
        ) : (
          !isSelf && (
            <button type="button" class="button" onClick={() => banPeer(id)}>
              <Icon name="ban" size={16} /> Ban
            </button>
          )
        )}
        {rights && issues && (
          <button type="button" class="button" onClick={() => changeRights(member, rights)}>
            Change rights
          </button>
        )}
        {member && issues && !isSelf && (
          <button type="button" class="button" onClick={() => removeMember(member, () => go('/admin/peers'))}>
            <Icon name="out" size={16} /> Remove from the network
          </button>
        )}
      </div>
    </div>
  );
}

function score({ score: points }: Peer): string {
  if (typeof points !== 'number') {
    return NONE;
  }
  const words = points >= 10 ? 'good standing' : points < 0 ? 'after protocol violations' : 'new';
  return `${points} (${words})`;
}

function BanCard({ ban }: { ban: Ban }) {
  const time = nodeTime.value;
  return (
    <Card title="Banned" aside={<Chip tone="bad">{ban.until === null ? 'permanent' : `ends ${until(ban.until, time)}`}</Chip>}>
      <dl class="facts">
        <dt>By</dt>
        <dd>
          {ban.byOperator ? 'an operator' : 'the node, after a protocol violation'}
          {(ban.number ?? 0) > 1 && <span class="muted">, ban {ban.number} in a row</span>}
        </dd>
        <dt>Since</dt>
        <dd title={exact(ban.since)}>{ago(ban.since, time)}</dd>
        <dt>Why</dt>
        <dd class="wrap">{ban.reason || NONE}</dd>
        {ban.range && (
          <>
            <dt>Also covers</dt>
            <dd>new peers of {ban.range}, at their first violation</dd>
          </>
        )}
        <dt>Listened at</dt>
        <dd>{ban.address || NONE}</dd>
      </dl>
      <p class="foot">This node accepts nothing from the peer. Other nodes decide for themselves.</p>
    </Card>
  );
}

const MOST_EVENTS = 12;

/** Shows the peer's events among the newest ones. */
function EventsOf({ id }: { id: string }) {
  const own = events.value.filter((event) => Object.values(event.fields).includes(id)).slice(-MOST_EVENTS).reverse();
  return <EventCard shown={own} about={id} />;
}

function Back() {
  return (
    <a class="back" href="/admin/peers">
      <Icon name="back" size={16} /> Overview
    </a>
  );
}
