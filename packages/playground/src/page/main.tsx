import { render } from 'preact';
import { Root } from '../saved/root-component.js';
import { keepFocusWithin } from './keep-focus.js';
import './style.css';
import './scene.css';
import './messages.css';
import './shapes.css';
import './log-table.css';
import '../welcome/welcome.css';

const page = document.getElementById('page') as HTMLElement;
keepFocusWithin(page);
render(<Root />, page);
