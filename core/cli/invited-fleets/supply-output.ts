/**
 * Prints the output of `vouchsafe fleet supply` and `fleet supplied`.
 * With these commands, a customer sends its machines' readings to their maker's *fleet*, one table for all machines.
 * The output shows what the maker's invitation asks for, the state of each machine, and what to do next.
 */

import { english } from '../../base/sentence.ts';
import { nameForPeople } from '../../dataset/table/exported.ts';
import { intervalText } from '../../dataset/table/intervals.ts';
import type { Template } from '../../features/feeds/rules/template.ts';
import {
  type CustomerView,
  type SuppliedMachineView,
  type SupplyView,
  secondUseNote,
  supplyProblems,
} from '../../features/fleets/operations/invited-fleets.ts';
import { describeRule } from '../../features/fleets/rules/consent.ts';
import { command, shellWord } from '../output/command-hints.ts';
import { machineStateLines, machineStateWord } from '../output/health-text.ts';
import { formatMs, formatSize, print, setExitCode, warn } from '../output/output.ts';

type Asked = Pick<SupplyView, 'from' | 'invitee' | 'template' | 'terms' | 'machinesMax'>;

const stateWords: Readonly<Record<string, string>> = {
  waiting: 'waiting for the maker',
  bound: 'accepted',
  taken: 'used twice',
  contested: 'used twice',
};

/** Words the state of an invitation, for its customer or its maker. */
export const stateWord = (state: (SupplyView | CustomerView)['state']) => stateWords[state] ?? state;

export function invitationLines({ from, invitee, template, terms, machinesMax }: Asked): string[] {
  const describe = ({ title, unit, optional }: Template['columns'][number]) =>
    `${nameForPeople({ title, unit })}${optional ? ', optional' : ''}`;
  return [
    `${from === null ? 'A maker' : JSON.stringify(from)} invites ${invitee === null ? 'you' : JSON.stringify(invitee)} to the fleet "${template.name}".`,
    `It asks for these columns of at most ${machinesMax} machines, free of charge, in periods of ${intervalText(1000 * template.cadence.periodSeconds)}:`,
    ...template.columns.map((column) => `  ${describe(column)}: ${english(describeRule(column, template.cadence))}`),
    ...termsLines(terms),
  ];
}

export function termsLines(terms: string | null): string[] {
  return terms === null
    ? ['Terms of use: None specified']
    : ['The maker agrees to these terms of use:', ...terms.split('\n').map((line) => `  | ${line}`)];
}

/** Announces the download that the first delivery needs, or says how far it is. */
export function downloadLines({ download }: Pick<SupplyView, 'download'>): string[] {
  if (download === null) return [];
  const progress = download.doneBytes === 0 ? '' : ` It has ${formatSize(download.doneBytes)} so far.`;
  return [`Before the first delivery, \`vouchsafe run\` downloads ${formatSize(download.bytes)} of keys for proofs, once.${progress}`];
}

/** Says how to stop, before the user agrees to send a machine's data. */
export function stopLine({ reference }: SupplyView, machine: string, home: string): string {
  return `To stop sending at any time, run: ${command(`fleet supplied end ${shellWord(reference)} ${shellWord(machine)}`, home)}`;
}

/** Prints a supplied fleet and its machines. Sets the exit status to 1 if the last exchange with the storage nodes has failed. */
export function printSupply(view: SupplyView, home: string): void {
  const { supplyId, fleet, from, state, machines, obstacle } = view;
  const hint = (action: string, more = '') => command(`fleet supplied ${action} ${shellWord(view.reference)}${more}`, home);
  print(`${fleet}  ${stateWord(state)}  ${from === null ? '' : `for ${JSON.stringify(from)}  `}${supplyId}`, ...machines.map(machineLine));
  if (view.machinesElsewhere > 0) print(`  Machines that have joined from your other computers: ${view.machinesElsewhere}`);
  const problem = supplyProblems[state];
  if (problem !== undefined) print(`  ${english(problem.what)} ${english(problem.remedy)}`);
  if (machines.some((machine) => machine.state === 'running' && machine.delivered === 0))
    for (const line of downloadLines(view)) print(`  ${line}`);
  if (view.hasSecondUse) print(`  ${english(secondUseNote)}`);
  for (const { name, uncorrected } of machines) for (const note of uncorrected) print(`  ${name}: ${english(note)}`);
  const unrevised = machines.flatMap((machine) => (machine.revises || machine.state === 'ended' ? [] : machine.name));
  if (unrevised.length > 0)
    print(`  Late readings of ${unrevised.join(', ')} are not sent. To send them, run: ${hint('revise', ' --all')}`);
  const unanswered = new Set(machines.flatMap((machine) => machine.unanswered));
  if (unanswered.size > 0)
    print(`  The maker asks for new columns: ${[...unanswered].join(', ')}. Decide whether to send them with: ${hint('answer')}`);
  if (view.sendsStatus !== null) print(`  Status messages: ${view.sendsStatus ? 'on' : 'off'}`);
  if (view.asksForStatus) print(`  Decide whether the maker may see how your machines are doing now with: ${hint('status')}`);
  if (machines.some(({ asksForRecords }) => asksForRecords))
    print(`  Decide whether each period may be recorded on the chain with: ${hint('allow-records')}`);
  if (machines.some((machine) => machine.state === 'restored'))
    print(`  This home was restored from a backup, so no data is sent. To resume sending, run: ${hint('confirm')}`);
  if (obstacle === null) return;
  warn(`${english(obstacle.what)} ${english(obstacle.remedy)}`, 'Your changes are saved. `vouchsafe run` sends them as soon as it can.');
  setExitCode(1);
}

function machineLine(machine: SuppliedMachineView): string {
  const { name, machineState, delivered, lastDeliveryMs, nextDeliveryMs, unconfirmed, refused } = machine;
  return [
    '',
    name,
    machineStateWord(machineState),
    `delivered: ${delivered}${lastDeliveryMs === null ? '' : `, up to ${formatMs(lastDeliveryMs)}`}`,
    ...(nextDeliveryMs === null ? [] : [`next delivery: ${formatMs(nextDeliveryMs)}`]),
    ...(unconfirmed > 0 ? [`unconfirmed: ${unconfirmed}`] : []),
    ...(refused > 0 ? [`refused: ${refused}`] : []),
    // The fleet's last lines explain a restore.
    ...(machine.state === 'restored' ? [] : machineStateLines(machineState)),
  ].join('  ');
}
