/**
 * Defines `vouchsafe offer ...`, with which an owner checks a dataset against a buyer's request, offers it, and collects the payment.
 * `ownerCommands` also includes `vouchsafe dataset ...`. To resume an interrupted command, the user runs it again.
 */

import { Command, Option } from 'commander';
import { datasetCommand } from '../datasets/dataset-commands.ts';
import { acceptUnsealedOption } from '../datasets/unsealed-option.ts';
import { ignoredOption } from '../help/help.ts';
import { homeCommand } from '../homes/home-command.ts';
import { addProtectionCommand } from './protection-command.ts';

const offerActions = () => import('./offer-actions.ts');
const previewOption = (description: string) => new Option('--preview <level>', description).choices(['chart', 'rows']);

export function ownerCommands(): Command[] {
  return [datasetCommand(), offerCommand()];
}

function offerCommand(): Command {
  const offer = new Command('offer').description('check your data against a request, and offer it');
  homeCommand(offer, 'check', 'dry run: show which conditions of a request your data meets; nothing is sent')
    .argument('<request>', 'id of the request')
    .argument('<dataset>', 'id of the dataset')
    .option('--columns <numbers>', 'the columns to offer, such as 3,1 (default: those with the requested names)')
    .option('--only-asked', 'check only the requested columns and period')
    .addOption(previewOption('also show the preview that the buyer would see'))
    .action(async (requestId, datasetId, options) => (await offerActions()).check(requestId, datasetId, options));
  homeCommand(offer, 'make', 'prove that a dataset meets a request, and offer it with a deposit')
    .argument('<request>', 'id of the request')
    .argument('<dataset>', 'id of the dataset')
    .option('--columns <numbers>', 'the columns to offer, such as 3,1 (default: those with the requested names)')
    .option(
      '--only-asked',
      'offer only the requested columns and period, without the original file; they are published as a new dataset (a part)',
    )
    .option(
      '--accept-overlap',
      'make the offer even if some of its readings may also be part of an exclusive trade, which allows only one buyer',
    )
    .option('--accept-units', 'make the offer even if Vouchsafe is unsure that your units match those of the request')
    .addOption(acceptUnsealedOption())
    .addOption(previewOption('let the buyer see a chart, or also up to 20 rows, before paying'))
    .addOption(ignoredOption('--short-windows'))
    .action(async (requestId, datasetId, options) => (await offerActions()).make(requestId, datasetId, options));
  homeCommand(offer, 'preview', 'show the preview of an offer that you got or made')
    .argument('<offer>', 'id of the offer')
    .action(async (offerId, options) => (await import('./preview-actions.ts')).showPreview(offerId, options));
  homeCommand(offer, 'continue', 'resume an interrupted offer, or see how it ended')
    .argument('<offer>', 'id of the offer')
    .addOption(acceptUnsealedOption())
    .action(async (offerId, options) => (await offerActions()).resume(offerId, options));
  homeCommand(offer, 'list', 'list your offers and their next steps').action(async (options) => (await offerActions()).list(options));
  addProtectionCommand(offer, 'owner');
  homeCommand(offer, 'earnings', 'show what you earned in each month, or list the paid sales of one period')
    .argument('[period]', 'a month such as 2026-03, or a year')
    .action(async (period, options) => (await import('./payment-actions.ts')).showPayments('owner', period, options));
  const steps = {
    revoke: 'take back an offer',
    claim: 'collect the payment for data that you have sold; fails unless the sale has ended with a payment to you',
    expire: 'take the deposit back after the offer’s deadline',
    post: 'version 1 only: deliver on chain after the buyer reports that nothing arrived',
  } as const;
  for (const [step, description] of Object.entries(steps))
    homeCommand(offer, step, description)
      .argument('<offer>', 'id of the offer')
      .action(async (offerId, options) => (await import('./ending-actions.ts')).takeStep(step as keyof typeof steps, offerId, options));
  return offer;
}
