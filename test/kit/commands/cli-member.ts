/** Members who trade on the command line. */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { expect } from 'vitest';
import { makeOpeningCheap } from '../runner/cheap-passphrase.ts';
import { type Run, vouchsafe } from './command-line.ts';

/** Returns a function that runs a command with `--json`. The command must succeed. */
export function jsonCli(run: Run) {
  return async (...args: string[]) => {
    const { code, output, errors } = await vouchsafe([...args, '--json'], run);
    expect(code, `${args.join(' ')}: ${errors}`).toBe(0);
    return JSON.parse(output);
  };
}

/** Returns a member, who types every command in `home`. */
export function memberAt(home: string, run: Run) {
  return { home, cli: (...args: string[]) => jsonCli(run)(...args, '--home', home) };
}

export type CliMember = ReturnType<typeof memberAt>;

/** Admits a member with 20 coins, whose home lies beside the folder `network`. */
export async function admit(network: string, operator: Run, name: string, program: Run): Promise<CliMember> {
  const member = memberAt(join(dirname(network), name), program);
  const { applicationId } = await member.cli('join', '--network', join(network, 'network.json'), '--name', name);
  await makeOpeningCheap(member.home, program.passphrase ?? '');
  await jsonCli(operator)('member', 'approve', applicationId, '--network-home', network);
  const { pseudonyms } = await member.cli('identity', 'enrol', '--count', '1');
  await jsonCli(operator)('network', 'fund', pseudonyms[0].address, '20', '--home', network);
  return member;
}

let imports = 0;

/** Imports a new file. Its temperatures have a unit that the buyer must convert, and so many digits that they are rounded. */
export async function draft({ home, cli }: CliMember): Promise<{ datasetId: string; file: string }> {
  const file = `${home}-${++imports}.csv`;
  const rows = Array.from({ length: 40 }, (_, row) => `2024-03-01T10:${10 + row}:00Z,${(60 + imports + row / 7).toFixed(12)}\n`);
  writeFileSync(file, `time,Temperature (°F)\n${rows.join('')}`);
  return { datasetId: (await cli('dataset', 'import', file)).datasetId, file };
}

function temperaturesIn(file: string): number[] {
  const [, ...rows] = readFileSync(file, 'utf8').trim().split('\n');
  return rows.map((row) => Number(row.split(',')[1]));
}

/** Records a draft with terms of use, and sells it through the catalogue and a request. The buyer must get the owner's readings. */
export async function sell(
  owner: CliMember,
  buyer: CliMember,
  { datasetId, file }: Awaited<ReturnType<typeof draft>>,
  { asking = [], recording = [] }: { readonly asking?: string[]; readonly recording?: string[] } = {},
): Promise<void> {
  const request = ['--title', 'Kühlung', '--column', 'Temperature', '--unit', 'Cel', '--between', '0', '40', '--price', '2'];
  const [{ requestId }] = await Promise.all([
    buyer.cli('request', 'publish', ...request, ...asking),
    owner.cli('dataset', 'publish', datasetId, ...recording),
  ]);
  writeFileSync(`${file}.terms`, 'For maintenance only.');
  const { terms } = await owner.cli('terms', 'set', datasetId, '--file', `${file}.terms`);
  await owner.cli('listing', 'add', datasetId, '--title', 'Cooling');
  expect(await buyer.cli('catalogue', 'list')).toContainEqual(expect.objectContaining({ datasetId, title: 'Cooling', terms }));
  expect(await owner.cli('request', 'browse')).toContainEqual(expect.objectContaining({ requestId }));

  const { offerId } = await owner.cli('offer', 'make', requestId, datasetId, '--columns', '2');
  expect(await buyer.cli('request', 'offers', requestId)).toMatchObject([
    { offerId, terms, extent: { rows: 40 }, columns: [{ unit: '[degF]', rounded: true }] },
  ]);
  await buyer.cli('purchase', 'accept', offerId, '--terms', terms);
  expect(await buyer.cli('purchase', 'confirm', offerId)).toMatchObject({ state: 'ended', outcome: 'paid' });
  await buyer.cli('purchase', 'save', offerId, `${file}.copy`);
  expect(temperaturesIn(`${file}.copy`)).toEqual(temperaturesIn(file).map((value) => expect.closeTo(value, 5)));
  expect(await owner.cli('offer', 'list')).toContainEqual(expect.objectContaining({ offerId, state: 'paid' }));
}
