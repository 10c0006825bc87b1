/**
 * The errors that can occur when a user saves or verifies an evidence file, the ZIP archive with which an auditor checks a trade offline.
 */
import { AppError } from '../../../base/app-error.ts';
import { type Sentence, say } from '../../../base/sentence.ts';

export function evidenceNotAvailable(what: Sentence, remedy: Sentence): AppError {
  return new AppError('EVIDENCE_NOT_AVAILABLE', {
    what,
    consequence: 'No file was written. The trade and its data are unchanged.',
    remedy,
  });
}

export function missingHistory(): AppError {
  return evidenceNotAvailable(
    say`The network did not send all transactions of this trade.`,
    say`Try again later. If the problem continues, tell the operator of the network.`,
  );
}

/** Returns a part of a trade's history that the chain must have. */
export function required<Value>(value: Value | null | undefined): Value {
  if (value === null || value === undefined) throw missingHistory();
  return value;
}

export function dataNotInHome(): AppError {
  return evidenceNotAvailable(
    say`The data of this trade is not in this home.`,
    say`Save the evidence without the data, or in the home that has the data.`,
  );
}

export function unreadableEvidence(reason: Sentence, cause?: unknown): AppError {
  return new AppError(
    'EVIDENCE_UNREADABLE',
    {
      what: say`This is not an evidence file, or it is damaged: ${reason}.`,
      consequence: 'Nothing was verified.',
      remedy: 'Choose the ZIP file exactly as you received it, or ask the sender to save the evidence again.',
    },
    { cause },
  );
}

export function falseEvidence(reason: Sentence): AppError {
  return new AppError('EVIDENCE_FALSE', {
    what: say`The evidence fails a check: ${reason}.`,
    consequence: 'The file proves nothing, so do not rely on the report inside it.',
    remedy: 'Ask the sender to save the evidence again, and to send it unchanged.',
  });
}

export function evidenceOfOtherNetwork(networkName: string): AppError {
  return new AppError('EVIDENCE_OTHER_NETWORK', {
    what: say`The trade does not belong to the network "${networkName}", or your network file is older than the trade.`,
    consequence: 'Nothing was verified.',
    remedy: "Get the newest network file from the network's operator, and not from the sender of the evidence.",
  });
}
