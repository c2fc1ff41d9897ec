using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Wire;

namespace ClusterLog.Kafka.Connections;

[Api(18, 0, 4, Flexible = 3)]
internal sealed record ApiVersionsRequest([Since(3)] string SoftwareName, [Since(3)] string SoftwareVersion);

internal sealed record ApiVersionsResponse(KafkaError Error, ApiVersionsResponse.Entry[] Apis, [Since(1)] int ThrottleMs)
{
    /// <summary>Advertises Produce from version 0, as Kafka does: librdkafka before 2.11.1 does not compress otherwise.</summary>
    public static ApiVersionsResponse Of(KafkaError error, IEnumerable<KafkaApi> apis) => new(
        error,
        [.. apis.Select(static api => new Entry(api.Versions.Key, api.Quota == QuotaClass.Produce ? (short)0 : api.Versions.Min, api.Versions.Max))],
        0);

    public sealed record Entry(short Key, short Min, short Max);
}
