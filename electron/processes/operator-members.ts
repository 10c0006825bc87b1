/** The operator's handlers for applications, starting coins and settlement. */
import type { Hex } from '../../core/base/bytes.ts';
import { english } from '../../core/base/sentence.ts';
import type { Member, NetworkOperator } from '../../core/services/network-operator.ts';
import { entityRoles } from '../../core/sharing/chain-reader.ts';
import type { SettlementLine } from '../../core/sharing/settlement.ts';
import type { RequestOf, ResponseOf } from '../ipc-contract.ts';
import { viewOfError } from '../link.ts';
import type { ApplicationView, SettlementLineView } from '../views.ts';

const RETRY_MS = 15_000;

interface MemberPorts {
  operator(): Promise<NetworkOperator>;
  changed(): void;
  log(line: string): void;
  /** Aborts when the process stops. */
  readonly signal: AbortSignal;
}

/** Main calls `sendStartingCoins` after each start or unlock, and when a member has enrolled. */
export function memberHandlers({ operator, changed, log, signal }: MemberPorts) {
  let retry: NodeJS.Timeout | undefined;
  signal.addEventListener('abort', () => clearTimeout(retry));
  const sendStartingCoins = async (): Promise<void> => {
    try {
      if ((await (await operator()).startingCoins.send(signal)) > 0) changed();
    } catch (error) {
      if (signal.aborted) return;
      log(`sending the starting coins failed, will retry: ${english(viewOfError(error).what)}`);
      clearTimeout(retry);
      retry = setTimeout(() => void sendStartingCoins(), RETRY_MS);
    }
  };
  const applications = async () => (await (await operator()).members()).map(viewOfMember);
  return {
    sendStartingCoins,
    'ownNetwork.applications': applications,
    'ownNetwork.decide': async ({ applicationId, outcome, reason, startingCoins }: RequestOf<'ownNetwork.decide'>) => {
      const working = await operator();
      if (outcome === 'approve' && startingCoins !== undefined)
        await working.startingCoins.promise(applicationId as Hex, BigInt(startingCoins));
      await working.decide(applicationId as Hex, outcome, reason);
      changed();
      return (await applications()).find((application) => application.applicationId === applicationId);
    },
    'ownNetwork.fund': async ({ address, amount }: RequestOf<'ownNetwork.fund'>) => {
      await (await operator()).fund(address as Hex, BigInt(amount));
      changed();
      return {};
    },
    'ownNetwork.settlement': async (): Promise<ResponseOf<'ownNetwork.settlement'>> =>
      (await (await operator()).settlement.statements()).map((statement) => ({ ...statement, lines: statement.lines.map(viewOfLine) })),
    'ownNetwork.markPaid': async ({ month, applicationId, outside }: RequestOf<'ownNetwork.markPaid'>) => {
      await (await operator()).settlement.mark(month, applicationId as Hex, outside);
      changed();
      return {};
    },
  };
}

function viewOfMember({ applicationId, state, roles, name, contact, submittedAtMs, pseudonyms, addresses }: Member): ApplicationView {
  const named = Object.entries(entityRoles).flatMap(([role, bit]) => ((roles & bit) === 0 ? [] : [role]));
  return { applicationId, state, roles: named, name, contact, submittedAtMs, pseudonyms, address: addresses[0] ?? null };
}

function viewOfLine({ bought, sold, deposits, owed, paid, open, ...line }: SettlementLine): SettlementLineView {
  return { ...line, bought: `${bought}`, sold: `${sold}`, deposits: `${deposits}`, owed: `${owed}`, paid: `${paid}`, open: `${open}` };
}
