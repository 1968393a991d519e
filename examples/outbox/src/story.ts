import { join } from 'node:path';
import { type Child, freePlaces, Leadership, type NodeWords, type Stage } from '@synod/example-processes';
import { startNode } from 'synod';
import { tcpTransport } from 'synod/transport-tcp';
import { cluster, NODES, orders } from './deployment.ts';
import type { Mail, MailerSettings } from './mailer.ts';
import type { NodeSettings } from './node.ts';
import { PostOffice } from './post-office.ts';

const ORDERS = 30;
/** The mailer is killed after it has sent these mails, before they are acknowledged. */
const DEADLY = [5, 12, 20];
/** The leader is killed after this order. */
const LAST_OF_LEADER = 15;

/** The scenario: orders arrive while the mailer and the leader are killed. */
export class Story {
  readonly #office = new PostOffice();
  readonly #leadership = new Leadership();
  readonly #nodes = new Map<string, Child<NodeWords>>();
  #mailer: Child<Mail> | undefined;
  #allDelivered = (): void => {};
  private readonly stage: Stage;
  private readonly peers: Readonly<Record<string, string>>;

  private constructor(stage: Stage, peers: Readonly<Record<string, string>>) {
    this.stage = stage;
    this.peers = peers;
  }

  static async begin(stage: Stage): Promise<Story> {
    const { peers } = await freePlaces(NODES);
    return new Story(stage, Object.fromEntries(Object.entries(peers).map(([node, place]) => [node, place.replace('tcp://', '')])));
  }

  async play(): Promise<void> {
    const delivered = new Promise<void>((resolve) => {
      this.#allDelivered = resolve;
    });
    for (const node of NODES) this.#startNode(node);
    this.stage.tell(`${await this.#leadership.otherThan()} leads nodes ${NODES.join(', ')}`);
    this.#startMailer();
    const shop = await startNode({ self: 'shop', cluster }, tcpTransport({ peers: this.peers }), orders);
    for (let i = 1; i <= ORDERS; i++) {
      await shop.of(orders).submit({ id: `order ${i}`, customer: `customer ${i}` }, { deadline: 30_000 });
      if (i === LAST_OF_LEADER) await this.#killLeader();
    }
    this.stage.tell(`${ORDERS} orders are acknowledged`);
    await delivered;
    await shop.stop();
    const { delivered: mails, again } = this.#office;
    this.stage.tell(`${mails.length} mails are delivered, one for each order; ${again} came twice, and were recognized`);
    if (mails.some(({ key }, i) => key !== `order ${i + 1}`)) throw new Error('a mail is missing or out of order');
  }

  #take(mail: Mail): void {
    const isNew = this.#office.delivered.length;
    this.#office.take(mail);
    const count = this.#office.delivered.length;
    if (count > isNew && DEADLY.includes(count)) return void this.#replaceMailer(mail.key);
    this.#mailer?.say({ is: 'taken' });
    if (count === ORDERS) this.#allDelivered();
  }

  async #replaceMailer(key: string): Promise<void> {
    await this.#mailer?.kill();
    this.stage.tell(`the mailer is killed (SIGKILL): it has sent the mail for ${key}, but not saved its position`);
    this.#startMailer();
  }

  async #killLeader(): Promise<void> {
    const leader = await this.#leadership.otherThan();
    await this.#nodes.get(leader)?.kill();
    this.stage.tell(`leader ${leader} is killed (SIGKILL)`);
  }

  #startMailer(): void {
    const settings: MailerSettings = { peers: this.peers, position: join(this.stage.directory, 'position') };
    this.#mailer = this.stage.start<Mail>('mailer', new URL('mailer.ts', import.meta.url), settings, (mail) => this.#take(mail));
  }

  #startNode(self: string): void {
    const settings: NodeSettings = { self, peers: this.peers, directory: join(this.stage.directory, self) };
    const program = new URL('node.ts', import.meta.url);
    this.#nodes.set(
      self,
      this.stage.start<NodeWords>(`node ${self}`, program, settings, (word) => this.#leadership.hear(self, word)),
    );
  }
}
