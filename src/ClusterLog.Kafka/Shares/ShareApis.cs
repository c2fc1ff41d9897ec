using ClusterLog.Broker.Services;
using ClusterLog.Kafka.Connections;

namespace ClusterLog.Kafka.Shares;

/// <summary>The rows of the API table with which share consumers get and acknowledge records.</summary>
internal static class ShareApis
{
    public static KafkaApi[] Of(ClientServices services)
    {
        var shares = new ShareHandler(services);
        return
        [
            KafkaApi.Of<ShareFetchRequest, ShareFetchResponse>(shares.FetchAsync, QuotaClass.Fetch),
            KafkaApi.Of<ShareAcknowledgeRequest, ShareAcknowledgeResponse>(
                shares.AcknowledgeAsync, QuotaClass.Essential),
        ];
    }
}
