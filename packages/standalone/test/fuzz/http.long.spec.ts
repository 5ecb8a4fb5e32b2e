import { describeAnyRequest } from './http.js';

describeAnyRequest({ wellFormed: 3_000, raw: 400 });
