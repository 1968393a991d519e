/** Max locals and upvalues per function. Lua allows 200 and 60; a script that comes close is left to the interpreter. */
const [MAX_LOCALS, MAX_UPVALUES] = [180, 55];

interface Func {
  readonly blocks: Map<string, string>[];
  readonly isVariadic: boolean;
  readonly upvalues: Set<string>;
  locals: number;
  /** Number of temporary JavaScript variables that the translation of this function needs, for operands that are used twice. */
  places: number;
}

/** The translator's symbol table: resolves Lua names in the current scope to JavaScript names. */
export class SymbolTable {
  readonly #functions: Func[] = [];
  #nameCount = 0;
  /**
   * The Lua locals that the statement being translated has read since its last function call. If a later call can change one, the result
   * depends on evaluation order, which differs between Lua and JavaScript.
   */
  #referenced: string[] = [];
  readonly #beforeCalls = new Set<string>();
  readonly #changedByCalls = new Set<string>();
  /** True if Lua might reject the source for having too many locals or upvalues. */
  hasTooManyVariables = false;
  /** True if `arg` is used within a function that takes `...`. Lua 5.1 declares a hidden local of that name there. */
  usesImplicitArg = false;

  enterFunction(isVariadic: boolean): void {
    this.#functions.push({ blocks: [new Map()], isVariadic, upvalues: new Set(), locals: 0, places: 0 });
  }

  /** Closes the scope of a function, and returns the names of its temporaries. */
  leaveFunction(): readonly string[] {
    return Array.from({ length: this.#functions.pop()!.places }, (_, i) => `$${i}`);
  }

  openBlock(): void {
    this.#current.blocks.push(new Map());
  }

  closeBlock(): void {
    const func = this.#current;
    func.locals -= func.blocks.pop()!.size;
  }

  /** Declares a local, and returns its JavaScript name. */
  declare(name: string): string {
    const func = this.#current;
    // The count of locals is approximate when names are redeclared, so `MAX_LOCALS` is below Lua's real limit.
    if (++func.locals > MAX_LOCALS) this.hasTooManyVariables = true;
    const jsName = this.uniqueName(name);
    func.blocks.at(-1)!.set(name, jsName);
    return jsName;
  }

  uniqueName(name: string): string {
    return `${name}$${++this.#nameCount}`;
  }

  temporary(): string {
    return `$${this.#current.places++}`;
  }

  /** Returns the JavaScript name of a local, or undefined if no such local is in scope. */
  find(name: string): string | undefined {
    this.usesImplicitArg ||= name === 'arg' && this.#functions.some(({ isVariadic }) => isVariadic);
    for (let at = this.#functions.length - 1; at >= 0; at--) {
      const { blocks } = this.#functions[at]!;
      for (let i = blocks.length - 1; i >= 0; i--) {
        const found = blocks[i]!.get(name);
        if (found === undefined) continue;
        for (const { upvalues } of this.#functions.slice(at + 1))
          if (upvalues.add(found).size > MAX_UPVALUES) this.hasTooManyVariables = true;
        this.#referenced.push(found);
        return found;
      }
    }
    return undefined;
  }

  /** Translates one statement with `read`, tracking the locals that it refers to. */
  trackStatement(read: () => string): string {
    const outerReferenced = this.#referenced;
    this.#referenced = [];
    const statement = read();
    this.#referenced = outerReferenced;
    return statement;
  }

  /**
   * Records a function call in the statement being translated. The call might change locals that the statement has already read; see
   * `dependsOnOrder`.
   */
  recordCall(): void {
    for (const local of this.#referenced.splice(0)) this.#beforeCalls.add(local);
  }

  /**
   * Records an assignment to a Lua local, given by its JavaScript name. If it belongs to an enclosing function, calls can change it, which
   * may make evaluation order matter (`dependsOnOrder`).
   */
  recordAssignment(local: string): void {
    if (this.#current.upvalues.has(local)) this.#changedByCalls.add(local);
  }

  /** True if the evaluation order within a statement may matter: in `a + f()`, Lua reads `a` after the call, and JavaScript before it. */
  get dependsOnOrder(): boolean {
    return [...this.#changedByCalls].some((local) => this.#beforeCalls.has(local));
  }

  get isVariadic(): boolean {
    return this.#current.isVariadic;
  }

  get #current(): Func {
    return this.#functions.at(-1)!;
  }
}
