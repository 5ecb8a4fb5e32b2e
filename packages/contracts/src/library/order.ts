// The console's released API shows the state and the number of an order in a journey, so these two parts of the shop are defined here.
import { z } from 'zod';

export const orderStatus = z.enum(['created', 'confirmed', 'sent', 'delivered', 'cancelled']);

/** The short number of an order that customers see after a `#`. */
export const orderNumberOf = (id: string): string => id.slice(-8).toUpperCase();
