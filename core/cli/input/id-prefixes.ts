/**
 * Users may type only the first digits of a long hexadecimal id. Before a command runs, this module replaces each such prefix with the full
 * id. The argument's placeholder in the help, such as `<dataset>`, says which list of ids to search.
 */
import type { Command } from 'commander';
import { mapConcurrently } from '../../base/task-queue.ts';
import { PREFIX_DIGITS_MIN, typedHexDigits } from '../../base/typed-text.ts';
import { fullName } from '../help/command-names.ts';
import type { IdKind } from './listed-ids.ts';

const kindOfName: Readonly<Record<string, IdKind>> = {
  dataset: 'dataset',
  datasets: 'dataset',
  request: 'request',
  listing: 'listing',
  application: 'application',
  invitation: 'invitation',
  proposal: 'proposal',
  key: 'validator',
};

/** Overrides for commands whose placeholders do not show the kind of id. */
const exceptions: Readonly<Record<string, Readonly<Record<string, IdKind>>>> = {
  'catalogue show': { dataset: 'entry' },
  'listing show': { dataset: 'entry' },
  'listing remove': { dataset: 'ownEntry' },
  'listing approve': { listing: 'ownEntry' },
  'terms show': { id: 'dataset' },
  'view dataset': { id: 'dataset' },
};

const idDigits: Readonly<Partial<Record<IdKind, number>>> = { application: 32, invitation: 16 };

const approvals = ['authorities approve', 'member approve', 'member name', 'member role'];
/**
 * The minimum length of a prefix in an approval.
 * Another party creates the item to approve, and could search for a second id with the same short prefix.
 */
const APPROVAL_DIGITS = 32;

export async function completeIds(command: Command): Promise<void> {
  const name = command.name() === 'view' ? `view ${command.processedArgs[0]}` : fullName(command);
  const kinds = exceptions[name] ?? kindOfName;
  const options = command.opts();

  async function completed(value: unknown, placeholder = ''): Promise<unknown> {
    if (Array.isArray(value)) return mapConcurrently(value, 1, (item) => completed(item, placeholder));
    const kind = kinds[placeholder];
    const digits = typeof value === 'string' ? typedHexDigits(value) : null;
    if (kind === undefined || digits === null || digits.length < PREFIX_DIGITS_MIN) return value;
    if (digits.length >= (idDigits[kind] ?? 64)) return `0x${digits}`;
    const { argumentInvalid, idByPrefix } = await import('./arguments.ts');
    if (approvals.includes(name) && !options.refuse && digits.length < APPROVAL_DIGITS)
      throw argumentInvalid(`an approval needs ${APPROVAL_DIGITS} digits of the id, but "${value}" has only ${digits.length}`);
    const { noun, ids } = (await import('./listed-ids.ts')).listedIds[kind];
    return idByPrefix(digits, noun, () => ids({ ...options, home: options.networkHome ?? options.home }, `0x${digits}`));
  }

  for (const [position, argument] of command.registeredArguments.entries())
    command.processedArgs[position] = await completed(command.processedArgs[position], argument.name());
  for (const option of command.options) {
    const key = option.attributeName();
    if (typeof options[key] === 'string') options[key] = await completed(options[key], /<(\w+)>/.exec(option.flags)?.[1]);
  }
}
