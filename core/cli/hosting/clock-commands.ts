/**
 * Defines `vouchsafe clock show|confirm`. If this computer's date jumps far ahead, Vouchsafe does not trust it at once, because a wrong
 * date could make it delete data too early. These commands let the user check and confirm the date.
 */

import { Command } from 'commander';
import { folderCommand } from '../homes/home-command.ts';
import { lazyActions } from '../lazy-actions.ts';

const actions = lazyActions(() => import('./clock-actions.ts'));

export function clockCommand(): Command {
  const clock = new Command('clock').description("check or confirm this computer's date after it has jumped ahead");
  const home = 'your home, or the folder of a node, a network or a service';
  folderCommand(clock, 'show', "show this computer's time, and whether you need to confirm a jump of its clock", home).action(actions.show);
  folderCommand(
    clock,
    'confirm',
    "confirm that this computer's date is right; data that has expired by this date is then deleted permanently, and validators on this computer use the date",
    home,
  ).action(actions.confirm);
  return clock;
}
