using ClusterLog.Protocol.Messages;

namespace ClusterLog.Protocol.Tests.Golden;

internal static partial class GoldenMessages
{
    private static GoldenMessage[] Pending()
    {
        var target = new PendingTarget("s", "t", 2);
        var claim = new PendingClaim(ClaimKind.Offsets, "c", [8], 0, 1)
        {
            IdleMinMs = 9,
            OffsetsOnly = true,
            IdleMs = 3,
            DeliveredAtMs = 4,
            Deliveries = 6,
            Forces = true,
            AdvanceTo = 10,
        };
        return
        [
            new GoldenRequest<ReceivePendingRequest>(
                "ReceivePendingRequest", 222, new("s", [new("t", [2])], "c", 7, 8, 9, 10, true)),
            Response(
                ApiKey.ReceivePending,
                222,
                new ReceiveResponse("t", 2, 0, [], [new(7, 8, 9, 1, 0)]) { IsReserved = true },
                "ReceivePendingResponse"),
            .. Pair(new ReadPendingRequest(target, [7, 8], 9), new ReadPendingResponse([], -1, default)),
            .. Pair(new AckPendingRequest(target, 7, 5, [8, 9]), new AckPendingResponse(2)),
            .. Pair(
                new ClaimPendingRequest(target, 7, 5, claim),
                new ClaimPendingResponse([new(7, 2, 3, 9), new(9, 1, 1, 8, IsGone: true)], 10)),
            .. Pair(
                new ListPendingRequest(target, new(7, 8, 9, 10, "c", true)),
                new ListPendingResponse(new(1, 2, 3, 4, 5, 6, 7), [new("c", 8, 9)], [new(7, 2, 3, 9, false, "c")])),
            .. Pair(
                new AlterPendingRequest(target, 7, 5, new(PendingAction.SetPosition, "", 8, 9)),
                new AlterPendingResponse(8)),
        ];
    }
}
