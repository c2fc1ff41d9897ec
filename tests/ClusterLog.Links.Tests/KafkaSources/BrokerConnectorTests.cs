using System.Text;
using ClusterLog.Kafka.Admin;
using ClusterLog.Kafka.Connections;
using ClusterLog.Kafka.Wire;
using ClusterLog.Links.KafkaSources;
using ClusterLog.Links.Sources;
using ClusterLog.Protocol.Links;
using static ClusterLog.Kafka.Tests.KafkaCluster;

namespace ClusterLog.Links.Tests.KafkaSources;

public sealed class BrokerConnectorTests(TwoSites sites)
{
    [Fact]
    public async Task Connect_ToAnOldBroker_FallsBackAndCreatesNoTopic()
    {
        await using var broker = new ScriptedBroker();
        broker.On<ApiVersionsRequest>(_ => broker.ListVersions(), versionMax: 2);
        await using var source = broker.Open(sites.Target);

        var routes = await source.LocateAsync(["t", "unknown"], Cancelled);

        Assert.Equal(["t"], routes.Topics.Keys);
        Assert.False(Assert.Single(broker.Received<MetadataRequest>()).AllowAutoCreation);
    }

    [Fact]
    public async Task Login_WithoutAMechanism_TriesEachScramVariantButNotPlainWithoutTls()
    {
        await using var broker = new ScriptedBroker();
        broker.On<SaslHandshakeRequest>(_ => new SaslHandshakeResponse(0, ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512"]));
        broker.On<SaslAuthenticateRequest>(_ =>
            new SaslAuthenticateResponse(KafkaError.SaslAuthenticationFailed, "unknown user", [], 0));
        await using var source = broker.Open(sites.Target, link => link with { User = "alice" });

        var error = await Assert.ThrowsAsync<SourceException>(() => source.LocateAsync(["t"], Cancelled));

        var tried = broker.Received<SaslHandshakeRequest>().Select(request => request.Mechanism);
        Assert.Equal(["SCRAM-SHA-512", "SCRAM-SHA-256"], tried);
        Assert.Contains("unknown user", error.Message, StringComparison.Ordinal);
        Assert.Contains("PLAIN is used only if", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Login_ThatExpires_IsRepeated()
    {
        await using var broker = new ScriptedBroker();
        broker.On<SaslHandshakeRequest>(_ => new SaslHandshakeResponse(0, ["PLAIN"]));
        broker.On<SaslAuthenticateRequest>(_ => new SaslAuthenticateResponse(0, null, [], SessionLifetimeMs: 1));
        await using var source = broker.Open(sites.Target, link => link with { User = "alice", Mechanism = "PLAIN" });

        await UntilAsync(async () =>
        {
            await source.LocateAsync(["t"], Cancelled);
            return broker.Received<SaslAuthenticateRequest>().Length > 1;
        });

        Assert.Equal("\0alice\0secret", Encoding.UTF8.GetString(broker.Received<SaslAuthenticateRequest>()[^1].Token));
    }

    [Fact]
    public async Task Connect_WithoutARequiredLogin_SaysSo()
    {
        await using var broker = new ScriptedBroker();
        broker.On<MetadataRequest>(_ => throw new IOException("Closes the connection."));
        await using var source = broker.Open(sites.Target);

        var error = await Assert.ThrowsAsync<SourceException>(() => source.LocateAsync(["t"], Cancelled));

        Assert.Contains("may require a SASL login", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Connect_ToANativePort_SaysSo()
    {
        var link = sites.Source.LinkTo(LinkProtocol.ClusterLog, "t");
        await using var source = new KafkaSource(new(link, new(), sites.Target.Services[1]));

        var error = await Assert.ThrowsAsync<SourceException>(() => source.DescribeAsync(Cancelled));

        Assert.Contains("native port of a ClusterLog broker", error.Message, StringComparison.Ordinal);
    }
}
