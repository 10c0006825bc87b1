/**
 * Implements `vouchsafe fleet supplied correct`, with which a customer corrects a machine that sends readings to its maker.
 * The command shows the old and the new values, and asks before the affected periods are sent again.
 */
import { english } from '../../base/sentence.ts';
import type { Template } from '../../features/feeds/rules/template.ts';
import type { CorrectionPlanView, MatchedColumn, SuppliedMachineView } from '../../features/fleets/operations/invited-fleets.ts';
import type { Call } from '../../platform/member/work/member-context.ts';
import { parseColumns, parseColumnValues, parseDifferences } from '../feeds/feed-options.ts';
import { templateColumns } from '../feeds/template-columns.ts';
import { type HomeOptions, withMember } from '../homes/unlock.ts';
import { argumentInvalid, fromArgument } from '../input/arguments.ts';
import { command } from '../output/command-hints.ts';
import { addResult, formatMs, print } from '../output/output.ts';
import { type MatchFlags, requireAgreement } from './machine-columns.ts';
import { machineIn } from './supplied-actions.ts';
import { findSupply } from './supply-action.ts';
import { printSupply } from './supply-output.ts';

interface CorrectOptions extends HomeOptions, MatchFlags {
  readonly from?: string;
  readonly past?: boolean;
  readonly dryRun?: boolean;
}

export function correct(fleet: string, name: string, options: CorrectOptions): Promise<void> {
  if (!(options.unit || options.columns || options.without || options.difference))
    throw argumentInvalid('say what to correct, with --unit, --columns, --without or --difference');
  const typedMs = fromArgument(options.from);
  return withMember(options, async (call) => {
    const view = await findSupply(call, fleet);
    const machine = machineIn(view, name);
    const columns = await namedColumns(call, view.template, machine, options);
    const choice = { supply: view.supplyId, machine: machine.name, columns, fromMs: options.past ? 0 : typedMs };
    const plan = await call('supply.planCorrection', choice);
    addResult('fleet supplied correct', { ...view, plan });
    const hint = choice.fromMs === undefined ? ['To correct earlier periods too, add --past or --from.'] : [];
    if (plan.columns.length === 0) return print('The machine has these series and units already.', ...hint);
    const lines = [...planLines(machine.name, plan), ...hint];
    if (options.dryRun) return print(...lines);

    await requireAgreement(machine.name, lines, [], `Correct ${machine.name}, and send this data?`, options);
    const corrected = await call('supply.correct', choice);
    addResult('fleet supplied correct', corrected);
    printSupply(corrected, options.home);
    print(`The corrected periods are sent while this runs: ${command('run', options.home)}`);
  });
}

/** Returns the columns that the options name. A column keeps its series unless `--columns` or `--without` names it. */
async function namedColumns(call: Call, template: Template, machine: SuppliedMachineView, flags: MatchFlags): Promise<MatchedColumn[]> {
  const { source } = machine;
  const { columns = [], without = [], unit = [] } = flags;
  const given = await parseColumns(call, source, columns);
  const replaced = [...without, ...given.map(({ series, title = series }) => title)].map((title) => title.normalize('NFC'));
  const withUnit = [...parseColumnValues(template.columns, '--unit', 'UNIT', unit).keys()].map(({ title }) => title);
  const withDifference = [...parseDifferences(template.columns, flags.difference).keys()].map(({ title }) => title);
  const titles = [...replaced, ...withUnit, ...withDifference];

  const kept = machine.columns.filter(({ title, series }) => series !== null && titles.includes(title) && !replaced.includes(title));
  const options = {
    ...flags,
    source,
    columns: [...columns, ...kept.map(({ series, title }) => `${series}=${title}`)],
    unit: [...unit, ...kept.flatMap((column) => (column.unit && !withUnit.includes(column.title) ? `${column.title}=${column.unit}` : []))],
  };
  const chosen = await templateColumns(
    call,
    { ...template, columns: template.columns.filter(({ title }) => titles.includes(title)) },
    options,
  );
  return chosen.map(({ title = '', series, unit, isDifference }) => ({ title, series, unit, isDifference }));
}

function planLines(machine: string, { fromMs, columns, periods, warnings }: CorrectionPlanView): string[] {
  return [
    `What changes for the machine ${machine}, from ${formatMs(fromMs)} on:`,
    ...columns.flatMap(({ title, before, after }) => [`  "${title}"`, `    old: ${english(before)}`, `    new: ${english(after)}`]),
    `Finished periods that are sent with the new values: ${periods}. The maker also keeps the versions that it has received.`,
    ...warnings.map((warning) => english(warning)),
  ];
}
