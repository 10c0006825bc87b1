/**
 * Implements `vouchsafe source add|change|list|show|token|remove`. A *source* collects readings from an OPC UA server, an MQTT broker, a
 * folder, or a listener for InfluxDB writes. It stores them in its *journal* in the home, with one *series* per sensor.
 */
import { resolve } from 'node:path';
import { english } from '../../base/sentence.ts';
import { kindAt } from '../../features/sources/connectors/kinds.ts';
import type { SourceView } from '../../features/sources/operations/sources.ts';
import { matches } from '../../platform/operations/page.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, wholeNumber } from '../input/arguments.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { counted, isoOrNull } from '../output/formats.ts';
import { describeHealth } from '../output/health-text.ts';
import { addEntries, addResult, print, printFields } from '../output/output.ts';
import {
  type ChoiceOptions,
  isUrl,
  parseKeyPair,
  parseMachineChoice,
  parseTimeField,
  readAccess,
  withConnection,
} from './machine-options.ts';
import { printGaps, printProblems, printTrouble, ruleText, sourceFields } from './source-output.ts';

interface LimitOptions {
  readonly keepDays?: string | false;
  readonly keepMb?: string;
}

interface AddOptions extends ChoiceOptions, LimitOptions {
  readonly preset?: string;
}

interface ChangeOptions extends ChoiceOptions, LimitOptions {
  readonly address?: string;
  readonly all?: boolean;
}

const SERIES_PRINTED = 200;

export async function add(name: string, address: string, options: AddOptions): Promise<void> {
  const { preset, home } = options;
  const url = isUrl(address) ? address : resolve(address);
  const request = {
    name,
    url,
    preset,
    ...parseMachineChoice(options),
    timeField: parseTimeField(options) ?? undefined,
    ...parseLimits(options),
  };

  const isMachine = (await kindAt(url))?.explore !== undefined;
  if (!isMachine) refuseLogin(options);
  const [access, tls] = isMachine ? [await readAccess(options), undefined] : [undefined, parseKeyPair(options)];
  const source = await withMember(options, (call) =>
    access === undefined || !options.test
      ? call('source.add', { ...request, access, tls })
      : withConnection(call, { to: { url }, access }, home, ({ connectionId }) => call('source.add', { ...request, connectionId })),
  );

  addResult('source add', sourceFields(source, options.home));
  print(`The source ${source.name} was added: ${source.address}`);
  printToken(source);
  printTrouble(source, options.home);
  print(`See what arrives with: ${command(`source show ${shellWord(source.name)}`, options.home)}`);
}

function parseLimits({ keepDays, keepMb }: LimitOptions): { keepDays?: number | null; keepBytes?: number } {
  return {
    ...(keepDays !== undefined && { keepDays: keepDays === false ? null : wholeNumber(keepDays, '--keep-days', 1, 36_500) }),
    ...(keepMb !== undefined && { keepBytes: wholeNumber(keepMb, '--keep-mb', 1, 1e7) * 1e6 }),
  };
}

function describeJournal({ bytes, keepBytes, keepDays }: SourceView): string {
  return `${Math.ceil(bytes / 1e6)} MB of ${keepBytes / 1e6} MB, ${keepDays === null ? 'no age limit' : `kept for ${counted(keepDays, 'day')}`}`;
}

function refuseLogin({ user, passwordFd, authority, fingerprint, unencrypted, clientId, alpn }: ChoiceOptions): void {
  if ([user, passwordFd, authority, fingerprint, unencrypted, clientId, alpn].some((value) => value !== undefined))
    throw argumentInvalid('a login applies only to the address of an OPC UA server or a broker');
}

export async function change(name: string, options: ChangeOptions): Promise<void> {
  if (options.all && options.pick !== undefined) throw argumentInvalid('give --all or --pick, but not both');
  const { address } = options;
  const url = address === undefined || isUrl(address) ? address : resolve(address);
  const limits = parseLimits(options);
  const choice = { url, ...parseMachineChoice(options), ...(options.all && { picks: [] }), timeField: parseTimeField(options) };
  const request = { name, ...choice, ...limits };
  const changesLimits = Object.keys(limits).length > 0;
  const access = await readAccess(options);
  const source = await withMember(options, async (call) => {
    const tls = parseKeyPair(options);
    if ((url !== undefined || tls !== undefined || changesLimits) && (await call('source.get', { name })).machine === null) {
      refuseLogin(options);
      return call('source.change', { ...request, tls });
    }
    // New limits alone do not concern the machine, which may be switched off.
    const isOnlyLimits = changesLimits && Object.values({ ...choice, ...access }).every((value) => value === undefined);
    if (!options.test || isOnlyLimits) return call('source.change', { ...request, access });
    return withConnection(call, { to: { source: name, url }, access }, options.home, ({ connectionId }) =>
      call('source.change', { ...request, connectionId }),
    );
  });
  addResult('source change', sourceFields(source, options.home));
  print(`The source ${source.name} was changed. ${changesLimits ? `Journal: ${describeJournal(source)}.` : 'Its readings stay.'}`);
  printTrouble(source, options.home);
}

