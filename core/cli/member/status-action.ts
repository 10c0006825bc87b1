/**
 * Implements `vouchsafe status`. It shows a member which of the network's services answer, and any warnings.
 * It also shows whether data is flowing from the member's machines (sources), to its buyers (feeds), and from its sellers (subscriptions).
 */

import { english } from '../../base/sentence.ts';
import { connectionParts, explainParts } from '../../platform/operations/connection.ts';
import { networkNeeded } from '../../platform/rules/network/network-needed.ts';
import { needsAttention } from '../../program/operations/reconciliation.ts';
import { undecidedUploadLines } from '../datasets/watch-actions.ts';
import { alarmLines } from '../fleets/alarm-text.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { suspensionLines } from '../listings/listing-text.ts';
import { reconciliationLabels } from '../network/reconcile-action.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { describeFlow } from '../output/health-text.ts';
import { addResult, formatMs, formatSeconds, print, printFields } from '../output/output.ts';
import { connectionTestFields, problemLines } from './connection-test.ts';
import { looksStandalone } from './standalone-home.ts';

const chainLabels = {
  current: 'answers',
  busy: 'is busy',
  offline: 'does not answer',
  reading: 'answers, and its history is still being read',
  unknown: 'has not answered yet',
};

const unknownCircuitsLines = [
  'Warning: the network asks for proof programs that are not part of this version of Vouchsafe.',
  'Vouchsafe does not run them, so they get none of your data. However, your requests, offers and deliveries fail, including free shares.',
  'Update Vouchsafe, but not with an installer from the operator. If the warning stays, tell the operator.',
];

const consentLines = (addresses: readonly string[], home: string) => [
  `The network lists addresses that lead to this computer or into your company's network: ${addresses.join(', ')}.`,
  'Vouchsafe connects there only with your consent. Ask your IT department whether servers of this network run there.',
  `If so, run: ${command(`network allow ${addresses.map(shellWord).join(' ')}`, home)}`,
];

export async function showStatus(options: HomeOptions & { readonly dismiss?: string }): Promise<void> {
  const answers = await withMember(options, async (call) => {
    if (options.dismiss !== undefined) await call('network.dismissWarning', { company: options.dismiss.slice(0, 80) });
    if (looksStandalone(options.home)) throw networkNeeded();
    const [status, test] = await Promise.all([call('network.status', { readsClock: true }), call('network.testConnection', {})]);
    return {
      status,
      test,
      verification: await call('network.verification', {}),
      freshness: await call('network.freshness', {}),
      entries: await call('health.list', {}),
      reconciliation: await call('reconciliation.get', {}),
      suspended: (await call('listing.mine', {})).items.filter(({ suspended }) => suspended),
      alarms: await call('alarm.list', { onlyCurrent: true }),
      watched: await call('watch.get', {}),
    };
  });

  const { status, test, verification, entries, reconciliation } = answers;
  const { state, checkedAtMs } = answers.freshness;
  const { addressesToAllow } = status;
  addResult('status', {
    ...status,
    alarms: answers.alarms,
    connectionTest: connectionTestFields(test),
    chain: state === 'unknown' ? 'offline' : state,
    checkedAtMs,
    verification,
    reconciliation: reconciliation.state,
    updatesNeeded: { storageNodes: [], judges: [] },
    health: entries,
    suspendedListings: answers.suspended.map((own) => ({ ...own, listingId: own.priced.listingId })),
  });

  const { name, blockNumber, blockSeconds, makesBlocks, clockAheadSeconds, pkg, proxies, threshold, trust, connection } = status;
  const lastRead = state === 'current' || checkedAtMs === null ? '' : `; last read ${formatMs(checkedAtMs)}`;
  printFields({
    network: name,
    connection: connection.state,
    'connection test': test.problem === null ? 'passed' : `failed (${test.problem.cause})`,
    chain: `${chainLabels[state]}${makesBlocks === false ? ', but cannot make blocks' : ''}${lastRead}`,
    verification: english(verification.summary),
    ...(blockSeconds !== null && { block: `${blockNumber}, made ${formatSeconds(blockSeconds)}` }),
    ...(clockAheadSeconds !== null && {
      'your clock': `${Math.abs(clockAheadSeconds)} s ${clockAheadSeconds < 0 ? 'behind' : 'ahead of'} the chain`,
    }),
    ...(trust.authorities.length > 1
      ? { operator: `${pkg === 'reachable' ? 'a' : 'no'} majority of its companies answers (${trust.authorities.join(', ')})` }
      : { operator: pkg === 'reachable' ? 'answers' : 'does not answer' }),
    'storage nodes': `${proxies.filter(({ reachable }) => reachable).length} of ${proxies.length} answer; a delivery needs ${threshold}`,
  });

  const explanation = explainParts(connectionParts.map((part) => connection[part])).map(english);
  if (explanation.length > 0) print('', ...explanation);
  if (test.problem !== null) print('', ...problemLines(test.problem).filter((line) => !explanation.includes(line)));
  if (addressesToAllow.length > 0) print('', ...consentLines(addressesToAllow, options.home));
  if (!status.hasKnownCircuits) print('', ...unknownCircuitsLines);
  for (const { company, warning } of status.warnings) print(`Warning about ${company}: ${english(warning)}`);
  if (needsAttention(reconciliation))
    print(`${reconciliationLabels[reconciliation.state]} See: ${command('network reconcile', options.home)}`);
  print(...undecidedUploadLines(answers.watched.folder, options.home));
  print(...answers.suspended.flatMap((own) => suspensionLines(own, options.home)));
  print(...alarmLines(answers.alarms));
  if (entries.length > 0)
    print('', ...entries.map((entry) => `${entry.machineState ? 'machine' : entry.about.kind} "${entry.name}": ${describeFlow(entry)}`));
}
