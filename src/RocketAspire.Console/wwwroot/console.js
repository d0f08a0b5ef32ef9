// Cookies keep a choice for one year.
window.rocketaspire = {
  keep: (name, value) => { document.cookie = `${name}=${value};path=/;max-age=31536000;samesite=strict`; },
  theme: (dark) => { document.body.className = dark ? 'dark' : 'light'; },
  // Until the user chooses colours, an open page follows those of the system.
  followSystem: (layout) => {
    const scheme = window.rocketaspire.scheme;
    scheme.onchange = () => {
      if (document.cookie.includes('rocketaspire-theme=')) return;
      window.rocketaspire.theme(scheme.matches);
      layout.invokeMethodAsync('ShowDark', scheme.matches);
    };
    scheme.onchange();
  },
  scheme: matchMedia('(prefers-color-scheme: dark)'),
  // Afterwards, the page shows the notice with this id.
  reload: (notice) => {
    sessionStorage.setItem('rocketaspire-reloaded', notice);
    location.reload();
  },
  language: (language) => { document.documentElement.lang = language; },
  // Puts a choice into the page's address. The user may have left the page since.
  choose: (address) => {
    if (new URL(address).pathname === location.pathname) history.replaceState(history.state, '', address);
  },
  download: (address) => { const link = document.createElement('a'); link.href = address; link.download = ''; link.click(); }
};
// A restarted console has lost the state of open pages. Reload the page as soon as the console answers, and show a notice.
const reloadPage = () => fetch('/health', { cache: 'no-store' }).then(() => window.rocketaspire.reload('reloaded'))
  .catch(() => setTimeout(reloadPage, 2000));
document.getElementById('components-reconnect-modal')?.addEventListener('components-reconnect-state-changed', (event) => {
  document.body.toggleAttribute('data-lost', event.detail.state !== 'hide');
  if (event.detail.state === 'rejected' || event.detail.state === 'failed') reloadPage();
});
const reloaded = document.getElementById(sessionStorage.getItem('rocketaspire-reloaded'));
if (reloaded) {
  sessionStorage.removeItem('rocketaspire-reloaded');
  reloaded.hidden = false;
  reloaded.querySelector('button')?.addEventListener('click', () => { reloaded.hidden = true; });
}
// The browser counts the bytes of a typed body, because sending megabytes to the console for each key press would be slow.
document.addEventListener('input', (event) => {
  if (event.target.id !== 'send-body') return;
  const size = document.getElementById('send-size');
  const bytes = new Blob([event.target.value]).size;
  size.textContent = `${bytes.toLocaleString('en')} B ·`;
  size.className = bytes > Number(size.dataset.most) ? 'bad' : '';
});
// The login page has no connection to the console, so a changed language needs a reload.
document.querySelector('[data-keep-language]')?.addEventListener('click', (event) => {
  window.rocketaspire.keep('rocketaspire-lang', event.currentTarget.dataset.keepLanguage);
  location.reload();
});
// Makes scrollable areas focusable, so that the keyboard can scroll them.
(() => {
  let due = false;
  const look = () => {
    due = false;
    for (const box of document.querySelectorAll('.table, pre.body, .drawer-body')) {
      const scrolls = box.scrollWidth > box.clientWidth + 1 || box.scrollHeight > box.clientHeight + 1;
      if (scrolls && !box.hasAttribute('tabindex')) box.tabIndex = 0;
      else if (!scrolls && box.getAttribute('tabindex') === '0') box.removeAttribute('tabindex');
    }
  };
  const ask = () => {
    if (!due) {
      due = true;
      requestAnimationFrame(look);
    }
  };
  new MutationObserver(ask).observe(document.body, { childList: true, subtree: true });
  window.addEventListener('resize', ask);
  ask();
})();
// Dialogs take the keyboard: the first field has the focus, Enter confirms, and Escape closes a dialog or a drawer.
(() => {
  const dialogIn = (nodes) => [...nodes]
    .map((node) => (node.matches?.('.mud-dialog') ? node : node.querySelector?.('.mud-dialog'))).find(Boolean);
  // The control that opened a dialog gets the focus back. It may have lost it before, to the heading of a page that was still loading.
  let opener;
  document.addEventListener('click', (event) => {
    const control = event.target.closest?.('button, a, [role="button"]');
    if (control && !control.closest('.mud-dialog')) opener = control;
  }, true);
  const enter = (dialog) => {
    const field = dialog.querySelector('input:not([disabled]):not([type="hidden"])');
    if (!field) dialog.tabIndex = -1;
    (field ?? dialog).focus();
  };
  // The heading of a page takes the focus when the page is ready, which may be after the user has opened a dialog or begun to type.
  document.addEventListener('focusin', (event) => {
    if (!event.target.matches('h1:not(:active)')) return;
    const dialog = document.querySelector('.mud-dialog');
    if (event.relatedTarget?.matches(`${dialog ? '.mud-dialog' : 'main'} :is(input, textarea)`)) event.relatedTarget.focus();
    else if (dialog) enter(dialog);
  });
  new MutationObserver((changes) => {
    const dialog = dialogIn(changes.flatMap((change) => [...change.addedNodes]));
    // At once, not after an answer of the console: what is typed meanwhile would be lost.
    if (dialog) {
      enter(dialog);
    } else if (dialogIn(changes.flatMap((change) => [...change.removedNodes])) && document.activeElement.matches('body, h1')) {
      (opener?.isConnected ? opener : document.getElementById(opener?.id))?.focus();
    }
  }).observe(document.body, { childList: true, subtree: true });
  document.addEventListener('keydown', (event) => {
    const dialog = event.target.closest?.('.mud-dialog');
    // MudBlazor would listen for Escape only after a further exchange with the console, and lose an early key. An open list closes first.
    if (event.key === 'Escape' && !event.isComposing && !document.querySelector('.mud-popover-open .mud-list')) {
      const backdrop = [...document.querySelectorAll('.mud-dialog-container .mud-overlay')].pop();
      (backdrop ?? document.querySelector('.mud-drawer--open .drawer-body .head button'))?.click();
    }
    if (event.key !== 'Enter' || event.isComposing || !dialog || !event.target.matches('input') || event.target.closest('.mud-select')) return;
    // The console learns a typed value when the field loses the focus.
    event.target.blur();
    setTimeout(() => [...dialog.querySelectorAll('.mud-dialog-actions button')].pop()?.click(), 100);
  });
})();
