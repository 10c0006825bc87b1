/**
 * Implements `vouchsafe network letterhead`. An operator issues monthly statements of what each member owes or is owed.
 * This command shows or changes the fixed texts on them: the issuer's details, a closing text, and each member's postal address.
 */
import { addressLengthMax, closingLengthMax, letterheadChange } from '../../network/operations/statements.ts';
import type { HomeOptions } from '../homes/unlock.ts';
import { argumentInvalid, hexArgument } from '../input/arguments.ts';
import { addResult, print } from '../output/output.ts';
import { withOperator } from './with-operator.ts';

interface LetterheadOptions extends HomeOptions {
  readonly issuer?: readonly string[];
  readonly closing?: readonly string[];
  readonly member?: string;
  readonly recipient?: readonly string[];
}

export async function letterhead(options: LetterheadOptions): Promise<void> {
  const member = options.member === undefined ? undefined : hexArgument(options.member, 16, 'the id of an application');
  if ((member === undefined) !== (options.recipient === undefined)) throw argumentInvalid('--member and --recipient need each other');
  const change = letterheadChange.safeParse({
    issuer: options.issuer?.join('\n'),
    closing: options.closing?.join('\n'),
    recipients: member && { [member]: options.recipient?.join('\n') },
  }).data;
  if (change === undefined)
    throw argumentInvalid(`--issuer and --recipient take at most ${addressLengthMax} characters, and --closing ${closingLengthMax}`);
  const { issuer, closing, recipients } = await withOperator(options, async (call) => {
    if (Object.values(change).some((value) => value !== undefined)) await call('ownNetwork.setLetterhead', change);
    return call('ownNetwork.letterhead', {});
  });
  const listed = Object.entries(recipients).map(([applicationId, address]) => ({ applicationId, address }));
  addResult('network letterhead', { issuer, closing, recipients: listed });
  printBlock('issuer', issuer);
  printBlock('closing', closing);
  for (const { applicationId, address } of listed) printBlock(`recipient ${applicationId}`, address);
}

function printBlock(label: string, text: string): void {
  print(`${label}:`);
  for (const line of (text || '(none)').split('\n')) print(`  ${line}`);
}
