/**
 * Validates the settings of a new or changed source, and builds the record to store.
 * A source collects readings from a folder, from an MQTT broker or OPC UA server (`machine` in the code), or as a *listener* to which other
 * programs send them. A new source also gets a key that encrypts its readings, and a listener gets an access token.
 */

import { hash, randomBytes } from 'node:crypto';
import { AppError } from '../../base/app-error.ts';
import { sourceDefaults } from '../../base/defaults.ts';
import { say } from '../../base/sentence.ts';
import type { RequestOf } from '../../platform/operations/table.ts';
import type { Documents } from '../../platform/rules/documents/documents.ts';
import { randomKey } from '../../platform/system/keyed-file.ts';
import { importPresets } from '../../trade/datasets/import-presets.ts';
import { requirePreset } from '../../trade/operations/datasets.ts';
import { type Connections, isSameClient, type Machine, machineOf, validateNewAddress } from './connections.ts';
import { kindAt, loadKind } from './connectors/kinds.ts';
import { addressInvalid, choiceInvalid } from './connectors/source-kind.ts';
import { mergeAccessForAddress } from './machine-access.ts';
import { type StoredMachine, type StoredSource, storedSources } from './stored-sources.ts';

/**
 * Creates an access token and its hash, if this kind of source uses one.
 * The token is hexadecimal, so it needs no escaping in a configuration file or on a command line.
 */
export async function newToken(kind: StoredSource['kind']): Promise<{ token: string | null; tokenHash: string | null }> {
  const token = (await loadKind(kind)).hasToken ? randomBytes(24).toString('hex') : null;
  return { token, tokenHash: token && hash('sha256', token) };
}

/**
 * Validates the request, and returns the new source's record and its access token, if it has one. Stores nothing.
 * @throws AppError `SOURCE_EXISTS`, `SOURCE_ADDRESS_INVALID`, `SOURCE_CHOICE_INVALID`, `PRESET_UNKNOWN`
 */
export async function newSource(documents: Documents, request: RequestOf<'source.add'>, connections: Connections) {
  const { name, url, tls, preset, keepDays = sourceDefaults.keepDays, keepBytes = sourceDefaults.keepBytes, ...choice } = request;
  const others = await storedSources(documents);
  if (others.some((other) => other.name === name))
    throw new AppError('SOURCE_EXISTS', {
      what: say`There is already a source "${name}".`,
      consequence: 'Nothing was done.',
      remedy: 'Choose another name. If you only need to replace a lost access token, make a new token for the existing source.',
    });

  const found = await kindAt(url);
  if (found === undefined)
    throw addressInvalid(
      say`This kind of address is not known.`,
      say`Give a folder, or an address that begins with opc.tcp://, mqtts://, mqtt://, wss:// or influx://.`,
    );
  const kind = found.name;
  if (found.explore && (tls !== undefined || preset !== undefined))
    throw choiceInvalid(say`A preset or a listener's certificate does not apply to this address.`, say`Leave it out.`);
  if (!found.explore && Object.values(choice).some((value) => value !== undefined))
    throw choiceInvalid(say`A login or a choice of values applies only to a broker or an OPC UA server.`, say`Leave it out.`);
  if (preset !== undefined) requirePreset(await importPresets(documents), preset);

  const address = await found.check({ address: url, tls });
  const machine = found.explore ? await mergeMachineSettings({ kind, address, access: {} }, address, choice, connections) : undefined;
  const { token, tokenHash } = await newToken(kind);
  const id = randomBytes(8).toString('hex');
  const source: StoredSource = { name, id, key: randomKey(), kind, address, tokenHash, keepDays, keepBytes, uses: [] };
  if (tls) source.tls = tls;
  if (machine) source.machine = machine;
  if (preset !== undefined) source.preset = preset;
  requireNoDuplicate(source, others);
  return { source, token };
}

