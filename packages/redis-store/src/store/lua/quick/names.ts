/** Locals that Lua allows in a function are 200, and 60 of others that it reads; what comes near is left to Lua. */
const [MAX_LOCALS, MAX_OUTER] = [180, 55];

interface Func {
  readonly blocks: Map<string, string>[];
  readonly takesRest: boolean;
  readonly outer: Set<string>;
  locals: number;
  /** Places for what an operator has to keep. */
  places: number;
}

/** Which name means what, wherever the translator is. */
export class Names {
  readonly #functions: Func[] = [];
  #made = 0;
  /** Locals that the statement has named since its last call. */
  #named: string[] = [];
  readonly #beforeCalls = new Set<string>();
  readonly #changedByCalls = new Set<string>();
  /** Whether Lua could refuse the source for having too many of them. */
  areTooMany = false;
  /** Whether `arg` is used within a function that takes `...`. Lua 5.1 declares a hidden local of that name there. */
  usesImplicitArg = false;

  /** A function begins, or the script itself. */
  enter(takesRest: boolean): void {
    this.#functions.push({ blocks: [new Map()], takesRest, outer: new Set(), locals: 0, places: 0 });
  }

  /** It ends; returns the names of its places. */
  leave(): readonly string[] {
    return Array.from({ length: this.#functions.pop()!.places }, (_, i) => `$${i}`);
  }

  open(): void {
    this.#current.blocks.push(new Map());
  }

  close(): void {
    const func = this.#current;
    func.locals -= func.blocks.pop()!.size;
  }

  /** A local of this name begins; returns what it is called in JavaScript. */
  declare(name: string): string {
    const func = this.#current;
    // Several of one name count once, so the limit is lower.
    if (++func.locals > MAX_LOCALS) this.areTooMany = true;
    const made = this.fresh(name);
    func.blocks.at(-1)!.set(name, made);
    return made;
  }

  fresh(name: string): string {
    return `${name}$${++this.#made}`;
  }

  place(): string {
    return `$${this.#current.places++}`;
  }

  /** What a local is called; undefined if there is none of this name. */
  find(name: string): string | undefined {
    this.usesImplicitArg ||= name === 'arg' && this.#functions.some(({ takesRest }) => takesRest);
    for (let at = this.#functions.length - 1; at >= 0; at--) {
      const { blocks } = this.#functions[at]!;
      for (let i = blocks.length - 1; i >= 0; i--) {
        const found = blocks[i]!.get(name);
        if (found === undefined) continue;
        for (const { outer } of this.#functions.slice(at + 1)) if (outer.add(found).size > MAX_OUTER) this.areTooMany = true;
        this.#named.push(found);
        return found;
      }
    }
    return undefined;
  }

  /** A statement, which `read` reads. */
  statement(read: () => string): string {
    const around = this.#named;
    this.#named = [];
    const statement = read();
    this.#named = around;
    return statement;
  }

  /** The statement calls something here. */
  calls(): void {
    for (const local of this.#named.splice(0)) this.#beforeCalls.add(local);
  }

  /** A local, by what it is called in JavaScript, is given a value. */
  changes(local: string): void {
    if (this.#current.outer.has(local)) this.#changedByCalls.add(local);
  }

  /** Whether the order within a statement may matter: in `a + f()`, Lua reads `a` after the call, and JavaScript before. */
  get dependOnOrder(): boolean {
    return [...this.#changedByCalls].some((local) => this.#beforeCalls.has(local));
  }

  get takesRest(): boolean {
    return this.#current.takesRest;
  }

  get #current(): Func {
    return this.#functions.at(-1)!;
  }
}
