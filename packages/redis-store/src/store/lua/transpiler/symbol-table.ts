/** Max locals and upvalues per function. Lua allows 200 and 60; a script that comes close is left to the interpreter. */
const [MAX_LOCALS, MAX_OUTER] = [180, 55];

interface Func {
  readonly blocks: Map<string, string>[];
  readonly takesRest: boolean;
  readonly outer: Set<string>;
  locals: number;
  /** Number of temporaries that the function's operators need. */
  places: number;
}

/** The translator's symbol table: resolves Lua names in the current scope to JavaScript names. */
export class SymbolTable {
  readonly #functions: Func[] = [];
  #made = 0;
  /** Locals that the current statement has referred to since its last call. */
  #named: string[] = [];
  readonly #beforeCalls = new Set<string>();
  readonly #changedByCalls = new Set<string>();
  /** True if Lua might reject the source for having too many locals or upvalues. */
  areTooMany = false;
  /** True if `arg` is used within a function that takes `...`. Lua 5.1 declares a hidden local of that name there. */
  usesImplicitArg = false;

  /** Opens the scope of a function, or of the script itself. */
  enter(takesRest: boolean): void {
    this.#functions.push({ blocks: [new Map()], takesRest, outer: new Set(), locals: 0, places: 0 });
  }

  /** Closes the scope of a function, and returns the names of its temporaries. */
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

  /** Declares a local, and returns its JavaScript name. */
  declare(name: string): string {
    const func = this.#current;
    // The count is approximate for locals that share a name, so the limit is lower than Lua's.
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

  /** Returns the JavaScript name of a local, or undefined if no such local is in scope. */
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

  /** Translates one statement with `read`, tracking the locals that it refers to. */
  statement(read: () => string): string {
    const around = this.#named;
    this.#named = [];
    const statement = read();
    this.#named = around;
    return statement;
  }

  /** Records that the current statement makes a call at this point. */
  calls(): void {
    for (const local of this.#named.splice(0)) this.#beforeCalls.add(local);
  }

  /** Records an assignment to a local, given by its JavaScript name. */
  changes(local: string): void {
    if (this.#current.outer.has(local)) this.#changedByCalls.add(local);
  }

  /** True if the evaluation order within a statement may matter: in `a + f()`, Lua reads `a` after the call, and JavaScript before it. */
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
