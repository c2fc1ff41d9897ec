using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Client;
using ClusterLog.Kafka.Tests;
using ClusterLog.Protocol.Links;

namespace ClusterLog.Links.Tests;

/// <summary>An in-process cluster that can be the source or the target of a link. One broker by default.</summary>
public class Site : KafkaCluster
{
    public Site() => Size = 1;

    /// <summary>A link from this site, for the topics and for the groups whose names start with the prefix.</summary>
    public LinkDefinition LinkTo(LinkProtocol protocol, string prefix)
    {
        var addresses = Hosts.Select(host =>
            $"{(protocol == LinkProtocol.Kafka ? host.Options.Kafka.Listen : host.Options.ClientListen)}");
        return new(NewName(), protocol, [.. addresses], [$"{prefix}*"]) { Groups = [$"{prefix}*"] };
    }

    internal override void Configure(BrokerOptions broker, ClusterLogClientOptions client)
    {
        broker.Links.AllowedSources = "127.0.0.1";
        broker.Kafka.AutoCreateTopics = false;
        broker.Raft.TickInterval = TimeSpan.FromMilliseconds(Size == 1 ? 10 : 50);
    }
}
