using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Connections;

[Api(18, 0, 4, Flexible = 3)]
internal sealed record ApiVersionsRequest([Since(3)] string SoftwareName, [Since(3)] string SoftwareVersion);

internal sealed record ApiVersionsResponse(
    KafkaError Error,
    ApiVersionsResponse.Entry[] Apis,
    [Since(1)] int ThrottleMs,
    [Since(3), Tag(0)] ApiVersionsResponse.Feature[]? Supported = null,
    [Since(3, Default = -1), Tag(1)] long FeaturesEpoch = -1,
    [Since(3), Tag(2)] ApiVersionsResponse.Feature[]? Finalized = null)
{
    /// <summary>Advertises Produce from version 0, as Kafka does: librdkafka before 2.11.1 does not compress otherwise.</summary>
    public static ApiVersionsResponse Of(KafkaError error, IEnumerable<KafkaApi> apis) => new(
        error,
        [.. apis.Select(static api => new Entry(api.Versions.Key, api.Quota == QuotaClass.Produce ? (short)0 : api.Versions.Min, api.Versions.Max))],
        0);

    public sealed record Entry(short Key, short Min, short Max);

    /// <summary>A range of levels. The minimum is first if it is supported, and second if finalized.</summary>
    public sealed record Feature(string Name, short First, short Second);
}
