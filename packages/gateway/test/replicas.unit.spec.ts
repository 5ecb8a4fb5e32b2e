import { EventEmitter, once } from 'node:events';
import { withFakeTime } from '@ordermill/testbed/unit';
import { expect } from 'chai';
import { Replicas, type ReplicaState } from '../src/replicas.js';
import { listening, unusedUrl } from './support/servers.js';

/** Replicas `a` and `b`, whose probes the test answers one by one. */
const probedReplicas = () => {
  const probes = new EventEmitter();
  const probed: string[] = [];
  const replicas = new Replicas(['a', 'b'], (url) => {
    probed.push(url);
    return new Promise((resolve) => probes.emit('probe', resolve));
  });
  const answerProbe = async (state: ReplicaState): Promise<void> => {
    const [resolve] = (await once(probes, 'probe')) as [(state: ReplicaState) => void];
    resolve(state);
    await new Promise((done) => setImmediate(done));
  };
  const twoTurns = () => [replicas.inOrder(), replicas.inOrder()];
  return { replicas, probed, answerProbe, twoTurns };
};

describe('Replicas', () => {
  const eachFirst = [
    ['a', 'b'],
    ['b', 'a'],
  ];
  const lastA = [
    ['b', 'a'],
    ['b', 'a'],
  ];

  it('are each first in turn', () => {
    const replicas = new Replicas(['a', 'b', 'c']);
    const turns = [replicas.inOrder(), replicas.inOrder(), replicas.inOrder()];
    expect(turns.map(([first]) => first)).to.have.members(['a', 'b', 'c']);
    for (const turn of turns) expect(turn).to.have.members(['a', 'b', 'c']);
  });

  it('are last while they are unready', () =>
    withFakeTime(async () => {
      const { replicas, probed, answerProbe, twoTurns } = probedReplicas();
      replicas.markUnready('a');
      replicas.markUnready('a');
      expect(twoTurns()).to.deep.equal(lastA);
      await answerProbe('unready');
      expect(twoTurns()).to.deep.equal(lastA);
      await answerProbe('ready');
      expect(twoTurns()).to.have.deep.members(eachFirst);
      expect(probed).to.deep.equal(['a', 'a']);
    }));

  it('are tried in the order in which they became unready', () => {
    const { replicas, twoTurns } = probedReplicas();
    replicas.markUnready('b');
    replicas.markUnready('a');
    expect(twoTurns()).to.deep.equal(lastA);
  });

  it('are left out while they are unreachable, and last until they are ready', () =>
    withFakeTime(async () => {
      const { replicas, answerProbe, twoTurns } = probedReplicas();
      replicas.markUnreachable('a');
      expect(twoTurns()).to.deep.equal([['b'], ['b']]);
      await answerProbe('unreachable');
      expect(twoTurns()).to.deep.equal([['b'], ['b']]);
      await answerProbe('unready');
      expect(twoTurns()).to.deep.equal(lastA);
      await answerProbe('ready');
      expect(twoTurns()).to.have.deep.members(eachFirst);
    }));

  it('make the service ready when one of them is ready', async () => {
    const health = (status: number) =>
      listening((request, response) => void response.writeHead(request.url === '/health/ready' ? status : 404).end());
    const isReady = async (...urls: string[]) => (await new Replicas(urls).ready()).ok;
    expect(await isReady(await unusedUrl(), await health(503), await health(200))).to.equal(true);
    expect(await isReady(await unusedUrl(), await health(503))).to.equal(false);
  });
});
