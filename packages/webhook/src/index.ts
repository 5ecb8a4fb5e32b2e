export { webhookService } from './webhook-service.js';
