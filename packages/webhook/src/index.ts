export { webhookSettings } from './settings.js';
export { webhookService } from './webhook-service.js';
