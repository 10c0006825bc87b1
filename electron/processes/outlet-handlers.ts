/** Answers main's calls by which a profile's two homes learn which readings the other has sealed, or sent without a seal. */
import type { Handlers } from '../../core/services/hosting/link.ts';
import { hasSeals, noteOutlets, outletList, reportOutlets } from '../../core/services/member/selling/shares/outlets.ts';
import type { Member } from '../../core/services/member/work/member.ts';

export function outletHandlers(inHome: <Result>(work: (member: Member) => Promise<Result>) => Promise<Result>): Handlers {
  return {
    hasSeals: () => inHome(async ({ participant }) => hasSeals(participant)),
    reportOutlets: () => inHome(reportOutlets),
    noteOutlets: async (outlets: unknown) => {
      await inHome((member) => noteOutlets(member, outletList.parse(outlets)));
      return {};
    },
  };
}
