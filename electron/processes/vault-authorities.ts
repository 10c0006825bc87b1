/** Handles a vault's calls about the ceremony, and keeps the vault's warnings about authorities. */
import type { Sentence } from '../../core/base/sentence.ts';
import { ceremonyState, contribute } from '../../core/services/ceremony/member.ts';
import type { Link } from '../link.ts';
import { ceremonyWatch } from './ceremony-watch.ts';
import type { Vault } from './vault-context.ts';
import type { Answers } from './vault-service.ts';

/** Returns a callback that stores a warning about a company's authority and notifies the windows. */
export function warnOfAuthority(warnings: Vault['warnings'], main: Link) {
  return (company: string, warning: Sentence): void => {
    warnings.set(company, { company, warning, atMs: Date.now() });
    main.tell('changed', { topics: ['network'] });
  };
}

export function authorityAnswers({ participant, warnings, changed, closing }: Vault) {
  return {
    'network.dismissWarning': ({ company }) => {
      warnings.delete(company);
      changed('network');
      return {};
    },
    'network.checkKeys': async () => {
      await participant.checkKeys({ signal: closing });
      return {};
    },
    'ceremony.get': () => ceremonyState(participant),
    'ceremony.contribute': ({ name }, context) =>
      contribute(participant, name, ceremonyWatch(context, closing)).finally(() => changed('ceremony')),
  } satisfies Partial<Answers>;
}
