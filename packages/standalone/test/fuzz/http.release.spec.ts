import { describeAnyRequest } from './http.js';

describeAnyRequest({ wellFormed: 18_000, raw: 2_000 });
