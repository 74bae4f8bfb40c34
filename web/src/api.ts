/** The types of the node's API, which `npm run types` generates from docs/openapi.json. Times are Unix milliseconds. */
import type { DashboardColumns, paths } from 'generated-api';

export type {
  Address,
  BanRow as Ban,
  Contents,
  DeliveryRow as StoredTransaction,
  PreviewEnvelopeSummary as EnvelopeSummary,
  Finding,
  Hops,
  Invitation,
  InvitationInvited as Invited,
  LiveDeliveries,
  LiveEvents,
  LiveNow as Now,
  LivePeers as PeersUpdate,
  LoggedEvent as NodeEvent,
  LogLevelShown as LogLevel,
  PreviewMessagePreview as MessagePreview,
  NameRow as Name,
  Network,
  NetworkRights as Rights,
  NetworkRow as Member,
  NetworkStatusLink as MemberLink,
  NetworkStatusMember as MemberStatus,
  NetworkStatusSites as Sites,
  NetworkStatusOverview as NetworkStatus,
  NetworkStatusProblem as MemberProblem,
  NodeBackfill as HistoryFetch,
  NodeStatus as Status,
  OutboxEntry as QueueEntry,
  OutboxLetter as DeadLetter,
  OutboxQueue as Queue,
  Peer,
  Problem as ProblemBody,
  ScoreboardRow as Criterion,
  Setting,
  Storage,
  StorageDisk as Disk,
  StorageRetention as Retention,
  Submissions,
  SubscriberItem as NextItem,
  SubscriberRow as Subscriber,
  TopicMessage as Message,
  TopicSigner as Origin,
  TopicTopicRow as Topic,
  Trace,
  TraceStep as Step,
  ValueTableRow as ValueTable,
  WaitWaitRow as Wait,
} from 'generated-api';

export type History = Omit<DashboardColumns, 'schema'>;

export type Method = 'GET' | 'POST' | 'DELETE';

/** Lets any text take the place of each parameter, such as `{id}`. */
type Filled<Route> = Route extends `${infer Start}{${string}}${infer Rest}` ? `${Start}${string}${Filled<Rest>}` : Route & string;

type PathOf<Route> = Route extends `/api/v1/${infer Rest}` ? Filled<Rest> | `${Filled<Rest>}?${string}` : never;

/** The paths below /api/v1/ that accept a method, with or without a query. */
export type Path<M extends Method> = { [Route in keyof paths]: paths[Route] extends Record<Lowercase<M>, object> ? PathOf<Route> : never }[keyof paths];

type Operation<M extends Method, P> = { [Route in keyof paths]: P extends PathOf<Route> ? (paths[Route] extends Record<Lowercase<M>, infer Found> ? Found : never) : never }[keyof paths];

type Json<Body> = Body extends { content: { 'application/json': infer Content } } ? Content : never;
type Sent<Found> = Found extends { requestBody?: infer Body } ? Json<Body> : never;
type Received<Found> = Found extends { responses: infer ByStatus } ? Json<ByStatus[keyof ByStatus]> : never;

export type RequestBody<M extends Method, P> = Sent<Operation<M, P>>;
export type ResponseBody<M extends Method, P> = Received<Operation<M, P>>;
