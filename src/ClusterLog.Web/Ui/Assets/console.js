// What has to work without a round trip to the broker: the theme, keyboard shortcuts and the notice that the broker is down.
(() => {
  const RECONNECT_MS = 2000;
  const SERVER_TIMEOUT_MS = 15000;
  const root = document.documentElement;
  let session;
  let previousKey;
  let isReconnecting = false;

  root.dataset.theme = localStorage.getItem('theme') ?? '';

  function switchTheme() {
    const isDark = root.dataset.theme ? root.dataset.theme === 'dark' : matchMedia('(prefers-color-scheme: dark)').matches;
    root.dataset.theme = isDark ? 'light' : 'dark';
    localStorage.setItem('theme', root.dataset.theme);
  }

  // On a phone the navigation is behind a button, and closes when a link is followed.
  function toggleMenu(event) {
    const menu = document.getElementById('menu');
    if (event.target.closest('#menu')) {
      menu.ariaExpanded = String(menu.ariaExpanded !== 'true');
    } else if (event.target.closest('aside a')) {
      menu.ariaExpanded = 'false';
    }
  }

  function handleShortcut(event) {
    if (event.ctrlKey || event.metaKey || event.altKey || event.target.closest('input, textarea, select, dialog, [role=dialog]')) {
      return;
    }

    const link = previousKey === 'g' && document.querySelector(`a[data-key="${CSS.escape(event.key)}"]`);
    previousKey = link ? null : event.key;
    if (link) {
      link.click();
    } else if (event.key === '/') {
      event.preventDefault();
      document.querySelector('main input[type=search]')?.focus();
    } else if (event.key === '?') {
      document.getElementById('shortcuts')?.togglePopover();
    }
  }

  function reportVisibility() {
    if (!isReconnecting) {
      session?.invokeMethodAsync('SetVisible', !document.hidden);
    }
  }

  async function reconnect() {
    if (isReconnecting) {
      return;
    }

    isReconnecting = true;
    const links = [...document.querySelectorAll('#broker-consoles a')].map((link) => link.cloneNode(true));
    links.forEach((link) => Object.assign(link, { pathname: location.pathname, search: location.search }));
    document.getElementById('other-brokers').replaceChildren(...links);
    const notice = document.getElementById('disconnected');
    do {
      // Delayed, because leaving the page also closes the connection.
      await new Promise((resolve) => setTimeout(resolve, notice.open ? RECONNECT_MS : 500));
      notice.showModal();
    } while (!(await isBrokerUp()));

    // After a restart the broker knows neither this page nor its login.
    if (await Blazor.reconnect().catch(() => false)) {
      notice.close();
      isReconnecting = false;
      reportVisibility();
    } else {
      location.reload();
    }
  }

  function isBrokerUp() {
    return fetch('/login', { signal: AbortSignal.timeout(SERVER_TIMEOUT_MS) }).then((response) => response.ok, () => false);
  }

  window.saveFile = (name, text) => {
    const link = document.createElement('a');
    link.download = name;
    link.href = URL.createObjectURL(new Blob([text], { type: 'application/json' }));
    link.click();
    URL.revokeObjectURL(link.href);
  };

  window.attachSession = (reference) => {
    session = reference;
    reportVisibility();
  };

  document.addEventListener('click', (event) => event.target.closest('#theme') && switchTheme());
  document.addEventListener('click', toggleMenu);
  document.addEventListener('keydown', handleShortcut);
  document.addEventListener('visibilitychange', reportVisibility);
  document.addEventListener('DOMContentLoaded', () => window.Blazor?.start({
    ssr: { disableDomPreservation: true },
    circuit: {
      configureSignalR: (builder) => builder.withServerTimeout(SERVER_TIMEOUT_MS),
      reconnectionHandler: { onConnectionDown: reconnect, onConnectionUp() {} },
    },
  }));
})();
