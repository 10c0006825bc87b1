/**
 * Manages the temporary connections with which a user tests and browses an MQTT broker or an OPC UA server, while setting up a source (a
 * permanent connection that records readings).
 * Each connection runs in a child process, is kept only in memory, and ends when it has been idle for a while.
 * Invariant: a login is sent only to the address for which it was given.
 */

import { randomBytes, X509Certificate } from 'node:crypto';
import { AppError } from '../../base/app-error.ts';
import { say } from '../../base/sentence.ts';
import { createQueue } from '../../base/task-queue.ts';
import { viewOfError } from '../../platform/hosting/link.ts';
import type { Handlers } from '../../platform/member/work/member-context.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import { type Documents, singleDocument } from '../../platform/rules/documents/documents.ts';
import { writeFileAtomically } from '../../platform/system/atomic-file.ts';
import { ExplorerChild } from './connectors/explorer-child.ts';
import { kindAt, loadKind, type SourceKindName } from './connectors/kinds.ts';
import { describeServerCertificate, failedStep } from './connectors/machine-errors.ts';
import type { Pin } from './connectors/pins.ts';
import { addressInvalid, choiceInvalid, type KeyPair, type SourceAddress } from './connectors/source-kind.ts';
import { mergeAccessForAddress } from './machine-access.ts';
import { type ConnectionView, certificateView, type machineOperations, type RuleView } from './operations/machines.ts';
import { keyPair, requireSource, type StoredAccess, type StoredSource, storedSources } from './stored-sources.ts';

const IDLE_MS = 10 * 60_000;
/** Each connection is a process, so their number is limited. Opening one more ends the least recently used. */
const CONNECTIONS_MAX = 4;

/** The settings for connecting to one broker or server. */
export interface Machine {
  readonly kind: SourceKindName;
  readonly address: string;
  readonly access: StoredAccess;
  readonly timeField?: string | undefined;
  readonly rules?: RuleView[] | undefined;
}

interface Connection extends Machine {
  readonly child: ExplorerChild;
  readonly idle: NodeJS.Timeout;
  failure?: unknown;
}

export class Connections {
  readonly ownCertificate: ReturnType<typeof ownCertificate>;
  readonly #documents: Documents;
  readonly #freeClientId: () => Promise<unknown>;
  /** In the order of their last use. */
  readonly #open = new Map<string, Connection>();
  /** Increases when all connections end. A connection that was still being prepared then does not open. */
  #generation = 0;

  /**
   * An MQTT broker allows only one client for each client id.
   * `freeClientId` therefore pauses the sources whose client id a temporary connection uses (see {@link rivalsOf}).
   */
  constructor(documents: Documents, freeClientId: () => Promise<unknown>) {
    this.#freeClientId = freeClientId;
    this.#documents = documents;
    this.ownCertificate = ownCertificate(documents);
  }

