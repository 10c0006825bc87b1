/** The warning of the commands that make a listing or a feed which answers every member. */
export const PUBLIC_OFFER =
  'Any member, also the operator posing as a buyer, can get an offer and with it the data; to limit that, approve each buyer (--ask-me) or use an unlisted link (--unlisted).';
