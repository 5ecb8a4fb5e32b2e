import { Column, Entity, Index, PrimaryColumn } from 'typeorm';

@Entity('sample_deliveries')
export class Delivery {
  @PrimaryColumn('uuid', { name: 'order_id' })
  orderId!: string;

  @Index('sample_deliveries_by_user')
  @Column('text', { name: 'user_id' })
  userId!: string;
}
