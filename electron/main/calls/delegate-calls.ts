/**
 * Passes the window's calls about sources (connections to machines), feeds (readings sold period by period) and subscriptions to the active
 * profile's delegate.
 * The delegate is a background process with its own data folder and coins, separate from the vault, which holds the profile's keys.
 * This module completes each call with paths from dialogs and, for cloud storage, the bucket's secret key. It also gives the delegate the
 * coins that the call needs. For `source.import`, it carries the table from the delegate to the vault, in memory.
 */

import { AppError } from '../../../core/base/app-error.ts';
import { say } from '../../../core/base/sentence.ts';
import type { ConnectionView } from '../../../core/features/sources/operations/machines.ts';
import type { SourceView } from '../../../core/features/sources/operations/sources.ts';
import { bucketKeys, endpointProblem, serviceSettings } from '../../../core/platform/blobs/bucket-settings.ts';
import type { CallContext } from '../../../core/platform/hosting/link.ts';
import {
  type BucketAccess,
  invalidDestination,
  parseBucketAddress,
  type WindowBucket,
  windowBucket,
} from '../../../core/platform/operations/destination.ts';
import type { RequestOf as OperationRequest } from '../../../core/platform/operations/table.ts';
import { type ChannelName, contract, type RequestOf } from '../../ipc-contract.ts';
import type { Delegates } from '../profiles/delegates.ts';
import type { Acceptance, SecretWindow } from '../windows/secret-window.ts';
import type { RoutingPorts } from './call-routing.ts';
import { exportName } from './export-name.ts';

export interface DelegateCallPorts extends Pick<RoutingPorts, 'ask' | 'askWhereToSave' | 'askForFolder' | 'fileOf'> {
  readonly askSecret: SecretWindow['ask'];
  readonly delegates: Pick<Delegates, 'has' | 'of' | 'funded'>;
  vaultOf(profile: string): Promise<string>;
}

type Request = Record<string, unknown>;

// These two functions return the feed's price or the subscription's budget that the user entered, or null if the request has none.
const priceIn = ({ name, price }: Request) => (typeof price === 'string' ? { feed: String(name), price: BigInt(price) } : null);
const budgetIn = ({ subscriptionId, budget }: Request) =>
  typeof budget === 'string' ? { subscription: typeof subscriptionId === 'string' ? subscriptionId : null, budget: BigInt(budget) } : null;

/**
 * Runs one call in the profile's delegate. Returns null if the user cancels a dialog. If the profile has no delegate yet, the operation's
 * `withoutDelegate` says whether to create one, return an empty list, or throw `NO_FEEDS_YET`.
 */
export async function askDelegate(
  ports: DelegateCallPorts,
  profile: string,
  { name, request }: { readonly name: ChannelName; readonly request: Request },
  context: CallContext,
): Promise<unknown> {
  const { delegates } = ports;
  const { withoutDelegate, funds } = contract[name];
  if (!delegates.has(profile) && withoutDelegate !== 'create') {
    if (withoutDelegate === 'empty') return [];
    throw noFeedsYet();
  }
  if (name === 'source.connect') {
    const ask = async (method: ChannelName, value: unknown) => ports.ask(await delegates.of(profile), method, value, context);
    return connectMachine(ports, request as RequestOf<'source.connect'>, ask);
  }
  const completedRequest = await withPaths(ports, name, request);
  if (completedRequest === null) return null;
  const delegate = await delegates.of(profile);
  if (name === 'source.import') {
    const stretch = await ports.ask(delegate, 'tableOfStretch', request, context);
    return ports.ask(await ports.vaultOf(profile), 'addStretch', { request, stretch }, context);
  }
  // A source without a URL reads files from a folder.
  // For that, the delegate needs the user's saved import settings (presets), which the vault stores.
  if (name === 'source.add' && request.url === null)
    await ports.ask(delegate, 'savePresets', await ports.ask(await ports.vaultOf(profile), 'presets', {}, context), context);
  // A delegate can be replaced by a new one.
  // Its subscription must not pay again for periods that an earlier delegate has bought, and only the vault knows the earlier delegates.
  if (name === 'subscription.add')
    completedRequest.otherBuyers = await ports.ask(
      await ports.vaultOf(profile),
      'subscription.buyers',
      { listing: request.listing },
      context,
    );
  const work = () => ports.ask(delegate, name, completedRequest, context);
  if (funds === undefined) return work();
  return delegates.funded(profile, funds === 'feed' ? priceIn(request) : budgetIn(request), work);
}

