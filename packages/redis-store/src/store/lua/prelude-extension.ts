/**
 * Extra Lua setup code that the script sandbox runs from its second version on (`environment-versions.ts`). All replicas must run the same
 * code, so changing its released behaviour needs a new sandbox version.
 */
export const PRELUDE_EXTENSION = `
redis.REDIS_VERSION, redis.REDIS_VERSION_NUM = '7.2.0', 0x00070200
redis.breakpoint = function() return false end
redis.debug = function() end
-- Every user may do everything.
redis.acl_check_cmd = function() return true end
redis.error_reply = function(text)
  if type(text) ~= 'string' then return { err = 'ERR wrong number or type of arguments' } end
  if text:sub(1, 1) == '-' then text = text:sub(2) end
  -- One word alone is no code.
  return { err = text:find(' ', 1, true) and text or 'ERR ' .. text }
end

bit = {}
for _, name in ipairs { 'tobit', 'tohex', 'bnot', 'band', 'bor', 'bxor', 'lshift', 'rshift', 'arshift', 'rol', 'ror', 'bswap' } do
  bit[name] = host[name]
end

local function refuse(what, place) error('bad argument #' .. (place or 1) .. ' (' .. what .. ')', 4) end
local function whole(given, now, least, most, place)
  if given == nil then return now end
  if type(given) ~= 'number' or given % 1 ~= 0 or given < least or given > most then
    refuse('expected integer between ' .. least .. ' and ' .. most, place)
  end
  return given
end
local function switched(given, now, third)
  if given == nil then return now end
  if given == 'on' or given == 'off' then return given == 'on' end
  if type(given) ~= 'boolean' and (third == nil or given ~= third) then refuse("invalid option '" .. tostring(given) .. "'") end
  return given
end

local null, most = cjson.null, 2147483647
local function json()
  -- For writing: depth, digits, whether sparse lists become objects, ratio and length from which they are sparse, odd numbers. For reading: depth.
  local now = { 1000, 14, false, 2, 10, false, 1000 }
  local keeps, reads_odd = true, true
  return {
    _NAME = 'cjson', _VERSION = '2.1.0', null = null, new = json,
    encode = host.json('write', now),
    decode = host.json('read', now),
    encode_max_depth = function(given) now[1] = whole(given, now[1], 1, most) return now[1] end,
    encode_number_precision = function(given) now[2] = whole(given, now[2], 1, 14) return now[2] end,
    encode_sparse_array = function(convert, ratio, safe)
      now[3], now[4], now[5] = switched(convert, now[3]), whole(ratio, now[4], 0, most, 2), whole(safe, now[5], 0, most, 3)
      return now[3], now[4], now[5]
    end,
    encode_invalid_numbers = function(given) now[6] = switched(given, now[6], 'null') return now[6] end,
    decode_max_depth = function(given) now[7] = whole(given, now[7], 1, most) return now[7] end,
    -- These change nothing here.
    encode_keep_buffer = function(given) keeps = switched(given, keeps) return keeps end,
    decode_invalid_numbers = function(given) reads_odd = switched(given, reads_odd) return reads_odd end,
  }
end
cjson = json()
`;
