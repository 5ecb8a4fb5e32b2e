import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'chai';
import { repository } from '../../src/index.js';

interface Job {
  readonly folder: string;
  readonly files: readonly string[];
  readonly layout?: string;
  readonly usesBrowser?: boolean;
}

const importScript = (name: string): Promise<unknown> =>
  import(new URL(`../../../../../scripts/test/${name}.mjs`, import.meta.url).href);
const { findSpecs, levels } = (await importScript('selection')) as { findSpecs: (paths: string[]) => string[]; levels: string[] };
const { specJobs } = (await importScript('specs')) as { specJobs: (step: string, selection: object) => Job[] };
const { needsOfFolders } = (await importScript('folders')) as { needsOfFolders: object };

describe('The steps of the tests', () => {
  const specs = findSpecs([]);
  const jobsOf = (...steps: string[]) => steps.flatMap((step) => specJobs(step, { specs, isNarrowed: false }));
  const filesOf = (...steps: string[]) => jobsOf(...steps).flatMap(({ files }) => files);

  it('run each spec once, in the step that its name gives', () => {
    expect(filesOf(...levels)).to.have.members(specs);
    for (const level of levels) {
      expect(filesOf(level), level).not.to.deep.equal([]);
      for (const file of filesOf(level)) expect(file).to.include(`.${level}.spec.ts`);
    }
  });

  it('run the specs of the guarantees in CI, except the rolling restart', () => {
    const guarantees = readFileSync(join(repository, 'docs/guarantees.md'), 'utf8');
    expect(guarantees.match(/[\w-]+\.release\.spec\.ts/g)).to.deep.equal(['rolling-restart.release.spec.ts']);
  });

  it("run each of the shop's system tests of CI in both layouts of databases", () => {
    const jobs = jobsOf('e2e', 'long', 'layouts');
    const systemSpecs = filesOf('e2e', 'long').filter((spec) =>
      /standalone.test.(?:services|status)|portal.test.(?:browser|back-office)/.test(spec),
    );
    expect(systemSpecs).not.to.deep.equal([]);
    for (const spec of systemSpecs) {
      const layouts = jobs.filter(({ files }) => files.includes(spec)).map(({ layout }) => layout);
      expect(layouts, spec).to.have.members(['separate', 'shared']);
    }
  });

  it("run the library's SQL, the rebuild and a whole shop on the oldest and the newest PostgreSQL", () => {
    for (const step of ['versions', 'newest'])
      for (const name of ['eventing/test/queue/', 'voucher-reports.int', 'shadow-table.long', 'hosted-database.long'])
        expect(filesOf(step).join(), step).to.contain(name);
  });

  it('know the needs only of folders that have specs', () => {
    expect(jobsOf(...levels).map(({ folder }) => folder)).to.include.members(Object.keys(needsOfFolders));
  });

  it('know each job that opens a browser, so that none runs beside containers', () => {
    const others = jobsOf('int', 'e2e', 'long', 'release').filter(({ usesBrowser }) => !usesBrowser);
    const unknown = others
      .flatMap(({ files }) => files)
      .filter((file) => /playwright|chromium/i.test(readFileSync(file, 'utf8')));
    expect(unknown).to.deep.equal([]);
  });

  it('repeat the specs with shortened property tests', () => {
    expect(filesOf('properties').join()).to.contain('standalone/test/lifecycle.unit.spec.ts');
  });
});
