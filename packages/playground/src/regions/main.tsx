import { render } from 'preact';
import { keepFocusWithin } from '../page/keep-focus.js';
import '../page/style.css';
import './regions.css';
import { Regions } from './app.js';

const page = document.getElementById('page') as HTMLElement;
keepFocusWithin(page);
render(<Regions />, page);
