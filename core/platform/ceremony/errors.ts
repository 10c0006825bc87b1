/**
 * The errors that several steps of a ceremony share.
 * A ceremony is the trusted setup in which members jointly create the proving keys for zero-knowledge proofs.
 */
import { AppError } from '../../base/app-error.ts';
import { type Sentence, say } from '../../base/sentence.ts';

export function ceremonyInvalid(reason: Sentence): AppError {
  return new AppError('CEREMONY_INVALID', {
    what: say`The proving keys failed their check: ${reason}.`,
    consequence: 'The keys were not used, because they could allow false proofs. No money was locked.',
    remedy: 'Update Vouchsafe and try again. If the check still fails, tell the operators of the network.',
  });
}

export function ceremonyNotOpen(): AppError {
  return new AppError('CEREMONY_NOT_OPEN', {
    what: 'No open ceremony was found.',
    consequence: 'Nothing was changed.',
    remedy: 'Ask the operators whether a ceremony has begun, and whether its host is running.',
  });
}

export function ceremonyExists(what: Sentence): AppError {
  return new AppError('CEREMONY_EXISTS', {
    what,
    consequence: 'Nothing was changed.',
    remedy: 'The operator who began that ceremony must finish or cancel it.',
  });
}

export function ceremonyPlanned(proposer: string): AppError {
  return new AppError('CEREMONY_EXISTS', {
    what: say`${proposer} has proposed a ceremony among the nodes. It runs by itself once all companies have approved.`,
    consequence: 'Nothing was changed.',
    remedy:
      'Approve or cancel the proposed ceremony in the app. On the command line, approve it with `vouchsafe authorities approve`, or cancel it with `vouchsafe node ceremony --cancel`.',
  });
}

export function qualityKeyRefused(what: Sentence, remedy: Sentence): AppError {
  return new AppError('QUALITY_KEY_REFUSED', { what, consequence: 'The network got no key for quality tests.', remedy });
}

export function ceremonyBusy(what: Sentence): AppError {
  return new AppError('CEREMONY_BUSY', { what, consequence: 'Nothing was changed.', remedy: 'Try again in a few minutes.' });
}

export function contributionRefused(what: Sentence, remedy: Sentence): AppError {
  return new AppError('CEREMONY_CONTRIBUTION_REFUSED', { what, consequence: 'The contribution was not added.', remedy });
}

export function fileSizeInvalid(): AppError {
  return fileInvalid(say`The file is empty, or too large for a ceremony.`);
}

export function foreignPowers(): AppError {
  return fileInvalid(
    say`This node would refuse to sign the keys of this ceremony, because it cannot trust the file from phase 1. That file is not a public file that Vouchsafe knows, and lacks this node's contribution.`,
  );
}

export function fileInvalid(what: Sentence): AppError {
  return new AppError('CEREMONY_FILE_INVALID', {
    what,
    consequence: 'Nothing was changed.',
    remedy: 'Use the public file powersOfTau28_hez_final_17.ptau or ppot_0080_17.ptau, or begin without a file.',
  });
}
