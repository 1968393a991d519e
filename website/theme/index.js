import { withBase } from 'vitepress';
import DefaultTheme from 'vitepress/theme-without-fonts';
import { h } from 'vue';
import '../../packages/playground/src/page/theme.css';
import './style.css';

/** Keeps a frame as high as its content. */
const fitToContent = (frame) => {
  const content = frame.contentDocument?.getElementById('page');
  if (!content) return;
  new frame.contentWindow.ResizeObserver(() => {
    frame.style.height = `${content.offsetHeight}px`;
  }).observe(content);
};

/** The playground's three nodes. Use it within `ClientOnly`, so that the frame cannot load before it has its listener. */
const LiveCluster = () =>
  h('iframe', {
    class: 'live-cluster',
    title: 'Three Paxos nodes that run in this page',
    src: withBase('/playground/embed.html'),
    onLoad: ({ target }) => fitToContent(target),
  });

export const theme = {
  extends: DefaultTheme,
  enhanceApp: ({ app }) => {
    app.component('LiveCluster', LiveCluster);
  },
};