/** Throws if the source duplicates another. Several sources may read from one broker or server, but not with the same client id. */
function requireNoDuplicate(source: StoredSource, all: readonly StoredSource[]): void {
  for (const other of all.filter(({ id }) => id !== source.id)) {
    if (source.machine === undefined && other.address === source.address && other.preset === source.preset)
      throw addressInvalid(say`The source "${other.name}" already has this address.`, 'Use that source, or choose another address.');
    if (source.machine !== undefined && isSameClient(other, machineOf(source)))
      throw choiceInvalid(say`The source "${other.name}" already has this client id.`, say`Choose another client id.`);
  }
}

export type SourceChange = Omit<RequestOf<'source.change'>, 'name'>;

/**
 * Returns the source with `change` applied. A listener must be stopped first, because checking its address needs its port.
 * @throws AppError `SOURCE_*`, `MACHINE_*`
 */
export async function changedSource(
  documents: Documents,
  before: StoredSource,
  change: SourceChange,
  connections: Connections,
): Promise<StoredSource> {
  const { url, tls = before.tls, keepDays = before.keepDays, keepBytes = before.keepBytes, ...choice } = change;
  if (change.tls !== undefined && before.tokenHash === null)
    throw choiceInvalid(say`A preset or a listener's certificate does not apply to this address.`, say`Leave it out.`);
  const address = await validateNewAddress(before.kind, { address: url ?? before.address, tls });
  const after: StoredSource = { ...before, address, tls, keepDays, keepBytes };

  const { access = {}, ...settings } = choice;
  const { checkChoice } = await loadKind(before.kind);
  if (before.machine === undefined && checkChoice !== undefined && settings.rules !== undefined) {
    checkChoice({ picks: [], rules: settings.rules });
    after.rules = settings.rules;
    settings.rules = undefined;
  }

  const isForMachine = [...Object.values(access), ...Object.values(settings)].some((value) => value !== undefined);
  if (before.machine !== undefined || isForMachine)
    after.machine = await mergeMachineSettings(machineOf(before), address, choice, connections);
  requireNoDuplicate(after, await storedSources(documents));
  return after;
}

/**
 * Returns the broker's or server's settings with `change` applied. Settings that `change` omits keep their values.
 * @throws AppError `SOURCE_CHOICE_INVALID`
 */
async function mergeMachineSettings(
  before: Machine & Partial<StoredMachine>,
  address: string,
  change: Omit<SourceChange, 'url' | 'tls' | 'keepDays' | 'keepBytes'>,
  connections: Connections,
): Promise<StoredMachine> {
  const { connectionId, access: given, historyFromMs = before.historyFromMs, rebirth = before.rebirth } = change;
  if (connectionId !== undefined && given !== undefined)
    throw choiceInvalid(
      say`The connection that you tested already has a login, so you cannot give another one.`,
      say`Use either the tested connection or a new login, but not both.`,
    );

  const from = connectionId === undefined ? before : connections.tested(connectionId, address);
  const timeField = change.timeField === null ? undefined : (change.timeField ?? from.timeField);
  const picks = [...new Set(change.picks ?? before.picks)];
  const rules = change.rules ?? from.rules ?? before.rules;
  const access = await mergeAccessForAddress(address, from, given);
  const choice = { picks, timeField, historyFromMs, rules, rebirth };
  (await loadKind(before.kind)).checkChoice?.({ ...choice, clientId: access.clientId, alpn: access.alpn });
  if ((change.historyFromMs ?? 0) > Date.now())
    throw choiceInvalid(say`The start of the history lies in the future.`, say`Choose an earlier time.`);

  // `picks` are the ids of the variables that the user has chosen to record. A pin is a description by which a variable is found again if
  // its id changes. Pin only the new picks, because the id of an earlier pick may name another variable by now.
  const earlier = new Set(before.picks);
  const added = picks.filter((pick) => !earlier.has(pick));
  const pins = connectionId === undefined ? [] : await connections.pin(connectionId, added);
  const ids = new Map(pins.map(({ id }, index) => [added[index], id]));
  choice.picks = [...new Set(picks.map((pick) => ids.get(pick) ?? pick))];
  return { access, ...choice, pins: pins.length === 0 ? before.pins : [...(before.pins ?? []), ...pins] };
}
