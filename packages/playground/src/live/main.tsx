import { render } from 'preact';
import { keepFocusWithin } from '../page/keep-focus.js';
import '../page/style.css';
import '../page/scene.css';
import './live.css';
import { LiveApp } from './live-app.js';
import { takeTokenFromUrl } from './read-token.js';

takeTokenFromUrl();
const page = document.getElementById('page') as HTMLElement;
keepFocusWithin(page);
render(<LiveApp />, page);
