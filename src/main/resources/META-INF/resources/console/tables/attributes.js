// Converts DynamoDB's typed values, such as {"N":"1"}, to text and back. Numbers stay strings, so no digit is lost.

export const TYPES = {
  S: 'String',
  N: 'Number',
  B: 'Binary',
  BOOL: 'Boolean',
  NULL: 'Null',
  M: 'Map',
  L: 'List',
  SS: 'String set',
  NS: 'Number set',
  BS: 'Binary set',
};

/** What `fromText` expects. */
export const EXAMPLES = {
  B: 'Base64',
  BOOL: 'true or false',
  M: '{"city":{"S":"Rome"}}',
  L: '[{"S":"tea"},{"N":"1"}]',
  SS: '["tea","milk"]',
  NS: '["1","2"]',
  BS: '["AQ==","Ag=="]',
};

const SCALARS = ['S', 'N', 'B'];
const SYNTAX = { N: /^[-+]?(\d+\.?\d*|\.\d+)(e[-+]?\d+)?$/i, B: /^[A-Za-z0-9+/]*={0,2}$/ };

export const typeOf = (value) => Object.keys(value)[0];

/** Returns the value as JSON without its types, for display. Bytes are in Base64. */
export function plain(value) {
  const [[type, content]] = Object.entries(value);
  if (type === 'M')
    return `{${Object.entries(content).map(([name, each]) => `${JSON.stringify(name)}:${plain(each)}`)}}`;
  if (type === 'L') return `[${content.map(plain)}]`;
  if (type === 'NS') return `[${content}]`;
  if (type === 'N') return content;
  return type === 'NULL' ? 'null' : JSON.stringify(content);
}

/** Returns the text in which a value is edited. */
export function toText(value) {
  const [[type, content]] = Object.entries(value);
  return SCALARS.includes(type) ? content : type === 'NULL' ? '' : JSON.stringify(content);
}

/** @throws RangeError if the text is not of this type. The node checks its limits */
export function fromText(name, type, text) {
  if (type === 'NULL') return { NULL: true };
  const value = { [type]: type === 'S' ? text : SCALARS.includes(type) ? text.trim() : parsed(text) };
  if (isValid(value)) return value;
  const example = EXAMPLES[type] ? ` Example: ${EXAMPLES[type]}` : '';
  throw new RangeError(`The attribute ${name} is not a valid ${TYPES[type].toLowerCase()}.${example}`);
}

function parsed(text) {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}

const isObject = (json) => typeof json === 'object' && json !== null && !Array.isArray(json);

/** Numbers must be in quotes, because JSON.parse has already rounded any other. */
function isValid(value) {
  if (!isObject(value) || Object.keys(value).length !== 1) return false;
  const [[type, content]] = Object.entries(value);
  if (type === 'M') return isObject(content) && Object.values(content).every(isValid);
  if (type === 'L') return Array.isArray(content) && content.every(isValid);
  if (/^[SNB]S$/.test(type)) return Array.isArray(content) && content.every((each) => isValid({ [type[0]]: each }));
  if (type === 'BOOL' || type === 'NULL') return typeof content === 'boolean';
  return typeof content === 'string' && (type === 'S' || Boolean(SYNTAX[type]?.test(content)));
}

/** @param key the attributes that identify an item */
export const nameOfItem = (key) => Object.values(key).map(toText).join(' / ');
