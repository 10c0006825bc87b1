/**
 * Lets the user choose a network file, the signed file that lists a network's services.
 * The app verifies the signature, and shows the file's contents and its signer. No server is contacted until the user accepts the file.
 */

import { Check, Copy } from 'lucide-react';
import { useState } from 'react';
import type { ConnectionProblemView } from '../../../core/platform/operations/connection.ts';
import { hasDevelopmentKeys, type TrustView } from '../../../core/platform/operations/network.ts';
import { signerCode } from '../../../core/platform/rules/network/signer-code.ts';
import type { FleetInvitationView, NetworkInvitationView, PendingInvitationView } from '../../../electron/ipc-contract.ts';
import type { FileView, InvitationView } from '../../../electron/views.ts';
import { errorViewOf, useAction, useCall } from '../../api/client.ts';
import { useInvitation } from '../../app/links.tsx';
import { useLocalizedText, useTexts } from '../../app/texts.ts';
import { Button, ButtonRow, Card, Copyable, DropZone, ErrorPanel, KeyValueList, Notice, Query, Row, Stack, Text } from '../../ui/index.ts';
import { Judges } from '../authorities/trust.tsx';
import { Keys } from '../ceremony/contributors.tsx';
import { Disclosure } from '../my-requests/disclosure.tsx';
import { InvitedSeal } from '../shares/readers.tsx';
import { useSenderFacts } from './sender-facts.ts';

export interface NetworkFileProps {
  readonly onAccept: (token: string) => void;
  /**
   * Set if the user is joining the network. A chosen invitation is then opened as an invitation, and not only read as a network file.
   * The connection is also tested before `onAccept`.
   */
  readonly isJoining?: boolean;
}

export function NetworkFile({ onAccept, isJoining = false }: NetworkFileProps) {
  const t = useTexts('first-start');
  const [file, setFile] = useState<FileView | null>(null);
  const opening = useAction('link.openFile');
  // Try to open the file as an invitation regardless of its name, because a mail program may have renamed it.
  const take = (chosen: FileView) => {
    if (!isJoining) return setFile(chosen);
    opening.run({ file: chosen.token }).catch((error: unknown) => {
      // If the file is not an invitation, treat it as a network file. The panel below shows all other errors.
      if (errorViewOf(error).code !== 'INVITATION_UNREADABLE' || chosen.name.includes('.vouchsafe-')) return;
      opening.reset();
      setFile(chosen);
    });
  };
  if (file !== null) return <NetworkContents file={file} isJoining={isJoining} onAccept={onAccept} onOther={() => setFile(null)} />;
  return (
    <>
      <DropZone
        kind="network"
        title={t(isJoining ? 'join.drop.invitation' : 'join.drop')}
        detail={t(isJoining ? 'join.drop.invitation.text' : 'join.drop.text')}
        onFile={take}
      />
      <ErrorPanel error={opening.error} />
    </>
  );
}

interface ContentsProps extends NetworkFileProps {
  readonly file: FileView;
  /** The invitation that carries the file. */
  readonly opened?: NetworkInvitationView | PendingInvitationView | FleetInvitationView;
  readonly onOther: () => void;
}

export function NetworkContents({ file, opened, isJoining = false, onAccept, onOther }: ContentsProps) {
  const t = useTexts('first-start');
  const contents = useCall('file.readNetwork', { file: file.token });
  const invitation = useInvitation();
  const sender = useSenderFacts(opened);
  const test = useAction('file.testNetwork');
  const problem = test.value?.problem ?? null;
  const accept = async () => {
    if (!isJoining) return onAccept(file.token);
    const result = await test.run({ file: file.token }).catch(() => null); // the panel below shows the error
    if (result?.problem === null) onAccept(file.token);
  };
  return (
    <Stack gap={4}>
      <Query result={contents}>
        {(network) => (
          <>
            <Card title={network.name} gap={3}>
              {sender.length > 0 && <KeyValueList items={sender} />}
              {opened !== undefined && 'isCompared' in opened ? (
                <Text>{t('join.compared')}</Text>
              ) : (
                <>
                  <Text>{t('join.signer.help')}</Text>
                  <Text size="title" strong>
                    {signerCode(network.signer)}
                  </Text>
                </>
              )}
              <Text tone="quiet">{network.reach === null ? t('join.local') : t('join.host', { host: hostsOf(network) })}</Text>
              <Disclosure title={t('details')}>
                <KeyValueList
                  items={[
                    { label: t('join.file'), value: file.name },
                    { label: t('join.signer'), value: <Copyable text={network.signer} /> },
                    { label: t('join.chain'), value: `${network.chainId}${network.ownChain ? ` (${t('join.own-chain')})` : ''}` },
                    { label: t('join.pkg'), value: network.pkgUrl },
                    {
                      label: t('join.proxies'),
                      value: t('join.proxies.value', { threshold: network.threshold, proxies: network.proxies }),
                    },
                  ]}
                />
              </Disclosure>
            </Card>
            {opened !== undefined && 'readers' in opened && <InvitedSeal share={opened} />}
            {hasOtherSigner(invitation, network) && (
              <Notice kind="danger" title={t('join.other-signer')}>
                {t('join.other-signer.text', { name: invitation?.name ?? network.name })}
              </Notice>
            )}
            {problem === null ? <InvitedTrust trust={network.trust} opened={opened} /> : <ConnectionProblem problem={problem} />}
            <ErrorPanel error={test.error} />
            <Row justify="end" wrap>
              {problem !== null && (
                <Button kind="quiet" onPress={() => onAccept(file.token)}>
                  {t('test.skip')}
                </Button>
              )}
              <Button isDisabled={test.running} onPress={onOther}>
                {t('join.other')}
              </Button>
              <Button kind="primary" busy={test.running} isDisabled={hasOtherSigner(invitation, network)} onPress={() => void accept()}>
                {t(test.running ? 'test.running' : problem === null ? 'join.accept' : 'test.again')}
              </Button>
            </Row>
          </>
        )}
      </Query>
      {contents.error !== null && (
        <ButtonRow justify="end" onPress={onOther}>
          {t('join.other')}
        </ButtonRow>
      )}
    </Stack>
  );
}