export async function list(options: HomeOptions): Promise<void> {
  const sources = await withMember(options, (call) => call('source.list', {}));
  const entries = sources.map((source) => sourceFields(source, options.home));
  addEntries('source list', entries);
  if (sources.length === 0) print('There are no sources.');
  for (const { name, state, address, series, readings, obstacle, health } of sources) {
    print(`${name}  ${state}  ${address}  ${series} series, ${counted(readings, 'reading')}`);
    print(`  ${describeHealth(health)}`);
    if (obstacle !== null && health.cause === 'not-running') print(`  ${english(obstacle.what)}`);
  }
}

export async function show(name: string, searchTerms: readonly string[], options: HomeOptions): Promise<void> {
  const [source, { items }] = await withMember(options, (call) =>
    Promise.all([call('source.get', { name }), call('source.series', { name, search: searchTerms.join(' ') })]),
  );
  addResult('source show', { ...sourceFields(source, options.home), seriesList: items });

  printFields({
    Source: source.name,
    Address: source.address,
    ...(source.machine && machineFields(source.machine)),
    State: source.problems.some(({ isOpen }) => isOpen) ? `${source.state}, with open questions` : source.state,
    Health: describeHealth(source.health),
    Readings: source.readings === 0 ? 'none' : `${source.readings}, from ${isoOrNull(source.firstMs)} to ${isoOrNull(source.lastMs)}`,
    'Last arrival': isoOrNull(source.lastArrivalMs) ?? 'none',
    Journal: describeJournal(source),
  });
  print(...source.facts.map(english));
  for (const rule of source.rules) print(`Rule: ${ruleText(rule)}`);
  for (const { series, from } of source.continued) print(`${shellWord(series)} is continued from ${shellWord(from)}`);
  for (const { reason, count } of source.setAside) print(`${count} set aside: ${english(reason)}`);
  if (items.length > 0) print('');
  for (const { name, last, unit, lastMs, readings } of items.slice(0, SERIES_PRINTED))
    print(`${shellWord(name)}  ${last}${unit === null ? '' : ` ${unit}`}  at ${isoOrNull(lastMs)}, ${counted(readings, 'reading')}`);
  if (items.length > SERIES_PRINTED) print(`There are ${items.length - SERIES_PRINTED} more series. Add words to search for them.`);
  printGaps(source);
  const found = source.problems.filter(({ series }) => matches(searchTerms.join(' '), series ?? ''));
  printProblems(source, found, options.home);
  const isPrinted = source.obstacle?.code === 'SOURCE_QUESTION' && searchTerms.length === 0;
  printTrouble(isPrinted ? { ...source, obstacle: null } : source, options.home);
}

export async function token(name: string, options: HomeOptions): Promise<void> {
  const source = await withMember(options, (call) => call('source.renewToken', { name }));
  addResult('source token', sourceFields(source, options.home));
  if (source.token === null) print('This source has no token.');
  printToken(source);
}

export async function remove(name: string, options: HomeOptions): Promise<void> {
  await withMember(options, (call) => call('source.remove', { name }));
  addResult('source remove', { name, removed: true });
  print('The source was removed, and its readings were deleted.');
}

function machineFields({ user, hasIdentity, fingerprint, picks, timeField, clientId, alpn, rebirth }: NonNullable<SourceView['machine']>) {
  return {
    Login: [user, hasIdentity && 'a certificate'].filter(Boolean).join(' and ') || 'none',
    ...(fingerprint !== null && { Fingerprint: fingerprint }),
    Values: picks.length === 0 ? 'all' : `${picks.length} chosen`,
    ...(timeField !== null && { 'Time field': timeField }),
    ...(clientId !== null && { 'Client id': clientId }),
    ...(alpn !== null && { ALPN: alpn }),
    ...(rebirth && { Rebirth: 'may be requested' }),
  };
}

function printToken({ address, hasTls, token }: SourceView & { readonly token: string | null }): void {
  if (token === null) return;
  print(
    "The token is shown only this once. Add this to Telegraf's configuration:",
    '',
    '[[outputs.influxdb_v2]]',
    `  urls = ["${address.replace('influx', hasTls ? 'https' : 'http')}"]`,
    `  token = "${token}"`,
    '  organization = "vouchsafe"',
    '  bucket = "vouchsafe"',
    '',
  );
}
