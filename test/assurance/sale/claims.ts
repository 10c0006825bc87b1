/** What the model of the money must show. docs/spec/trade.md#the-model-of-a-sale lists the same claims and limits. */
import { type Claim, COMPLAINT_DAYS, type Day, type Parties } from './money.ts';

const honestOwner: Parties[] = [
  { data: 'good', buyer: 'honest' },
  { data: 'good', buyer: 'dishonest' },
];
const badData: Parties = { data: 'bad', buyer: 'honest' };
const cheatingOwner: Parties[] = [badData, { data: 'too large', buyer: 'honest' }, { data: 'badly sealed', buyer: 'honest' }];

const isEarly = ({ day }: Day) => day < COMPLAINT_DAYS;
const buyerMeetsMajority = (day: Day) => isEarly(day) && day.isBuyerOnline && day.isMajorityOnline;
const seemsStoredInTime = (day: Day) => isEarly(day) && day.seemsStored;

export const claims = {
  'an honest owner is never at fault': { parties: honestOwner, never: 'AtFault' },
  'an honest owner is paid if an honest majority and the storage are online on one of the last four days': {
    parties: honestOwner,
    never: 'NoVerdict',
    someDay: (day) => !isEarly(day) && day.isMajorityOnline && day.isStorageOnline,
  },
  'a buyer who meets an honest majority within three days never pays for bad data': {
    parties: cheatingOwner,
    never: 'Paid',
    someDay: buyerMeetsMajority,
  },
  'that buyer also gets the deposit if the storage is online on that day': {
    parties: [badData],
    never: 'NoVerdict',
    someDay: (day) => buyerMeetsMajority(day) && day.isStorageOnline,
  },
  'a buyer who stays online outlasts any outage of honest judges': {
    parties: cheatingOwner,
    never: 'Paid',
    everyDay: (day) => day.isBuyerOnline,
    needsHonestJudges: true,
  },
  'a buyer may leave once a majority of honest judges has the complaint': {
    parties: cheatingOwner,
    never: 'Paid',
    someDay: seemsStoredInTime,
    needsHonestJudges: true,
  },
  'a complaint to one honest judge suffices if all honest judges are online on the last four days': {
    parties: cheatingOwner,
    never: 'Paid',
    everyDay: (day) => isEarly(day) || day.areAllOnline,
    someDay: (day) => isEarly(day) && day.complaints > 0,
  },
} satisfies Record<string, Claim>;

/** Each name is a way to lose money, which the model must find by refuting the claim. */
export const limits = {
  'a buyer who is away pays for bad data': { parties: [badData], never: 'Paid', everyDay: (day) => day.areAllOnline },
  'judges who are offline on the last four days leave an honest owner unpaid': {
    parties: honestOwner,
    never: 'NoVerdict',
    everyDay: (day) => day.isStorageOnline && day.areAllOnline === isEarly(day),
  },
  'a groundless complaint leaves an honest owner unpaid while the storage is offline': {
    parties: honestOwner,
    never: 'NoVerdict',
    everyDay: (day) => day.areAllOnline,
  },
  'a dishonest judge hides a complaint while the honest judge that has it is offline': {
    parties: [badData],
    never: 'Paid',
    someDay: seemsStoredInTime,
  },
} satisfies Record<string, Claim>;
