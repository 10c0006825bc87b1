/** Says that a typed host is a private or loopback address. */
import { hostWarning } from '../../../core/sharing/address-warning.ts';
import { useLocalizedText } from '../../app/texts.ts';
import { Notice, useSettled } from '../../ui/index.ts';

export function HostWarning({ host }: { readonly host: string }) {
  const inWords = useLocalizedText();
  // The beginning of every name looks private, because it has no dot yet.
  const warning = hostWarning(useSettled(host.trim()));
  return warning && <Notice kind="warning">{inWords(warning)}</Notice>;
}
