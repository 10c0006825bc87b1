/**
 * Displays the members of a network, who are identified by pseudonyms (addresses). A member can have two kinds of names: a confirmed
 * name, which the network's authorities have checked, and a private name, which the user has given it.
 * A member without a name appears as, for example, "Owner 46AF".
 */
import { BadgeCheck } from 'lucide-react';
import type { ConfirmedNameView } from '../../core/platform/operations/confirmed-names.ts';
import type { RoleName } from '../../core/platform/operations/shapes.ts';
import { useCall } from '../api/client.ts';
import { useTexts } from '../app/texts.ts';
import styles from './people.module.css';
import { Copyable, Identicon } from './values.tsx';

export interface Person {
  /** The private name, "You", or a role with four digits of the address, such as "Owner 46AF". */
  readonly label: string;
  readonly hasPrivateName: boolean;
  readonly mine: boolean;
  /** Undefined until the confirmed names have loaded. */
  readonly confirmed: ConfirmedNameView | null | undefined;
}

export function usePerson(): (address: string, side?: RoleName) => Person {
  const t = useTexts('ui');
  const people = useCall('person.names', {}).data;
  const confirmed = useCall('person.confirmed', {}).data;
  return (address, side) => {
    const { name = null, mine = false } = people?.find((person) => person.address === address) ?? {};
    const code = address.slice(2, 6).toUpperCase();
    return {
      label: name ?? (mine ? t('person.me') : t(`person.${side ?? 'member'}`, { code })),
      hasPrivateName: name !== null,
      mine,
      confirmed: confirmed && (confirmed.find((person) => person.address === address) ?? null),
    };
  };
}

/** Returns a function that names a pseudonym in plain text. */
export function usePersonName(): (address: string, side?: RoleName) => string {
  const t = useTexts('names');
  const personOf = usePerson();
  return (address, side) => {
    const { label, hasPrivateName, mine, confirmed } = personOf(address, side);
    if (mine || !confirmed) return label;
    const text = t('inText', { name: confirmed.name });
    return hasPrivateName ? `${text} · ${label}` : text;
  };
}

/**
 * Shows a confirmed name with a check mark, which no other kind of name gets.
 * The name is never truncated, because two names may differ only at the end.
 */
export function ConfirmedName({ name, privateName }: { readonly name: string; readonly privateName?: string | undefined }) {
  const t = useTexts('names');
  return (
    <span className={styles.confirmed}>
      <BadgeCheck role="img" aria-label={t('title')} />
      <span>
        <bdi>{name}</bdi>
        {privateName !== undefined && <span className={styles.privateName}> {t('private', { name: privateName })}</span>}
      </span>
    </span>
  );
}

interface PersonProps {
  readonly address: string;
  readonly side?: RoleName;
  readonly plain?: boolean;
  /** Shows the user's own confirmed name instead of "You". */
  readonly showsOwnName?: boolean;
}

/** Unless `plain` is set, a click copies the pseudonym's address. */
export function PersonName({ address, side, plain = false, showsOwnName = false }: PersonProps) {
  const t = useTexts('ui');
  const { label, hasPrivateName, mine, confirmed } = usePerson()(address, side);
  const content =
    confirmed && (showsOwnName || !mine) ? (
      <ConfirmedName name={confirmed.name} privateName={hasPrivateName ? label : undefined} />
    ) : (
      <span className={styles.person}>
        <Identicon value={address} />
        <span>{label}</span>
      </span>
    );
  if (plain) return content;
  return (
    <Copyable text={address} label={t('copy.address')}>
      {content}
    </Copyable>
  );
}
