/** The codes that the API accepts. The portal imports only types from the contracts, so a test compares the two lists. */
const countryCodes: readonly string[] =
  `AD AE AF AG AI AL AM AO AQ AR AS AT AU AW AX AZ BA BB BD BE BF BG BH BI BJ BL BM BN BO BQ BR BS BT BV BW BY BZ CA CC CD
   CF CG CH CI CK CL CM CN CO CR CU CV CW CX CY CZ DE DJ DK DM DO DZ EC EE EG EH ER ES ET FI FJ FK FM FO FR GA GB GD GE GF
   GG GH GI GL GM GN GP GQ GR GS GT GU GW GY HK HM HN HR HT HU ID IE IL IM IN IO IQ IR IS IT JE JM JO JP KE KG KH KI KM KN
   KP KR KW KY KZ LA LB LC LI LK LR LS LT LU LV LY MA MC MD ME MF MG MH MK ML MM MN MO MP MQ MR MS MT MU MV MW MX MY MZ NA
   NC NE NF NG NI NL NO NP NR NU NZ OM PA PE PF PG PH PK PL PM PN PR PS PT PW PY QA RE RO RS RU RW SA SB SC SD SE SG SH SI
   SJ SK SL SM SN SO SR SS ST SV SX SY SZ TC TD TF TG TH TJ TK TL TM TN TO TR TT TV TW TZ UA UG UM US UY UZ VA VC VE VG VI
   VN VU WF WS XK YE YT ZA ZM ZW`.split(/\s+/);

export interface Choice {
  readonly value: string;
  readonly label: string;
}

/** All countries, named and sorted in the reader's language. A label begins with the name, so typing the name selects it in a list. */
export const listCountries = (locale?: string): readonly Choice[] => {
  const names = new Intl.DisplayNames(locale, { type: 'region' });
  const collator = new Intl.Collator(locale);
  return countryCodes
    .map((code) => ({ value: code, label: names.of(code) ?? code }))
    .toSorted((a, b) => collator.compare(a.label, b.label));
};

/** Adds an empty choice, and `value` if the list lacks it. Otherwise the browser would show the first choice in place of that value. */
export const withValue = (choices: readonly Choice[], value: string): Choice[] => {
  const isListed = value === '' || choices.some((choice) => choice.value === value);
  return [{ value: '', label: 'Choose…' }, ...(isListed ? [] : [{ value, label: value }]), ...choices];
};
