/**
 * Implements `vouchsafe node close-chain` and `vouchsafe node auditor add|list|remove`, which control who can read the network's
 * blockchain. Once the chain is *closed*, readers need a short-lived token, which members fetch automatically.
 * An *auditor* is an outsider who gets an access file for this purpose.
 */
import { resolve } from 'node:path';
import { AUDITOR_DAYS_MAX, type Auditor } from '../../platform/rules/chain/auditors.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { argumentInvalid, hexArgument, statedNameArgument, wholeNumber } from '../input/arguments.ts';
import { withOperator } from '../network/with-operator.ts';
import { command } from '../output/command-hints.ts';
import { addEntries, addResult, formatMs, print } from '../output/output.ts';

export async function closeChain(options: HomeOptions): Promise<void> {
  const { isNew } = await withOperator(options, (call) => call('ownNetwork.closeChain', {}));
  addResult('node close-chain', { changed: isNew });
  print(isNew ? 'The chain is closed. Only members, services and auditors can read it.' : 'The chain is closed already.');
}

export async function addAuditor(options: HomeOptions & Readonly<Record<'for' | 'out' | 'days', string>>): Promise<void> {
  if (options.out === '') throw argumentInvalid('name a file for --out');
  const name = statedNameArgument(options.for, '--for');
  const days = wholeNumber(options.days, '--days', 1, AUDITOR_DAYS_MAX);
  const added = await withOperator(options, (call) => call('ownNetwork.addAuditor', { name, days, path: resolve(options.out) }));
  addResult('node auditor add', added);
  print(
    describeAuditor(added),
    `Send ${added.path} and the network's genesis.json only to the auditor. Anybody who has the file can read all trades.`,
    `The auditor runs: vouchsafe verify --block 1 --genesis genesis.json --node ${added.node} --access FILE`,
  );
}

export async function listAuditors(options: HomeOptions): Promise<void> {
  const { auditors } = await withOperator(options, (call) => call('ownNetwork.chainReaders', {}));
  addEntries('node auditor list', auditors);
  if (auditors.length === 0)
    print(`No auditor has access. Add one with: ${command('node auditor add --for NAME --out FILE', options.home)}`);
  for (const auditor of auditors) print(describeAuditor(auditor));
}

export async function removeAuditor(id: string, options: HomeOptions): Promise<void> {
  const auditorId = hexArgument(id, 8, 'the id of an auditor');
  const { name } = await withOperator(options, (call) => call('ownNetwork.removeAuditor', { auditorId }));
  addResult('node auditor remove', { auditorId, name });
  print(`The access of ${JSON.stringify(name)} ends within ten minutes.`);
}

function describeAuditor({ auditorId, name, expiresAtMs }: Auditor): string {
  return `${auditorId}  ${JSON.stringify(name)}  until ${formatMs(expiresAtMs)}`;
}
