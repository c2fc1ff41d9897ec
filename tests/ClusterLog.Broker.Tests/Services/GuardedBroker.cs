using System.Text;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Replication.Foundation.Features;

namespace ClusterLog.Broker.Tests.Services;

/// <summary>One broker that enforces ACLs. Topic "t" has records and subscription "s"; user "u" has whatever was last granted.</summary>
public sealed class GuardedBroker : IAsyncLifetime
{
    internal const string Password = "a password for tests";

    private readonly ScramPassword _password = new(ScramMechanism.Sha256, Password);
    private TestCluster _cluster = null!;

    public ClusterLogClient Root { get; private set; } = null!;

    internal BrokerHost Host => _cluster[1];

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(1, Token, static options => options.Authentication.Mode = AuthenticationMode.Optional);
        await _cluster.WaitUntilLevelAsync(FeatureLevel.Transactions, Token);
        await using var open = _cluster.CreateClient();
        await open.Admin.Security.CreateUserAsync("u", Password, [], Token);
        await open.Admin.Security.CreateUserAsync("root", Password, ["admin"], Token);
        Host.Options.Authorization.Mode = AuthorizationMode.Enforce;
        Root = Client("root");
        await NewQueueAsync("t", "s");
        await using var raw = await OpenAsync("root");
        await raw.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new("g", 0));
        await raw.AskAsync<CommitOffsetsRequest, CommitOffsetsResponse>(new("g", "", 0, [new("t", 0, 0, 0, "")]));
        await using var producer = Root.CreateTransactionalProducer("x");
        await producer.BeginTransactionAsync(Token);
    }

    public async Task NewQueueAsync(string topic, string subscription, int records = 1)
    {
        await Root.Admin.CreateTopicAsync(topic, 1, cancellationToken: Token);
        await Root.Admin.CreateSubscriptionAsync(subscription, topic, cancellationToken: Token);
        await using var producer = Root.CreateProducer();
        for (var i = 0; i < records; i++)
        {
            await producer.ProduceAsync(new ProducerRecord(topic, "x"u8.ToArray()), Token);
        }
    }

    /// <summary>Replaces all ACLs by rights such as "Read Topic t". A trailing + makes the name a prefix.</summary>
    public async Task GrantAsync(params string[] rights)
    {
        if (Host.Metadata.Snapshot.Security.Acls.Entries is [_, ..] old)
        {
            await Root.Admin.Security.RemoveAclsAsync(old, Token);
        }

        foreach (var words in rights.Select(static right => right.Split(' ')))
        {
            var acl = new AclEntry("User:u", Enum.Parse<AclResourceType>(words[1]), words[2].TrimEnd('+'), Enum.Parse<AclOperation>(words[0]));
            await Root.Admin.Security.AddAclsAsync([acl with { IsPrefix = words[2].EndsWith('+') }], Token);
        }
    }

    public ClusterLogClient Client(string user) => new(new ClusterLogClientOptions
    {
        Bootstrap = [Host.ClientEndPoint.ToString()],
        Credentials = new() { User = user, Password = Password },
    });

    public async ValueTask DisposeAsync()
    {
        await Root.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    internal Task<RawClient> OpenAsync(string? user) => OpenAsync(Host, user, _password);

    internal static async Task<RawClient> OpenAsync(BrokerHost broker, string? user, ScramPassword password)
    {
        var client = await RawClient.OpenAsync(broker.ClientEndPoint, Token);
        if (user is not null)
        {
            var scram = new ScramClient(user, password, "a-nonce-for-tests");
            scram.Verify(await StepAsync("", scram.Prove(await StepAsync(SaslMechanisms.ScramSha256, scram.First))));
        }

        return client;

        async Task<string> StepAsync(string mechanism, string text) => Encoding.UTF8.GetString(
            (await client.AskAsync<AuthenticateRequest, AuthenticateResponse>(new(mechanism, new(Encoding.UTF8.GetBytes(text))))).Data);
    }
}
