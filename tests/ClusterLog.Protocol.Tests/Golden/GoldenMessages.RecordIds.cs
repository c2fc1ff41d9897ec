using ClusterLog.Protocol.Messages;

namespace ClusterLog.Protocol.Tests.Golden;

internal static partial class GoldenMessages
{
    private static GoldenMessage[] RecordIds()
    {
        var (log, batch) = (new LogAddress("t", 2, Guid.Empty), new IdentifiedBatch(7, new byte[] { 1 }));
        return
        [
            new GoldenRequest<ReadRangeRequest>(
                "ReadRangeRequest", 228, new(log, new(3, 4), new(5, 6), 7, 8, true, 9, 10)),
            Response(ApiKey.ReadRange, 228, new ReadRangeResponse([batch], 8, 9, 10)),
            new GoldenRequest<ReadOffsetsRequest>("ReadOffsetsRequest", 229, new(log, [7, 8], 9)),
            Response(ApiKey.ReadOffsets, 229, new ReadOffsetsResponse(2, [batch], [8, 9])),
            new GoldenRequest<DescribeLogRequest>("DescribeLogRequest", 230, new(log)),
            Response(ApiKey.DescribeLog, 230, new DescribeLogResponse(1, 2, 3, new(4, 5), new(6, 7), 8, 9)),
            new GoldenRequest<HideRecordsRequest>("HideRecordsRequest", 231, new(log, [new(3, 4)])),
            Response(ApiKey.HideRecords, 231, new HideRecordsResponse(1)),
            new GoldenRequest<TrimLogRequest>("TrimLogRequest", 232, new(log, 3, new(4, 5), true, 6)),
            Response(ApiKey.TrimLog, 232, new TrimLogResponse(7)),
            new GoldenRequest<AwaitRecordsRequest>("AwaitRecordsRequest", 233, new(log, 3, 4)),
            Response(ApiKey.AwaitRecords, 233, new AwaitRecordsResponse(5)),
            new GoldenRequest<FindDelayedRequest>("FindDelayedRequest", 140, new(log, "id", 3)),
            Response(ApiKey.FindDelayed, 140, new FindDelayedResponse([new(4, 5)], 6, 7, Guid.Empty, 8)),
            new GoldenRequest<ChangeDelayRequest>("ChangeDelayRequest", 141, new(log, 3, 4)),
            Response(ApiKey.ChangeDelay, 141, new ChangeDelayResponse(DelayOutcome.TooLate)),
            new GoldenRequest<ProduceRequest>(
                "ProduceRequest.Backlog.Ids.Transaction.RecordIds",
                1,
                new(Topic, 3, Acks.All, 5, Batch("Batch.One")) { WantsRecordIds = true }),
            new GoldenRequest<ProduceRequest>(
                "ProduceRequest.Backlog.Ids.Transaction.RecordIds.Count",
                1,
                new(Topic, 3, Acks.All, 5, Batch("Batch.One")) { PartitionCount = 4 }),
            Response(
                ApiKey.Produce,
                7,
                new ProduceResponse(42, false) { IdTimes = [9] },
                "ProduceResponse.Duplicate.Backlog.Offsets.Others.RecordIds"),
        ];
    }
}
