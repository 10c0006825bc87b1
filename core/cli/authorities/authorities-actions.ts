/**
 * Implements `vouchsafe authorities ...`. An *authority* is one company's service that admits members and issues their decryption keys.
 * Each authority holds a *share* of the network's master secret, and a majority must work together. `split` divides the secret of a single
 * key service (PKG) among several companies. One company proposes a change, and it takes effect only with enough approvals.
 */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { english } from '../../base/sentence.ts';
import { ownNodeOf, setOwnNode } from '../../network/authority/own-node.ts';
import type { ProposalView } from '../../network/operations/operator-views.ts';
import { networkIn } from '../../platform/network-file/renewal.ts';
import type { AuthoritiesChange } from '../../program/operator/changes/authorities.ts';
import type { PkgSplit } from '../../program/operator/changes/pkg-split.ts';
import { type SurveyedAuthority, surveyAuthorities } from '../../program/operator/inspection/authorities.ts';
import { type HomeOptions, newLockOf } from '../homes/unlock.ts';
import { parseReach, type ReachOptions } from '../hosting/reach-options.ts';
import { argumentInvalid, hexArgument, reasonArgument, wholeNumber } from '../input/arguments.ts';
import { withOperator } from '../network/with-operator.ts';
import { command } from '../output/command-hints.ts';
import { iso } from '../output/formats.ts';
import { addEntries, addResult, formatMs, print, printFields, warn } from '../output/output.ts';

export async function list({ home }: Pick<HomeOptions, 'home'>): Promise<void> {
  const survey = await surveyAuthorities(home);
  const { members, threshold, mayFail } = survey;
  addResult('authorities list', survey);

  const width = Math.max(...members.map(({ name }) => name.length));
  for (const member of members)
    print(
      `${member.name.padEnd(width)}  ${describeState(member).padEnd(15)}  ${member.account}  ${new URL(member.url).origin}${member.isOwn ? '  (yours)' : ''}`,
    );
  const reserve =
    mayFail < 0
      ? 'Too few authorities are working, so the network cannot issue keys, admit members or decide disputed sales.'
      : `Further failures that the network can survive: ${mayFail || 'none'}.`;
  print(`The majority is ${threshold} of ${members.length}. ${reserve}`);

  if (members.length > 1 && members.some(({ isOwn }) => isOwn) && existsSync(join(home, 'pkg')) && (await ownNodeOf(home)) === null)
    warn('Your authority trusts every chain node in the network file. Select a node of your company with `vouchsafe authorities node`.');
  if (survey.handOverPending) {
    warn("The hand-over is incomplete. The network's first operator still controls the treasury or the validators alone.");
    warn('That operator must repeat its last `vouchsafe authorities change`, `authorities split` or `network create`.');
  }
  if (members.length === 2) warn('With two authorities, both must work. Add a third, so that the network survives the failure of one.');
  if (members.some(({ answers, hasShare }) => answers && !hasShare))
    warn('To give every authority a new key share, run `vouchsafe authorities change --renew`.');
  if (members.some(({ hasShare, ability }) => hasShare && ability === 'unable'))
    warn('`vouchsafe network health` says why an authority cannot work, and what to do.');
}

export async function change(options: HomeOptions & AuthoritiesChange): Promise<void> {
  const { add, remove, name, renew } = options;
  if ([add, remove, name, renew].every((option) => option === undefined))
    throw argumentInvalid('a change needs --add, --remove, --name or --renew');
  await propose(options, false);
}

export async function split(options: HomeOptions & PkgSplit): Promise<void> {
  const { backups = [] } = await propose(options, true);
  addResult('authorities split', { backups });
  if ((await networkIn(options.home)).network.earlier !== undefined)
    print('Requests from before the split get no new offers. Ask the buyers to publish them again.');
  warn(
    'Destroy every earlier backup or copy of the PKG or the network folder. Anyone who has one can decrypt all data, including future data.',
  );
  print(backups.length === 0 ? 'Vouchsafe has no record of such a backup, but some may exist.' : 'Known backups (there may be others):');
  for (const { path, savedAtMs } of backups) print(`  ${iso(savedAtMs)}  ${path}`);
}

