/** The detail pane of a buyer's request as an owner sees it: conditions, price, deadline and the steps to make an offer. */
import type { MatchView, RequirementView } from '../../../core/operations/requests.ts';
import { useCall } from '../../api/client.ts';
import { useLanguage, useTexts } from '../../app/texts.ts';
import {
  Amount,
  DetailPane,
  Due,
  formatCoins,
  KeyValueList,
  Notice,
  PersonName,
  Query,
  Section,
  Skeleton,
  Time,
  usePersonName,
} from '../../ui/index.ts';
import { useRequestTitle } from '../my-requests/request-words.ts';
import { Answer } from './answer.tsx';
import { closedBecause } from './matching.ts';
import { MisreadRequest, RequirementWords } from './request-words.tsx';

/** The match result for each of the user's datasets. Undefined while loading, or if the request is not in the list of open requests. */
type Matches = readonly MatchView[] | undefined;

export function RequirementDetail({
  requestId,
  matches,
  onClose,
}: {
  readonly requestId: string;
  readonly matches: Matches;
  readonly onClose: () => void;
}) {
  const t = useTexts('open-requirements');
  const language = useLanguage();
  const titleOf = useRequestTitle();
  const nameOf = usePersonName();
  const requirement = useCall('requirement.get', { requestId });
  const { data } = requirement;
  const lead =
    data?.mine === false
      ? t('pays', { buyer: nameOf(data.publisher, 'consumer'), price: formatCoins(data.terms.price, language) })
      : undefined;
  return (
    <DetailPane title={titleOf(data?.words ?? null)} lead={lead} onClose={onClose}>
      <Query result={requirement}>{(loaded) => <Requirement requirement={loaded} matches={matches} />}</Query>
    </DetailPane>
  );
}

function Requirement({ requirement, matches }: { readonly requirement: RequirementView; readonly matches: Matches }) {
  const t = useTexts('open-requirements');
  const open = useCall('requirement.open', {});
  const { words } = requirement;
  // `requirement.open` does not list requests from the first release (version 1), so `matches` stays undefined for them.
  // For such a request, the pane shows a notice instead of an endless loading indicator.
  const closed =
    closedBecause(requirement, Math.floor(Date.now() / 1000)) ?? (matches === undefined && !open.isFetching ? 'no-words' : null);
  return (
    <>
      {words === null ? <Notice kind="warning">{t('no-words-long')}</Notice> : <RequirementWords words={words} />}
      {closed === null && <MisreadRequest words={words} />}
      {closed !== null && <Notice kind="info">{t(`closed.${closed}`)}</Notice>}
      {closed === null &&
        words !== null &&
        (matches === undefined ? <Skeleton /> : <Answer requirement={requirement} words={words} matches={matches} />)}
      <Terms requirement={requirement} />
    </>
  );
}

function Terms({ requirement: { terms, publisher } }: { readonly requirement: RequirementView }) {
  const t = useTexts('open-requirements');
  return (
    <Section title={t('terms')}>
      <KeyValueList
        items={[
          { label: t('price'), value: <Amount wei={terms.price} />, help: t('price-help') },
          { label: t('deposit'), value: <Amount wei={terms.deposit} />, help: t('deposit-help') },
          { label: t('deadline'), value: <Due seconds={terms.deadline} />, help: t('deadline-help') },
          ...(terms.exclusiveUntil === 0
            ? []
            : [{ label: t('exclusive'), value: <Time seconds={terms.exclusiveUntil} />, help: t('exclusive-help') }]),
          { label: t('publisher'), value: <PersonName address={publisher} side="consumer" /> },
        ]}
      />
    </Section>
  );
}
