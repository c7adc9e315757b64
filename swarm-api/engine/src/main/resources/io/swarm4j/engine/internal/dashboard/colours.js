// Assigns a colour to each service. The palette has nine distinct hues, followed by darker shades
// of the same hues. Red is reserved for errors.

const HUES = [255, 60, 150, 325, 205, 90, 290, 175, 120];
const LIGHTNESS = ['64%', '47%'];
const ALL = LIGHTNESS.flatMap(lightness => HUES.map(hue => ({ hue: String(hue), lightness })));
const chosen = new Map();

function hash(text) {
  let value = 7;
  for (const letter of text) value = (value * 31 + letter.codePointAt(0)) >>> 0;
  return value;
}

// Returns the colour that the name hashes to, or the next free colour if that one is taken. Hashing
// usually gives a service the same colour in every browser.
function choose(name) {
  const first = hash(name);
  const used = new Set(chosen.values());
  for (let i = 0; i < ALL.length && used.size < ALL.length; i++) {
    const ring = Math.floor(i / HUES.length) * HUES.length;
    const colour = ALL[ring + (first + i) % HUES.length];
    if (!used.has(colour)) return colour;
  }
  return ALL[first % ALL.length];
}

export function paint(node, name) {
  if (node.paintedFor === name) return;
  node.paintedFor = name;
  if (!chosen.has(name)) chosen.set(name, choose(name));
  const { hue, lightness } = chosen.get(name);
  node.style.setProperty('--hue', hue);
  node.style.setProperty('--mark', `oklch(${lightness} .14 ${hue})`);
}