/** Lists the network's distinct host names. If several companies run the network, each has a chain node on its own host. */
function hostsOf({ pkgUrl, rpcUrls }: { readonly pkgUrl: string; readonly rpcUrls: readonly string[] }): string {
  return [...new Set([pkgUrl, ...rpcUrls].map((url) => new URL(url).hostname))].join(', ');
}

/** Says whether the warning about the network concerns the data of the invitation. A fleet's data is always sealed. */
function InvitedTrust({ trust, opened }: { readonly trust: TrustView; readonly opened: ContentsProps['opened'] }) {
  const t = useTexts('first-start');
  const isShare = opened !== undefined && 'sealed' in opened;
  const isFleet = opened !== undefined && 'template' in opened;
  if (isFleet || (isShare && opened.sealed))
    return (
      <Notice gap={2}>
        <p>{t('join.sealed')}</p>
        <Disclosure title={t('join.trust')}>
          <Trust trust={trust} />
        </Disclosure>
      </Notice>
    );
  return <Trust trust={trust} concernsShare={isShare} />;
}

function Trust({ trust, concernsShare = false }: { readonly trust: TrustView; readonly concernsShare?: boolean }) {
  const t = useTexts('first-start');
  const hasCeremony = !hasDevelopmentKeys(trust);
  if (trust.authorities.length === 1 && !hasCeremony)
    return (
      <Notice kind="warning" title={t('network.development')}>
        {t('network.development.text')} {concernsShare && t('join.unsealed')}
      </Notice>
    );
  return (
    <Notice kind={hasCeremony ? 'info' : 'warning'} gap={2}>
      <Judges trust={trust} />
      {concernsShare && <Text>{t('join.unsealed')}</Text>}
      {hasCeremony ? <Text>{t('join.ceremony')}</Text> : <Keys contributors={[]} />}
    </Notice>
  );
}

/** An invitation link names the network file's signer. Returns true if the user opened such a link and the file has a different signer. */
function hasOtherSigner(invitation: InvitationView | null, { signer }: { readonly signer: string }): boolean {
  return invitation !== null && invitation.signer !== signer;
}

/**
 * Shows why this computer could not connect to the network that the user wants to join, and what to do.
 * Where it helps, it adds a text that the user can copy and send to the IT department.
 */
function ConnectionProblem({ problem: { cause, why, remedy, forIt } }: { readonly problem: ConnectionProblemView }) {
  const t = useTexts('first-start');
  const localize = useLocalizedText();
  const copy = useAction('app.copy');
  const isCopied = copy.value !== undefined;
  return (
    <div role="alert">
      <Notice kind="warning" title={t(`test.${cause}`)} gap={2}>
        <Text>
          {localize(why)} {t('test.unsent')}
        </Text>
        <Text>{localize(remedy)}</Text>
        {forIt !== null && (
          <>
            <Text strong>{t('test.it')}</Text>
            <Text>{localize(forIt)}</Text>
            <ButtonRow size="small" icon={isCopied ? <Check /> : <Copy />} onPress={() => copy.start({ text: localize(forIt) })}>
              {t(isCopied ? 'test.copied' : 'test.copy')}
            </ButtonRow>
            <ErrorPanel error={copy.error} compact />
          </>
        )}
      </Notice>
    </div>
  );
}