async function propose(options: HomeOptions & AuthoritiesChange, split: boolean) {
  const { add = [], remove = [], name, renew = false } = options;
  const change = { add: [...add], remove: [...remove], renew, ...(name !== undefined && { name }) };
  const changed = await withOperator(options, (call) => call('ownNetwork.changeAuthorities', { change, split }));
  const { isNew, faulty, unfunded } = changed;
  addResult('authorities change', { isNew, faulty, unfunded: unfunded.map(({ account }) => account) });
  print(isNew ? 'The change is in effect.' : 'The change is already in effect.');
  await list(options);
  for (const company of faulty) warn(`The authority of ${company} sent invalid data. The change succeeded without that data.`);
  for (const { name, account } of unfunded)
    warn(`The authority of ${name} has no coins for fees. Send a coin to ${account} with \`vouchsafe network fund\`.`);
  print('Every company should now make a new backup and destroy its old ones. Old backups hold old key shares.');
  return changed;
}

function describeState({ answers, hasShare, ability }: SurveyedAuthority): string {
  if (!answers) return 'does not answer';
  return hasShare ? { able: 'works', unknown: 'answers', unable: 'cannot work' }[ability] : 'has no share';
}

export async function init(options: HomeOptions & ReachOptions & { readonly name: string; readonly port: string }): Promise<void> {
  const { home, name } = options;
  const plan = { name, port: wholeNumber(options.port, '--port'), ...parseReach(options) };
  await newLockOf(options, 'New passphrase for the folder of the company: ');
  const authority = await withOperator(options, (call) => call('ownNetwork.initAuthority', plan));
  addResult('authorities init', authority);
  printFields({ company: authority.name, address: authority.address });
  print('', `Run the authority with: ${command('network start', home)}`);
  print('Then give the whole address to the company that invites you.');
  print(`List its invitation with: ${command('authorities approve', home)}`);
}

/** Shows or sets the blockchain node that the company's authority trusts. */
export async function node(url: string | undefined, { home, reset }: { readonly home: string; readonly reset?: boolean }): Promise<void> {
  if (url !== undefined && reset) throw argumentInvalid('specify either an address or --reset');
  const isChange = url !== undefined || reset;
  if (isChange) await setOwnNode(home, url ?? null);
  const own = await ownNodeOf(home);
  addResult('authorities node', { node: own });
  printFields({ node: own ?? 'the nodes in the network file' });
  if (isChange) print('Restart the authority to apply this setting.');
}

const stateLabels = {
  waiting: 'waits for you',
  approved: 'approved by you',
  refused: 'refused by you',
  done: 'carried out',
  dropped: 'dropped',
  expired: 'expired',
};

/** Approves or refuses the proposal whose id is `text`. If `text` is undefined, lists the proposals instead. */
export async function approve(
  text: string | undefined,
  options: HomeOptions & { readonly refuse?: boolean; readonly reason?: string },
): Promise<void> {
  if (text === undefined && options.refuse) throw argumentInvalid('--refuse needs the id of a proposal');
  if (text === undefined && options.reason !== undefined) throw argumentInvalid('--reason needs the id of a proposal');
  const id = text === undefined ? undefined : hexArgument(text, 32, 'the id of a proposal');
  if (id !== undefined) {
    const outcome = options.refuse ? 'refused' : 'approved';
    const reason = options.reason === undefined ? {} : { reason: reasonArgument(options.reason) };
    const decided = await withOperator(options, (call) => call('ownNetwork.decideProposal', { id, outcome, ...reason }));
    addResult('authorities approve', decided);
    return printProposal(decided);
  }
  const approvals = await withOperator(options, (call) => call('ownNetwork.proposals', {}));
  addEntries('authorities approve', approvals);
  approvals.forEach(printProposal);
  if (!approvals.some(({ state }) => state === 'waiting')) print('No proposal needs your decision.');
}

function printProposal({ id, state, words, proposer, signed, waitsFor, needed, untilMs, remarks }: ProposalView): void {
  print(`${id}  ${stateLabels[state]}`);
  for (const line of english(words).split('\n')) print(`  ${line}`);
  const terms = `${needed} ${needed === 1 ? 'approval' : 'approvals'} by ${formatMs(untilMs)}`;
  const progress = ` It ${state === 'expired' ? 'needed' : 'needs'} ${terms}. Approved by: ${signed.join(', ') || 'nobody'}.`;
  print(`  Proposed by ${proposer}.${state === 'done' || state === 'dropped' ? '' : progress}`);
  const awaited = state === 'waiting' ? ['you', ...waitsFor] : waitsFor;
  if (awaited.length > 0) print(`  Waiting for: ${awaited.join(', ')}.`);
  for (const remark of remarks) print(`  ${english(remark)}`);
}
