import { render } from 'preact';
import { Root } from '../saved/root-component.js';
import './style.css';
import './scene.css';
import './messages.css';
import './shapes.css';
import './log-table.css';
import '../welcome/welcome.css';

render(<Root />, document.getElementById('page') as HTMLElement);
