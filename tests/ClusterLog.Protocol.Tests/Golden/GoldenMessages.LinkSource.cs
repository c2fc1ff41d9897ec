using ClusterLog.Protocol.Messages;

namespace ClusterLog.Protocol.Tests.Golden;

internal static partial class GoldenMessages
{
    private static GoldenMessage[] LinkSource()
    {
        var range = new SourceRangeResult(ErrorCode.None, 2, 3, 4);
        var topic = new DescribedSourceTopic("t", ErrorCode.None, default, 9, [1, 0], true, 5, new(new byte[] { 1 }));
        return
        [
            new GoldenRequest<DescribeSourceRequest>("DescribeSourceRequest", 214, new(["t*"], ["n"], ["g"], true)),
            Response(ApiKey.DescribeSource, 214, new DescribeSourceResponse(
                7, 6, [new(1, "h", 2)], [topic], [3], new(true, false, true, false))),
            new GoldenRequest<FetchSourceRequest>(
                "FetchSourceRequest", 215, new(500, 1000, [new("t", default, [new(1, 2, 3)])])),
            Response(ApiKey.FetchSource, 215, new FetchSourceResponse(
                [new(range, HistoryCheck.Unchecked, 5, -1, [Batch("Batch.One")])])),
            new GoldenRequest<ListSourceOffsetsRequest>("ListSourceOffsetsRequest", 216, new(1, ["t*"], "g")),
            Response(ApiKey.ListSourceOffsets, 216, new ListSourceOffsetsResponse([new("g", "t", 9, 2, 4, "m")], true)),
            new GoldenRequest<ListSourceRangesRequest>("ListSourceRangesRequest", 217, new([new("t", 1, default)])),
            Response(ApiKey.ListSourceRanges, 217, new ListSourceRangesResponse([range])),
        ];
    }
}