/** Completes a window's request with the paths that it needs, from file tokens or dialogs. Returns null if the user cancels a dialog. */
async function withPaths(ports: DelegateCallPorts, name: ChannelName, request: Request): Promise<Request | null> {
  if (name === 'source.add' || name === 'source.change') {
    const { url: given, tls, ...rest } = request as RequestOf<'source.add' | 'source.change'>;
    const url = given === null ? await ports.askForFolder() : given;
    const files = tls && { tls: { certificate: ports.fileOf(tls.certificate).path, key: ports.fileOf(tls.key).path } };
    return url === null ? null : { ...rest, url, ...files };
  }
  if (name === 'reconciliation.useFile' || name === 'network.useFile') return { path: ports.fileOf(request.file as string).path };
  const { saveAs } = contract[name];
  if (saveAs !== undefined) {
    const path = await ports.askWhereToSave(typeof request.format === 'string' ? exportName(request.name, saveAs, request.format) : saveAs);
    return path === null ? null : { ...request, path };
  }
  const { into, bucket, ...rest } = request;
  if ((into === 'bucket') !== (bucket !== undefined)) throw noBucket();
  if (into === 'bucket') {
    const destination = await completeBucket(ports.askSecret, windowBucket.parse(bucket));
    return destination && { ...rest, ...destination };
  }
  if (into === undefined) return rest;
  const path = into === 'csv' ? await ports.askWhereToSave('deliveries.csv') : await ports.askForFolder();
  // The file's extension selects the format, and some save dialogs do not add it.
  return path === null ? null : { ...rest, path: into === 'csv' && !path.endsWith('.csv') ? `${path}.csv` : path };
}

function noBucket(): AppError {
  return new AppError('REQUEST_INVALID', {
    what: 'The settings for the S3 bucket are incomplete.',
    consequence: 'Nothing was done.',
    remedy: 'Correct it and try again.',
  });
}

function noFeedsYet(): AppError {
  return new AppError('NO_FEEDS_YET', {
    what: 'This profile has no sources, feeds or subscriptions.',
    consequence: 'Nothing was done.',
    remedy: 'Choose another profile, or add a source or a subscription first.',
  });
}

const ADDRESSES_MAX = 16;
/**
 * The addresses of the latest connections, by connection id.
 * The secret window shows the user where a password will be sent, and must not trust the main window to name that address.
 */
const addresses = new Map<string, string>();

/**
 * Lets the delegate connect to a machine. The main window cannot pass paths or passwords, so this adds the paths of the chosen certificate
 * files, and asks for the password in the secret window. Returns null if the user cancels.
 */
async function connectMachine(
  ports: DelegateCallPorts,
  { askPassword, access: { identity, authority, ...access }, ...request }: RequestOf<'source.connect'>,
  ask: (method: ChannelName, value: unknown) => Promise<unknown>,
): Promise<ConnectionView | null> {
  const pathOf = (token: string) => ports.fileOf(token).path;
  const complete: OperationRequest<'source.connect'>['access'] = {
    ...access,
    ...(identity && { identity: { certificate: pathOf(identity.certificate), key: pathOf(identity.key) } }),
    ...(authority && { authority: pathOf(authority) }),
  };
  const addressOf = async (name: string) => ((await ask('source.get', { name })) as SourceView).address;
  const { to } = request;
  if (askPassword && access.user !== undefined) {
    const address = 'source' in to ? (to.url ?? (await addressOf(to.source))) : 'url' in to ? to.url : addresses.get(to.connectionId);
    const take = (password: string) => {
      complete.password = password;
      return null;
    };
    // If the address is unknown, the connection has ended. Skip the prompt, and let the delegate report that error.
    if (address !== undefined && !(await ports.askSecret({ kind: 'machine-password', user: access.user, address }, take))) return null;
  }
  const connection = (await ask('source.connect', {
    ...request,
    access: complete,
  } satisfies OperationRequest<'source.connect'>)) as ConnectionView;
  addresses.set(connection.connectionId, connection.address);
  for (const id of [...addresses.keys()].slice(0, -ADDRESSES_MAX)) addresses.delete(id);
  return connection;
}

/**
 * Asks for the secret access key, or for an AWS profile if no access key id was given.
 * Invariant: the main window cannot choose an AWS profile. Only the user can, while the secret window shows the server that gets its keys.
 * Returns the bucket's path and access settings, or null if the user cancels.
 * @throws AppError `DESTINATION_INVALID`
 */
async function completeBucket(askSecret: SecretWindow['ask'], { address: path, ...chosen }: WindowBucket) {
  if (!serviceSettings.shape.endpoint.safeParse(chosen.endpoint).success) throw invalidDestination(endpointProblem);
  // Show only the URL's origin, so the address cannot mislead the user: an origin has no free text, and spells look-alike letters in ASCII.
  const address = new URL(chosen.endpoint).origin;
  const table = parseBucketAddress(path).address;
  const bucket: BucketAccess = chosen;
  const takeProfile: Acceptance = (name) => {
    bucket.awsProfile = name.trim();
    return serviceSettings.shape.awsProfile.safeParse(bucket.awsProfile).success ? null : say`This is not the name of an AWS profile.`;
  };
  const takeSecret: Acceptance = (secret, token) => {
    bucket.secretAccessKey = secret.trim();
    bucket.sessionToken = token?.trim() || undefined;
    if (!bucketKeys.shape.secretAccessKey.safeParse(bucket.secretAccessKey).success) return say`This is not a secret access key.`;
    return bucketKeys.shape.sessionToken.safeParse(bucket.sessionToken).success ? null : say`This is not a session token.`;
  };
  const isGiven =
    chosen.accessKeyId === undefined
      ? await askSecret({ kind: 'aws-profile', table, address }, takeProfile)
      : await askSecret({ kind: 'bucket-secret', user: chosen.accessKeyId, address }, takeSecret);
  return isGiven ? { path, bucket } : null;
}
