using ClusterLog.Replication.Foundation.Features;
using ClusterLog.Replication.Peers;

namespace ClusterLog.Broker.Tests.Cluster;

public sealed class PeerAdmissionTests
{
    private const string Token = "a token of the tests";
    private const string OtherToken = "another token, not that one";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    // Broker 2 dials broker 3 and is dialed by broker 1.
    [Theory]
    [InlineData(OtherToken)]
    [InlineData("")]
    public async Task Founder_WithoutTheToken_IsAdmittedOnlyWithItsKnownDirectory(string token)
    {
        await using var cluster = await TestCluster.StartAsync(3, Cancel, options => options.JoinToken = Token);
        await cluster.WaitUntilLevelAsync(FeatureLevel.Safeguards, Cancel);
        await RestartAsync(token, wipe: false);
        await EventuallyAsync(() => cluster[2].Metadata.HasCaughtUp && cluster[1].IsConnectedTo(2) && cluster[3].IsConnectedTo(2));

        var before = cluster[3].PeerCounters.Refusals;
        await RestartAsync(token, wipe: true);
        await EventuallyAsync(() => cluster[3].PeerCounters.Refusals > before + 1
            && cluster[1].PeerCounters.Refusals + cluster[2].PeerCounters.Refusals > 1);
        Assert.False(cluster[1].IsConnectedTo(2) || cluster[3].IsConnectedTo(2));
        Assert.Empty(cluster[2].Metadata.Snapshot.Brokers);

        await RestartAsync(Token, wipe: false);
        await cluster.WaitUntilReadyAsync(Cancel);

        async Task RestartAsync(string joinToken, bool wipe)
        {
            await cluster.StopBrokerAsync(2);
            cluster.OptionsOf(2).JoinToken = joinToken;
            cluster.OptionsOf(2).DataDirectory += wipe ? "-empty" : "";
            await cluster.StartBrokerAsync(2, Cancel);
        }
    }

    [Fact]
    public async Task Broker_FromAnEarlierClusterOfTheSameName_IsRefused()
    {
        await using var earlier = await TestCluster.StartAsync(2, Cancel);
        await using var cluster = await TestCluster.StartAsync(2, Cancel);
        await EventuallyAsync(() => earlier.Running.Concat(cluster.Running).All(
            static broker => File.Exists(Path.Combine(broker.Options.DataDirectory, "CLUSTER"))));
        await earlier.StopBrokerAsync(2, abruptly: true);
        await cluster.StopBrokerAsync(2, abruptly: true);

        // Only the file, as for a broker that cannot apply its metadata log yet.
        File.Copy(
            Path.Combine(earlier.OptionsOf(2).DataDirectory, "CLUSTER"),
            Path.Combine(await InitializeEmptyDirectoryAsync(), "CLUSTER"));
        await cluster.StartBrokerAsync(2, Cancel);

        await EventuallyAsync(() => cluster[2].PeerCounters.Refusals > 1);
        Assert.False(cluster[1].IsConnectedTo(2));

        async Task<string> InitializeEmptyDirectoryAsync()
        {
            cluster.OptionsOf(2).DataDirectory += "-empty";
            cluster.OptionsOf(2).JoinToken = Token;
            await cluster.StartBrokerAsync(2, Cancel);
            await cluster.StopBrokerAsync(2, abruptly: true);
            cluster.OptionsOf(2).JoinToken = "";
            return cluster.OptionsOf(2).DataDirectory;
        }
    }

    [Fact]
    public void Refuse_JoinedBrokersIdWithAnotherDirectory_NeedsAProofForThisRecipient_ExceptFromAnEarlierVersion()
    {
        var admission = new PeerAdmission(Token, static _ => 40);
        var own = new PeerHello(PeerHello.CurrentVersion, "test", "1,2,3", 1, 1) { ClusterId = 7, Levels = FeatureLevel.Spoken };
        var peer = own with { BrokerId = 4, DirectoryId = 41 };

        Assert.Contains("JoinToken", admission.Refuse(peer, own), StringComparison.Ordinal);
        Assert.NotNull(admission.Refuse(peer with { Proof = admission.Prove(peer, 2) }, own));
        Assert.Null(admission.Refuse(peer with { Proof = admission.Prove(peer, 1) }, own));
        Assert.Null(admission.Refuse(peer with { Levels = new(FeatureLevel.First, FeatureLevel.LeasedLimit) }, own));
    }

    private static async Task EventuallyAsync(Func<bool> condition)
    {
        using var patience = new CancellationTokenSource(TimeSpan.FromMinutes(1));
        while (!condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, patience.Token);
        }
    }
}
