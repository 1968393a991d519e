import { render } from 'preact';
import '../page/style.css';
import '../page/scene.css';
import './live.css';
import { LiveApp } from './live-app.js';
import { takeTokenFromUrl } from './read-token.js';

takeTokenFromUrl();
render(<LiveApp />, document.getElementById('page') as HTMLElement);
