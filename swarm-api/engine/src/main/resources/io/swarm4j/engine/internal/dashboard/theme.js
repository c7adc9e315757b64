// Applies the theme that the user has chosen, or the system's theme by default. This script runs
// before the page is first painted.
{
  const KEY = 'swarm4j.theme';
  const root = document.documentElement;
  // A browser may deny access to localStorage. The choice then lasts only until the page is
  // reloaded.
  const kept = action => { try { return action(); } catch { return null; } };
  root.dataset.theme = kept(() => localStorage.getItem(KEY)) || '';
  addEventListener('DOMContentLoaded', () => {
    const choice = document.getElementById('theme');
    choice.value = root.dataset.theme;
    choice.addEventListener('change', () => {
      root.dataset.theme = choice.value;
      kept(() => localStorage.setItem(KEY, choice.value));
    });
  });
}
