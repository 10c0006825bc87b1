/**
 * Defines `vouchsafe offer ...`, with which an owner checks a dataset against a buyer's request, offers it, and collects the payment.
 * To resume an interrupted command, the user runs it again.
 */

import { Command, Option } from 'commander';
import { repeatedHourOption, zoneOption } from '../datasets/dataset-commands.ts';
import { homeCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';
import { addProtectionCommand, onOffer } from './trade-commands.ts';

const offerActions = lazyActions(() => import('./offer-actions.ts'));
const previewOption = (description: string) => new Option('--preview <level>', description).choices(['chart', 'rows']);

export function offerCommand(): Command {
  const offer = new Command('offer').description('check your data against a request, and offer it');
  const answering = (name: string, description: string) =>
    homeCommand(offer, name, description)
      .argument('<request>', 'id of the request')
      .argument('<dataset>', 'id of the dataset')
      .option('--columns <numbers>', 'your column for each requested one, such as 3,1 (default: those with the requested names)')
      .addOption(new Option('--only-asked', 'offer only the requested columns and period; this is the default').conflicts('whole'))
      .option('--whole', 'offer all columns and rows of the table')
      .option('--original', 'add the original file, with all that it holds beyond the table; `offer check --original` lists that');
  answering('check', 'dry run: show which conditions of a request your data meets; nothing is sent')
    .addOption(previewOption('also show the preview that the buyer would see'))
    .action(offerActions.check);
  answering('make', 'offer the requested columns and period of a dataset, with a proof and a deposit')
    .addOption(zoneOption())
    .addOption(repeatedHourOption())
    .option(
      '--accept-overlap',
      'make the offer even if some of its readings may also be part of an exclusive trade, which allows only one buyer',
    )
    .option('--accept-units', 'make the offer even if Vouchsafe is unsure that your units match those of the request')
    .addOption(previewOption('let the buyer see a chart, or also up to 20 rows, before paying'))
    .action(offerActions.make);
  onOffer(offer, 'preview', 'show the preview of an offer that you got or made').action(async (offerId, options) =>
    (await import('./preview-actions.ts')).showPreview(offerId, options),
  );
  onOffer(offer, 'continue', 'resume an interrupted offer, or see how it ended').action(offerActions.resume);
  homeCommand(offer, 'list', 'list your offers and their next steps').action(offerActions.list);
  addProtectionCommand(offer, 'owner');
  homeCommand(offer, 'earnings', 'show what you earned in each month, or list the paid sales of one period')
    .argument('[period]', 'a month such as 2026-03, or a year')
    .action(async (period, options) => (await import('./payment-actions.ts')).showPayments('owner', period, options));
  const steps = {
    revoke: 'take back an offer',
    claim: 'collect the payment for data that you have sold; fails unless the sale has ended with a payment to you',
    expire: 'take the deposit back after the offer’s deadline',
  } as const;
  for (const [step, description] of Object.entries(steps))
    onOffer(offer, step, description).action(async (offerId, options) =>
      (await import('./payment-actions.ts')).takeStep(step as keyof typeof steps, offerId, options),
    );
  return offer;
}
