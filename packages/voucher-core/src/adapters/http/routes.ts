import type { GrantedVoucherResponse, VoucherResponse } from '@ordermill/contracts';
import { voucherOperations, voucherReportOperations } from '@ordermill/contracts/internal';
import { Clock } from '@ordermill/kernel';
import { isAdmin, mount, requireAnyRole, type Resolve } from '@ordermill/service-kit';
import { hasRole } from '@ordermill/service-kit/internal';
import { ManageVouchers } from '../../application/manage-vouchers.js';
import { VoucherAudit, VoucherUses } from '../../application/ports/repositories.js';
import { VoucherReports } from '../../application/ports/voucher-reports.js';
import { ReadVouchers } from '../../application/read-vouchers.js';
import type { GrantedVoucher } from '../../domain/grant.js';
import type { Voucher } from '../../domain/voucher.js';

export const voucherRoutes = (get: Resolve) => {
  const readVouchers = get(ReadVouchers);
  const manageVouchers = get(ManageVouchers);
  const uses = get(VoucherUses);
  const audit = get(VoucherAudit);
  const reports = get(VoucherReports);
  const clock = get(Clock);
  const toResponses = async (vouchers: readonly Voucher[], isForAdmin: boolean): Promise<VoucherResponse[]> => {
    const usedBy = await uses.of(vouchers);
    const adminActions = isForAdmin ? await audit.of(vouchers) : undefined;
    return vouchers.map(({ userId: _owner, version: _version, ...voucher }) => ({
      ...voucher,
      usedBy: usedBy.get(voucher.code) ?? null,
      ...adminActions?.get(voucher.code),
    }));
  };
  const operations = { ...voucherOperations, ...voucherReportOperations };
  return mount(operations, {
    listVouchers: async ({ query, user, ctx }) => {
      if (query.userId !== undefined) requireAnyRole(ctx, 'storefront', 'admin');
      const { data, nextCursor } = await readVouchers.list({ ...query, userId: query.userId ?? user.userId });
      return { data: await toResponses(data, isAdmin(ctx)), nextCursor };
    },
    listAllVouchers: async ({ query, ctx }) => {
      const { data, nextCursor } = await reports.list(query);
      const responses = await toResponses(data, isAdmin(ctx));
      return { data: data.map(({ userId }, index) => ({ ...responses[index], userId })), nextCursor };
    },
    getVoucherTotals: async () => ({ data: await reports.totals(clock.now()) }),
    getVoucher: async ({ params, query, user, ctx }) => {
      const userId = hasRole(ctx, 'storefront', 'admin') ? query.userId : user.userId;
      const voucher = await readVouchers.find({ code: params.code, ...(userId !== undefined && { userId }) });
      const [response] = await toResponses([voucher], isAdmin(ctx));
      return isAdmin(ctx) ? { ...response, userId: voucher.userId } : response;
    },
    grantVoucher: async ({ body, user }) => toGrantedResponse(await manageVouchers.grant(body, user.userId)),
    revokeVoucher: async ({ params, user }) => toGrantedResponse(await manageVouchers.revoke(params.code, user.userId)),
  });
};

/** A voucher that was just granted or revoked is not in use. */
const toGrantedResponse = ({ version: _version, ...voucher }: GrantedVoucher): GrantedVoucherResponse => ({
  ...voucher,
  usedBy: null,
});
