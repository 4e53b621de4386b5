// Starts `praetor lab` for a test, gives it faults and ends it. Copy this file
// into your project; it needs Node.js 18 alone.
//
//     const lab = await Lab.start('-servers=5');
//     await lab.do('isolate leader');
//     myClient(await lab.address('a'));
//     await lab.close();

import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';

const ready = 'The lab is ready at ';

/** A cluster that ends with `close`, or with this process. */
export class Lab {
  #child;
  #ended;

  /** HOST:PORT of the lab's own API. */
  control = '';

  /**
   * @param {...string} flags of `praetor lab`. PRAETOR_BIN names the program.
   * @returns {Promise<Lab>}
   */
  static async start(...flags) {
    const lab = new Lab(flags);
    lab.control = await new Promise((resolve, reject) => {
      createInterface({ input: lab.#child.stdout }).on('line', (line) => {
        if (line.startsWith(ready)) resolve(line.slice(ready.length));
      });
      lab.#child.on('error', reject);
      lab.#ended.then(() => reject(
        new Error('failed to start praetor lab; see its output')));
    });
    return lab;
  }

  /** @param {string[]} flags Use `start`, which waits for the cluster. */
  constructor(flags) {
    this.#child = spawn(process.env.PRAETOR_BIN ?? 'praetor',
      ['lab', '-until-eof', ...flags], { stdio: ['pipe', 'pipe', 'inherit'] });
    this.#ended = new Promise((resolve) => this.#child.on('close', resolve));
  }

  /**
   * Plays the steps in order, and resolves after the last.
   * @param {...string} steps
   */
  async do(...steps) {
    await this.#call('steps', { method: 'POST', body: steps.join('\n') });
  }

  /**
   * @param {string} node 'a', 'b', ... or 'leader'
   * @returns {Promise<string>} HOST:PORT of its HTTP API
   */
  address(node) {
    return this.#call(`address/${encodeURIComponent(node)}`);
  }

  /**
   * @returns {Promise<object[]>} with Name, HTTP, DNS, State, Role, Term and
   * Applied
   */
  async nodes() {
    return JSON.parse(await this.#call('nodes'));
  }

  async close() {
    this.#child.stdin.end();
    await this.#ended;
  }

  /**
   * @param {string} path
   * @param {RequestInit} [options]
   */
  async #call(path, options) {
    // A connection that is kept could be taken for one to the next lab.
    const answer = await fetch(`http://${this.control}/v1/lab/${path}`,
      { ...options, headers: { Connection: 'close' } });
    const text = await answer.text();
    if (!answer.ok) throw new Error(text);
    return text;
  }
}
