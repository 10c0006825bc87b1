/**
 * The field in which an operator pastes the addresses of other companies' authorities, to invite those companies to run the network
 * together. An authority is a company's service that admits members and issues their keys.
 */

import { useTexts } from '../../app/texts.ts';
import { TextField } from '../../ui/index.ts';

/** Splits the field's text at spaces and commas, and drops duplicates. */
export function addressesIn(text: string): string[] {
  return [...new Set(text.match(/[^\s,]+/g))];
}

export function AddressesField(props: { readonly value: string; readonly onChange: (value: string) => void }) {
  const t = useTexts('authorities');
  return <TextField {...props} label={t('addresses')} help={t('addresses.help')} multiline mono maxLength={6000} />;
}
