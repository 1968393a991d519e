// Applies light or dark mode before the page is drawn. The choice is shared with the website, under the key that VitePress uses.
{
  const KEY = 'vitepress-theme-appearance';
  const system = matchMedia('(prefers-color-scheme: dark)');
  const { classList } = document.documentElement;
  // Browsers may deny access to the storage. The choice then lasts until the page is left.
  const withStorage = (use) => {
    try {
      return use(localStorage);
    } catch {
      return undefined;
    }
  };
  const show = (isDark) => {
    classList.toggle('dark', isDark);
    classList.toggle('light', !isDark);
  };
  const showStored = () => {
    const choice = withStorage((storage) => storage.getItem(KEY));
    show(choice === 'dark' || (choice !== 'light' && system.matches));
  };
  showStored();
  system.addEventListener('change', showStored);
  addEventListener('storage', showStored);
  addEventListener('click', ({ target }) => {
    if (target.id !== 'appearance') return;
    const isDark = !classList.contains('dark');
    show(isDark);
    withStorage((storage) => storage.setItem(KEY, isDark === system.matches ? 'auto' : isDark ? 'dark' : 'light'));
  });
}
