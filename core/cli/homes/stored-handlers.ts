/**
 * Lets a command use the operations that need only the files in a member's home, such as listing its datasets.
 * Unlike `withMember`, this does not start the member's whole program, so the command starts quickly and never uses the network.
 */

import { HomeFolders } from '../../platform/tables/home-folders.ts';
import { withoutProgram } from '../../program/handlers/stored-datasets.ts';
import { printError } from '../output/output.ts';
import { type HomeOptions, withDocuments } from './unlock.ts';

type Stored = ReturnType<typeof withoutProgram>;

export function withStored<Result>(options: HomeOptions, work: (handlers: Stored) => Promise<Result>): Promise<Result> {
  return withDocuments(options, (documents, keys) => work(withoutProgram(new HomeFolders(options.home, keys), documents, printError)));
}
