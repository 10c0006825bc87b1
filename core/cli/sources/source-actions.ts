/** Implements `vouchsafe source ...`. */
import { resolve } from 'node:path';
import { english } from '../../base/sentence.ts';
import type { SourceView } from '../../operations/sources.ts';
import { argumentInvalid, wholeNumber } from '../arguments.ts';
import { addEntries, addResult, print, printFields, warn } from '../output.ts';
import { command, shellWord } from '../turns.ts';
import { type HomeOptions, withMember } from '../unlock.ts';

interface AddOptions extends HomeOptions {
  readonly preset?: string;
  readonly keepDays?: string;
  readonly keepMb?: string;
  readonly certificate?: string;
  readonly privateKey?: string;
}

const SERIES_PRINTED = 200;
const timeOf = (ms: number | null) => (ms === null ? null : new Date(ms).toISOString());

export async function add(name: string, address: string, options: AddOptions): Promise<void> {
  const { preset, keepDays, keepMb, certificate, privateKey } = options;
  if ((certificate === undefined) !== (privateKey === undefined))
    throw argumentInvalid('Give both --certificate and --private-key, or neither.');
  const request = {
    name,
    url: /^[a-z][a-z.+]+:\/\//i.test(address) ? address : resolve(address),
    preset,
    keepDays: keepDays === undefined ? undefined : wholeNumber(keepDays, '--keep-days', 1, 36_500),
    keepBytes: keepMb === undefined ? undefined : wholeNumber(keepMb, '--keep-mb', 1, 1e7) * 1e6,
    tls:
      certificate === undefined || privateKey === undefined ? undefined : { certificate: resolve(certificate), key: resolve(privateKey) },
  };
  const source = await withMember(options, (call) => call('source.add', request));
  addResult({ ...sourceJson(source), token: source.token });
  print(`The source ${source.name} was added: ${source.address}`);
  printToken(source);
  printTrouble(source, options.home);
  print(`See what arrives with: ${command(`source show ${shellWord(source.name)}`, options.home)}`);
}

export async function list(options: HomeOptions): Promise<void> {
  const sources = await withMember(options, (call) => call('source.list', {}));
  addEntries(sources.map(sourceJson));
  if (sources.length === 0) print('There are no sources.');
  for (const { name, state, address, series, readings, obstacle } of sources) {
    print(`${name}  ${state}  ${address}  ${series} series, ${readings} readings`);
    if (obstacle !== null) print(`  ${english(obstacle.what)}`);
  }
}

export async function show(name: string, words: readonly string[], options: HomeOptions): Promise<void> {
  const [source, { items }] = await withMember(options, (call) =>
    Promise.all([call('source.get', { name }), call('source.series', { name, search: words.join(' ') })]),
  );
  addResult({ ...sourceJson(source), series: items.map(({ lastMs, ...series }) => ({ ...series, lastAt: timeOf(lastMs) })) });
  printFields({
    Source: source.name,
    Address: source.address,
    State: source.state,
    Readings: source.readings === 0 ? 'none' : `${source.readings}, from ${timeOf(source.firstMs)} to ${timeOf(source.lastMs)}`,
    'Last arrival': timeOf(source.lastArrivalMs) ?? 'none',
    Journal: `${Math.ceil(source.bytes / 1e6)} MB of ${source.keepBytes / 1e6} MB, kept for ${source.keepDays} days`,
  });
  for (const { reason, count } of source.setAside) print(`${count} set aside: ${english(reason)}`);
  if (items.length > 0) print('');
  for (const { name, last, unit, lastMs, readings } of items.slice(0, SERIES_PRINTED))
    print(`${shellWord(name)}  ${last}${unit === null ? '' : ` ${unit}`}  at ${timeOf(lastMs)}, ${readings} readings`);
  if (items.length > SERIES_PRINTED) print(`There are ${items.length - SERIES_PRINTED} more series. Add words to search for them.`);
  printTrouble(source, options.home);
}

export async function token(name: string, options: HomeOptions): Promise<void> {
  const source = await withMember(options, (call) => call('source.renewToken', { name }));
  addResult({ ...sourceJson(source), token: source.token });
  if (source.token === null) print('This source has no token.');
  printToken(source);
}

export async function remove(name: string, options: HomeOptions): Promise<void> {
  await withMember(options, (call) => call('source.remove', { name }));
  addResult({ name, removed: true });
  print('The source was removed, and its readings were deleted.');
}

function sourceJson({ address, hasTls, series, firstMs, lastMs, lastArrivalMs, setAside, obstacle, ...source }: SourceView) {
  return {
    ...source,
    url: address,
    tls: hasTls,
    seriesCount: series,
    firstAt: timeOf(firstMs),
    lastAt: timeOf(lastMs),
    lastArrivalAt: timeOf(lastArrivalMs),
    setAside: setAside.map(({ reason, count }) => ({ reason: english(reason), count })),
    obstacle: obstacle && {
      code: obstacle.code,
      what: english(obstacle.what),
      consequence: english(obstacle.consequence),
      remedy: english(obstacle.remedy),
    },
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

function printTrouble({ state, obstacle }: SourceView, home: string): void {
  if (obstacle !== null) warn(...[obstacle.what, obstacle.consequence, obstacle.remedy].map(english));
  if (state === 'stopped') warn(`The source takes readings only while this runs: ${command('run', home)}`);
}
