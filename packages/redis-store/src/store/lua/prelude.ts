/**
 * Lua source that sets up the script sandbox, as in Redis: no files, no clock, and no new globals. Functions whose work is not visible as
 * Lua instructions charge it to the script's budget with `spend`. Only the error handler keeps access to `debug`, to report where an error
 * occurred.
 *
 * Replicas of different versions must get the same results, down to the point at which memory is exhausted. So this source stays as
 * released, byte for byte, and new features go into the `addition` argument of `preludeWith`.
 */
const PRELUDE_HEAD = `
local host = ...
local type, tostring, select, error, pcall_ = type, tostring, select, error, pcall
local getinfo, loadstring_, concat = debug.getinfo, loadstring, table.concat
local spend = host.spend

for _, name in ipairs { 'os', 'io', 'package', 'debug', 'require', 'module', 'dofile', 'loadfile', 'print', 'newproxy' } do
  _G[name] = nil
end
string.dump = nil
collectgarbage = function() return 0 end

string.find, string.match, string.gsub = host.find, host.match, host.gsub
string.gmatch = function(text, pattern)
  local at = 1
  local function results(next, ...)
    at = next
    return ...
  end
  return function()
    if at then return results(host.seek(text, pattern, at)) end
  end
end
string.gfind = nil

local rep, insert, remove, sort = string.rep, table.insert, table.remove, table.sort
string.rep = function(text, count)
  if text == '' then return '' end
  return rep(text, count)
end
table.insert = function(items, ...)
  if select('#', ...) > 1 then spend(#items) end
  return insert(items, ...)
end
table.remove = function(items, ...)
  if select('#', ...) > 0 then spend(#items) end
  return remove(items, ...)
end
table.sort = function(items, before)
  spend(#items * 20)
  return sort(items, before)
end

-- Compiled code could do what no source can say.
loadstring = function(source, name)
  if type(source) == 'string' and source:sub(1, 1) == '\\27' then return nil, 'compiled code is not allowed' end
  return loadstring_(source, name)
end
load = function(read, name)
  local pieces = {}
  for piece in read do
    if piece == '' then break end
    pieces[#pieces + 1] = piece
  end
  return loadstring(concat(pieces), name or '=(load)')
end

-- An error of Redis comes out of pcall as its text.
local function caught(ok, problem, ...)
  if not ok and type(problem) == 'table' and problem.err then problem = problem.err end
  return ok, problem, ...
end
pcall = function(...) return caught(pcall_(...)) end

redis = {
  call = host.call,
  pcall = host.pcall,
  error_reply = function(text)
    if type(text) ~= 'string' then return { err = 'ERR wrong number or type of arguments' } end
    return { err = text:sub(1, 1) == '-' and text:sub(2) or text }
  end,
  status_reply = function(text)
    if type(text) ~= 'string' then return { err = 'ERR wrong number or type of arguments' } end
    return { ok = text }
  end,
  sha1hex = host.sha1hex,
  log = function() end,
  setresp = function(version)
    if version ~= 2 then error('scripts get replies of RESP2 here', 2) end
  end,
  replicate_commands = function() return true end,
  set_repl = function() end,
  LOG_DEBUG = 0, LOG_VERBOSE = 1, LOG_NOTICE = 2, LOG_WARNING = 3,
  REPL_NONE = 0, REPL_AOF = 1, REPL_SLAVE = 2, REPL_REPLICA = 2, REPL_ALL = 3,
}
cjson = { encode = host.encode, decode = host.decode, null = host.null() }

`;

const PRELUDE_TAIL = `setmetatable(_G, {
  __index = function(_, name)
    error("Script attempted to access nonexistent global variable '" .. tostring(name) .. "'", 2)
  end,
  __newindex = function() error('Attempt to modify a readonly table', 2) end,
})

return function(problem)
  local level = 2
  local at = getinfo(level, 'Sl')
  -- What the script called is not where it went wrong.
  while at and (at.currentline < 0 or at.source == '@prelude') do
    level = level + 1
    at = getinfo(level, 'Sl')
  end
  if type(problem) ~= 'table' then problem = { err = 'ERR ' .. tostring(problem) } end
  if at then problem.where = at.source .. ':' .. at.currentline end
  return problem
end
`;

export const preludeWith = (addition: string): string => `${PRELUDE_HEAD}${addition}${PRELUDE_TAIL}`;

export const PRELUDE = preludeWith('');
