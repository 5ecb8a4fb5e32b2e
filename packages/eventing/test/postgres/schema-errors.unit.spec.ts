import { expect } from 'chai';
import { explainMissingSchema } from '../../src/postgres/schema-errors.js';

const errorOf = (code: string, message: string): Error => Object.assign(new Error(message), { code });

describe('An error of a PostgreSQL server that does not speak English', () => {
  for (const [code, message, explanation] of [
    ['42P01', 'Relation »eventing.event_log« existiert nicht', 'has lost the table eventing.event_log.'],
    ['42P01', "la relation « eventing.timers » n'existe pas", 'has lost the table eventing.timers.'],
    ['3F000', 'スキーマ"eventing"は存在しません', 'older than this version needs'],
    ['42883', 'Funktion eventing.claim_lanes(text) existiert nicht', 'older than this version needs'],
    ['42703', 'リレーション"timers"の列"claim"は存在しません', 'older than this version needs'],
    ['42703', 'Spalte »leader« existiert nicht', 'is damaged: Spalte »leader« existiert nicht.'],
  ] as const)
    it(`is explained if it says: ${message}`, () => {
      expect(() => explainMissingSchema(errorOf(code, message))).to.throw(explanation);
    });

  for (const [code, message] of [
    ['42P01', 'Relation »orders« existiert nicht'],
    ['42501', 'keine Berechtigung für Schema eventing'],
  ] as const)
    it(`stays as it is if it says: ${message}`, () => {
      const error = errorOf(code, message);
      expect(() => explainMissingSchema(error)).to.throw(error);
    });
});
