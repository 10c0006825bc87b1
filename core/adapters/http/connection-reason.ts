/** Why nobody was reached, where the system says more than that nobody answers: a certificate that is over, a name that leads nowhere. */
import { say } from '../../base/sentence.ts';

const silence = /^(ECONN|ETIMEDOUT$|EPIPE$|ABORT_ERR$)/;

/** What to do about such a reason. */
export const connectionRemedy = say`Check the network and the clock of this machine. A certificate that is over is renewed by the operator of the service.`;

/** The reason in Node's words; null where there is none but silence. */
export function connectionReason(error: unknown): string | null {
  if (!(error instanceof Error) || !('code' in error) || typeof error.code !== 'string') return null;
  return silence.test(error.code) ? null : error.message;
}
