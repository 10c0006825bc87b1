/**
 * Formats the output of the `vouchsafe source` commands. A *source* collects a machine's readings, with one *series* per sensor.
 * This module prints its gaps, its decoding rules, and its *problems*: readings that were rejected (set aside) or stored with a warning.
 * For an open problem, it suggests the commands that fix it.
 */
import { english } from '../../base/sentence.ts';
import { holdsFileBack, keepsMessage } from '../../dataset/readings/readings.ts';
import type { RuleView } from '../../features/sources/operations/machines.ts';
import type { ProblemView, SourceView } from '../../features/sources/operations/sources.ts';
import { command, shellWord, whileRunning } from '../output/command-hints.ts';
import { iso } from '../output/formats.ts';
import { print, warn } from '../output/output.ts';

const PROBLEMS_PRINTED = 3;
const GAPS_PRINTED = 10;

/** Prepares a source for `--json`, by adding to each problem the command that fixes it. */
export function sourceFields<Source extends SourceView>(source: Source, home: string) {
  const problems = source.problems.map((problem) => {
    const repair = findRepair(source, problem);
    return { ...problem, command: repair && command(repair.words, home) };
  });
  return { ...source, problems };
}

/** Formats an option. A machine chooses the values, so one that begins with `-` or `~` is joined with `=` to keep it literal. */
const option = (flag: string, value: string) => `${flag}${/^[-~]/.test(value) ? '=' : ' '}${shellWord(value)}`;

const seriesOption = (series: string | null) => (series === null ? '' : ` ${option('--series', series)}`);

function answerCommand({ name }: SourceView, { code, series }: ProblemView, answer: 'keep' | 'split' | 'replace'): string {
  return `source answer ${shellWord(name)} ${answer} --problem ${code}${seriesOption(series)}`;
}

/** Returns the command that fixes an open problem, if there is one. */
function findRepair(source: SourceView, problem: ProblemView): { label: string; words: string } | null {
  const { action, series } = problem;
  if (action === null || !problem.isOpen) return null;
  const name = shellWord(source.name);
  const which = seriesOption(series);
  if (problem.code === 'replaced') return { label: 'Stop continuing', words: `source continue ${name}${which} --undo` };
  if (problem.code === 'same-stretch') return { label: 'They are other sensors', words: answerCommand(source, problem, 'split') };
  if (action === 'rule' && source.machine === null)
    return { label: 'Name the good codes', words: `source rule ${name} ${option('--for', series ?? '#')} --good CODES` };
  const repairs = {
    answer: { label: 'Split the series', words: answerCommand(source, problem, 'split') },
    rebirth: { label: 'Allow the request', words: `source change ${name} --rebirth --no-test` },
    pick: { label: 'See the values', words: `source browse ${name}` },
    rule: series && { label: 'See the messages and choose', words: `source rule ${name} ${option('--for', series)}` },
    reset: series && { label: 'Reset the series', words: `source reset ${name}${which} --discard-readings` },
    continue: series && { label: 'Continue it from another series', words: `source continue ${name}${which} --from SERIES` },
  };
  return repairs[action] || null;
}

function commandLines(source: SourceView, problem: ProblemView, home: string): string[] {
  const keep = problem.isOpen ? { label: 'Keep it as it is', words: answerCommand(source, problem, 'keep') } : null;
  const isFile = problem.isOpen && problem.code === 'same-stretch';
  const replace = isFile ? { label: 'It is a correction', words: answerCommand(source, problem, 'replace') } : null;
  return [findRepair(source, problem), replace, keep].flatMap((step) =>
    step === null ? [] : `    ${step.label}: ${command(step.words, home)}`,
  );
}

/** Prints each reason once, with its first few series. */
export function printProblems(source: SourceView, problems: readonly ProblemView[], home: string): void {
  for (const [title, alike] of Map.groupBy(problems, ({ isOpen, why }) => `${isOpen ? 'Question' : 'Note'}: ${english(why)}`)) {
    print('', title);
    for (const problem of alike.slice(0, PROBLEMS_PRINTED)) {
      const { series, count, isStored, lastMs, example, step, isOpen, action } = problem;
      const name = series === null ? '' : `${shellWord(series)}  `;
      print(
        `  ${name}${count} ${isStored ? 'stored, but possibly wrong' : holdsFileBack(problem.code) || keepsMessage(problem.code) ? 'waiting' : 'set aside'}, last at ${iso(lastMs)}`,
      );
      if (example !== null) print(`    Example: ${example}`);
      if (step !== null && (isOpen || action === null)) print(`    ${english(step)}`);
      print(...commandLines(source, problem, home));
    }
    if (alike.length > PROBLEMS_PRINTED) print(`  And ${alike.length - PROBLEMS_PRINTED} more. Add words to search for them.`);
  }
}

export function printGaps({ gaps }: SourceView): void {
  if (gaps.length > 0) print('', 'Gaps:');
  for (const { fromMs, toMs, why, series, count } of gaps.slice(0, GAPS_PRINTED)) {
    const parts = [`${iso(fromMs)} to ${iso(toMs)}`, series && shellWord(series), english(why), count > 1 && `(${count} times)`];
    print(`  ${parts.filter(Boolean).join('  ')}`);
  }
  if (gaps.length > GAPS_PRINTED) print(`  And ${gaps.length - GAPS_PRINTED} more, which --json lists.`);
}

/** Spells a rule as the options of `source rule`. */
export function ruleText({ match, time, sensor, quality, good, lists, sampleRate }: RuleView): string {
  const args = [
    option('--for', match),
    time && option('--time-field', time),
    sensor && `--sensor-field ${sensor.map(shellWord).join(' ') || 'none'}`,
    quality && option('--quality-field', quality),
    good && `--good ${good.map(shellWord).join(' ')}`,
    lists && `--lists ${lists}`,
    sampleRate && option('--sample-rate', sampleRate),
  ];
  return args.filter(Boolean).join(' ');
}

export function printTrouble({ name, state, obstacle, machine }: SourceView, home: string): void {
  if (obstacle?.code === 'SOURCE_QUESTION')
    warn(`The source has open questions. This lists them: ${command(`source show ${shellWord(name)}`, home)}`);
  else if (obstacle !== null) warn(...[obstacle.what, obstacle.consequence, obstacle.remedy].map(english));
  if (machine?.failedStep === 'certificate' || machine?.failedStep === 'password')
    warn(`Confirm a new certificate, or give a new login with --user: ${command(`source change ${shellWord(name)}`, home)}`);
  if (state === 'stopped') warn(...whileRunning('The source takes readings only', home));
}
