/**
 * Defines what the owner's and the buyer's commands share.
 * `vouchsafe offer protection` and `purchase protection` explain how one trade was protected by its proof, its encryption and the blockchain.
 */

import type { Command } from 'commander';
import type { RoleName } from '../../platform/operations/shapes.ts';
import { homeCommand } from '../homes/home-command.ts';

export const onOffer = (parent: Command, name: string, description: string) =>
  homeCommand(parent, name, description).argument('<offer>', 'id of the offer');

export function addProtectionCommand(parent: Command, side: RoleName): void {
  onOffer(parent, 'protection', 'show how a trade was protected: its proof, its re-encryption and who signed its blocks')
    .option('--check', 'also verify the proof and the data again')
    .action(async (offerId, options) => (await import('./protection-action.ts')).showProtection(side, offerId, options));
}
