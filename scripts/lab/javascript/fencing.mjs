// Finds a mistake with the lab: after a pause, two workers hold one lock.
//
//     node fencing.mjs

import { Lab } from './praetor-lab.mjs';

/** What the lock protects. */
class Ledger {
  highest = 0;
  entry = '';

  /** @param {boolean} checksFence */
  constructor(checksFence) {
    this.checksFence = checksFence;
  }

  /**
   * @param {string} entry
   * @param {number} fence
   */
  write(entry, fence) {
    if (this.checksFence && fence < this.highest) return;
    this.highest = fence;
    this.entry = entry;
  }
}

/**
 * Takes the lock through this agent, and returns its fencing number.
 * @param {string} agent
 */
async function acquire(agent) {
  // A connection that is kept would lead to the lab before this one.
  const options = { method: 'PUT', headers: { Connection: 'close' } };
  const made = await fetch(`http://${agent}/v1/session/create`,
    { ...options, body: '{"TTL": "10s"}' });
  const { ID } = await made.json();
  const answer = await fetch(`http://${agent}/v1/kv/ledger?acquire=${ID}`,
    options);
  if (!await answer.json()) throw new Error('another session holds the lock');
  return Number(answer.headers.get('X-Praetor-Fence'));
}

/** @param {Ledger} ledger */
async function lastEntry(ledger) {
  const lab = await Lab.start('-clients=2');
  try {
    const first = await acquire(await lab.address('d'));
    // The first worker's machine stands still just before it writes.
    await lab.do('pause d', 'skip 1m');
    ledger.write('second', await acquire(await lab.address('e')));
    await lab.do('resume d');
    ledger.write('first', first);
    return ledger.entry;
  } finally {
    await lab.close();
  }
}

const careless = await lastEntry(new Ledger(false));
const careful = await lastEntry(new Ledger(true));
console.log(`without the fencing number the ${careless} worker writes last`);
console.log(`with the fencing number the ${careful} worker writes last`);
process.exitCode = careful === 'second' ? 0 : 1;
