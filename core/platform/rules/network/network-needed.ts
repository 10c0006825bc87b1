/** A *standalone* home has not joined a network (docs/spec/app.md). Every step that needs a network fails there with this error. */
import { AppError } from '../../../base/app-error.ts';

export function networkNeeded(): AppError {
  return new AppError('NETWORK_NEEDED', {
    what: 'This step needs a network, and you have not joined one.',
    consequence: 'Nothing was sent.',
    remedy: 'Join a network first: in the app on Home, or with `vouchsafe join`. You keep your datasets and your recovery phrase.',
  });
}
