/** What a validator of a network is called: its group, and its place there. */
import type { ValidatorsView } from '../../../electron/views.ts';
import { useTexts } from '../../app/texts.ts';
import { shortHex } from '../../ui/index.ts';

/** Names a validator by its key; one that is no member has nothing but that. */
export function useMemberName(groups: ValidatorsView['groups']): (key: string) => string {
  const t = useTexts('network');
  return (key) => {
    const group = groups.findIndex((members) => members.some((member) => member.key === key));
    const place = groups[group]?.findIndex((member) => member.key === key) ?? -1;
    return place < 0 ? shortHex(key) : `${t('groupName', { group: group + 1 })}, ${t('memberName', { member: place + 1 })}`;
  };
}
