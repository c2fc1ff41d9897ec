using ClusterLog.Protocol.Messages;

namespace ClusterLog.Gateways.Tests.Access;

public sealed partial class NativeAccessTests
{
    private static Operation[] RecordIdRows() =>
    [
        Of(n => new ReadRangeRequest(new(n, 0, default), default, new(9, 9), 0, 9, false, 1, 99), "Read Topic b-shop"),
        Of(n => new ReadRangeRequest(new(n, 0, default), default, new(9, 9), 0, 9, false, 0, 99),
            "Describe Topic b-shop", variant: "position"),
        Of(n => new ReadOffsetsRequest(new(n, 0, default), [0], 99), "Read Topic b-shop"),
        Of(n => new ReadOffsetsRequest(new(n, 0, default), [0], 0), "Describe Topic b-shop", variant: "ids"),
        Of(n => new DescribeLogRequest(new(n, 0, default)), "Describe Topic b-shop"),
        Of(n => new AwaitRecordsRequest(new(n, 0, default), 0, 0), "Describe Topic b-shop"),
        Of(n => new HideRecordsRequest(new(n, 0, default), [new(1, 0)]), "Delete Topic b-shop"),
        Of(n => new TrimLogRequest(new(n, 0, default), 99, default, false, 99), "Delete Topic b-shop"),
        Of(n => new TrimPartitionRequest(n, 0, 0, 0), "Delete Topic b-shop"),
        Of(n => new FindDelayedRequest(new(n, 0, default), "id", 0), "Delete Topic b-shop"),
        Of(n => new ChangeDelayRequest(new(n, 0, default), 0, 0), "Delete Topic b-shop"),
    ];
}
