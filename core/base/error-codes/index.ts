/**
 * The catalogue of error codes. `npm test -- tidy/error-codes -u` generates docs/reference/errors.md from it.
 * The program imports only the type `ErrorCode`, so no command has to load these descriptions.
 */
import { appCodes } from './app.ts';
import { authorityCodes } from './authorities.ts';
import { backupCodes } from './backups.ts';
import { chainCodes } from './chain.ts';
import { connectionCodes } from './connections.ts';
import { datasetCodes } from './datasets.ts';
import { exportCodes } from './exports.ts';
import { fileCodes } from './files.ts';
import { generalCodes } from './general.ts';
import { homeCodes } from './homes.ts';
import { listingCodes } from './listings.ts';
import { membershipCodes } from './membership.ts';
import { networkCodes } from './networks.ts';
import { proofCodes } from './proofs.ts';
import { shareCodes } from './shares.ts';
import { sourceCodes } from './sources.ts';
import { storageCodes } from './storage.ts';
import { tradeCodes } from './trades.ts';
import { validatorCodes } from './validators.ts';

/** The keys are the headings of the reference. */
export const errorCodesByArea = {
  'Commands and general failures': generalCodes,
  'The desktop app': appCodes,
  'Files and disks': fileCodes,
  'Homes and passphrases': homeCodes,
  'Backups and restores': backupCodes,
  'Membership, names and delegates': membershipCodes,
  'Imports and datasets': datasetCodes,
  'Machines and sources': sourceCodes,
  'Requests, offers and purchases': tradeCodes,
  'Listings, feeds and subscriptions': listingCodes,
  'Shares, invitations and fleets': shareCodes,
  'Tables, exports and evidence': exportCodes,
  'Proofs and the ceremony': proofCodes,
  'The chain and its fees': chainCodes,
  'Connections to services': connectionCodes,
  'Networks and nodes': networkCodes,
  Authorities: authorityCodes,
  'Storage nodes': storageCodes,
  Validators: validatorCodes,
};

type Areas = typeof errorCodesByArea;

/** Every declared code. At run time, an error from another version can have a code that is not among them. */
export type ErrorCode = { [Area in keyof Areas]: keyof Areas[Area] }[keyof Areas];