  readonly handlers: Handlers<keyof typeof machineOperations> = {
    'source.connect': (request, { signal }) => this.#connect(request, signal),
    'source.browse': async ({ connectionId, parent, ...query }) => this.#requireWorking(connectionId).child.ask('browse', parent, query),
    'source.watch': async ({ connectionId, ids }) => this.#requireWorking(connectionId).child.ask('watch', ids),
    'source.preview': async ({ connectionId, id, rules }) => this.#requireWorking(connectionId).child.ask('preview', id, rules),
    'source.disconnect': async ({ connectionId }) => {
      await (connectionId === undefined ? this.endAll() : this.#end(connectionId));
      return {};
    },
    'source.certificate': async ({ path = null }) => {
      const own = await this.ownCertificate();
      if (path !== null) await saveCertificate(own, path);
      return { ...ownCertificateView(own), path };
    },
  };

  /** Returns the tested settings for a source at `address`. @throws AppError `CONNECTION_ENDED`, or the connection's own error */
  tested(connectionId: string, address: string): Machine {
    const connection = this.#requireWorking(connectionId);
    if (connection.address === address) return connection;
    throw addressInvalid(say`You tested the connection with another address than this one.`, say`Test this address first.`);
  }

  /**
   * Returns a pin for each variable's id: a description by which the variable is found again if its id changes.
   * Returns none if this kind of source has no pins.
   */
  async pin(connectionId: string, ids: readonly string[]): Promise<Pin[]> {
    return ids.length === 0 ? [] : this.#requireWorking(connectionId).child.ask('pin', ids);
  }

  async certificateFor(kind: SourceKindName, child?: ExplorerChild): Promise<KeyPair | undefined> {
    return (await loadKind(kind)).makeOwnCertificate && this.ownCertificate(child);
  }

  /**
   * Returns the ids of the connections that use the source's MQTT client id.
   * They conflict with the source, because a broker allows only one client for each id.
   */
  rivalsOf(source: StoredSource): string[] {
    return [...this.#open].filter(([, open]) => open.failure === undefined && isSameClient(source, open)).map(([id]) => id);
  }

  async endRivalsOf(source: StoredSource): Promise<void> {
    await Promise.all(this.rivalsOf(source).map((id) => this.#end(id)));
  }

  async endAll(): Promise<void> {
    this.#generation++;
    await Promise.all([...this.#open.keys()].map((id) => this.#end(id)));
  }

  async #connect({ to, access: given, timeField, rules }: RequestOf<'source.connect'>, signal?: AbortSignal): Promise<ConnectionView> {
    const generation = this.#generation;
    const before = await this.#machineAt(to);
    const { kind } = before;
    const address = 'source' in to && to.url !== undefined ? await validateNewAddress(kind, { address: to.url }) : before.address;
    const access = await mergeAccessForAddress(address, before, given);

    if ('connectionId' in to) await this.#end(to.connectionId);
    while (this.#open.size >= CONNECTIONS_MAX) await this.#end(this.#open.keys().next().value as string);
    if (generation !== this.#generation) throw connectionEnded();
    signal?.throwIfAborted();

    const connectionId = randomBytes(12).toString('hex');
    const end = () => void this.#end(connectionId);
    const connection: Connection = {
      kind,
      address,
      access,
      child: new ExplorerChild(),
      idle: setTimeout(end, IDLE_MS).unref(),
      timeField: timeField === null ? undefined : (timeField ?? before.timeField),
      rules: rules ?? before.rules,
    };
    this.#open.set(connectionId, connection);

    signal?.addEventListener('abort', end);
    try {
      if (access.clientId !== undefined) await this.#freeClientId();
      return { connectionId, kind, address, ...(await this.#test(connection)) };
    } catch (error) {
      const wasEnded = !this.#open.has(connectionId);
      await this.#end(connectionId);
      signal?.throwIfAborted();
      throw wasEnded ? connectionEnded() : error;
    } finally {
      signal?.removeEventListener('abort', end);
    }
  }

  async #test(connection: Connection): Promise<Omit<ConnectionView, 'connectionId' | 'kind' | 'address'>> {
    const { kind, address, access, timeField, rules, child } = connection;
    const pair = await this.certificateFor(kind, child);
    const own = pair === undefined ? null : ownCertificateView(pair);
    const isClientIdInUse = (await storedSources(this.#documents)).some((source) => isSameClient(source, connection));
    try {
      const { isEncrypted } = await child.ask('open', kind, { address, ...access, timeField, rules, own: pair, isClientIdInUse });
      return { failure: null, toConfirm: null, isEncrypted, own };
    } catch (failure) {
      const step = failedStep(failure);
      if (step === undefined) throw failure;
      connection.failure = failure;
      await child.close();
      const error = viewOfError(failure);
      return { failure: { step, error }, toConfirm: certificateView.safeParse(error.data).data ?? null, isEncrypted: false, own };
    }
  }

  async #machineAt(to: RequestOf<'source.connect'>['to']): Promise<Machine> {
    if ('connectionId' in to) return this.#touch(to.connectionId);
    if ('source' in to) return machineOf(await requireSource(this.#documents, to.source));
    const kind = await kindAt(to.url);
    if (kind?.explore !== undefined) return { kind: kind.name, address: await kind.check({ address: to.url }), access: {} };
    const remedy = say`Give an address that begins with opc.tcp://, mqtts://, mqtt:// or wss://.`;
    throw addressInvalid(say`This kind of address is not known.`, remedy);
  }

  #touch(id: string): Connection {
    const connection = this.#open.get(id);
    if (connection === undefined) throw connectionEnded();
    this.#open.delete(id);
    this.#open.set(id, connection);
    connection.idle.refresh();
    return connection;
  }

  #requireWorking(id: string): Connection {
    const connection = this.#touch(id);
    if (connection.failure !== undefined) throw connection.failure;
    return connection;
  }

  async #end(id: string): Promise<void> {
    const connection = this.#open.get(id);
    this.#open.delete(id);
    clearTimeout(connection?.idle);
    await connection?.child.close();
  }
}

/** Returns a stored source's connection settings. @throws AppError `SOURCE_CHOICE_INVALID` */
export function machineOf({ name, kind, address, machine }: StoredSource): Machine {
  if (machine !== undefined) return { kind, address, ...machine };
  const what = say`The source "${name}" does not connect to a broker or an OPC UA server.`;
  throw choiceInvalid(what, 'Look at the list of sources, and check the name.');
}

export function isSameClient({ address, machine }: StoredSource, other: Machine): boolean {
  const { clientId } = other.access;
  return clientId !== undefined && clientId === machine?.access.clientId && new URL(address).hostname === new URL(other.address).hostname;
}

/** Checks another address for a stored source. @throws AppError `SOURCE_ADDRESS_INVALID`, `SOURCE_CHOICE_INVALID` */
export async function validateNewAddress(kind: SourceKindName, given: SourceAddress): Promise<string> {
  const found = await kindAt(given.address);
  if (found?.name === kind) return found.check(given);
  throw choiceInvalid(
    say`The new address is for another kind of source. For example, an OPC UA source cannot switch to an MQTT broker.`,
    say`Check the address, or add a new source for it.`,
  );
}

function connectionEnded(): AppError {
  return new AppError('CONNECTION_ENDED', {
    what: 'The connection to the machine has ended.',
    consequence: 'Nothing was changed.',
    remedy: 'Test the connection again.',
  });
}

const certificateDocument = singleDocument('source-certificate', keyPair);

/**
 * Manages the client certificate with which this home identifies itself to OPC UA servers when it reads a machine's data.
 * All connections of the home share one certificate. It is created on first use, and its key is stored encrypted.
 * Returns a function that loads the home's certificate, or creates it in a child process.
 * A caller that already has such a process passes it as `child`, which avoids starting another.
 */
function ownCertificate(documents: Documents): (child?: ExplorerChild) => Promise<KeyPair> {
  const mutex = createQueue();
  return (child) =>
    mutex(async () => {
      const stored = await documents.load(certificateDocument);
      if (stored) return stored;
      const maker = child ?? new ExplorerChild();
      try {
        const made = await maker.ask('makeOwnCertificate', 'opcua');
        await documents.save(certificateDocument, made);
        return made;
      } finally {
        if (child === undefined) await maker.close();
      }
    });
}

function ownCertificateView({ certificate }: KeyPair) {
  return { ...describeServerCertificate(certificate), pem: certificate };
}

/** Writes the certificate without its key. Most servers want DER, so only a name that ends in `.pem` gives PEM. */
async function saveCertificate({ certificate }: KeyPair, path: string): Promise<void> {
  await writeFileAtomically(path, /\.pem$/i.test(path) ? Buffer.from(certificate) : new X509Certificate(certificate).raw);
}
