using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using ClusterLog.Broker.Hosting.Tls;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Kafka.Tests.Wire;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace ClusterLog.Kafka.Tests.Connections;

public sealed class SecurityTests(SecureBroker cluster) : IClassFixture<SecureBroker>
{
    [Theory]
    [InlineData("PLAIN")]
    [InlineData("SCRAM-SHA-256")]
    [InlineData("SCRAM-SHA-512")]
    [InlineData("OAUTHBEARER")]
    [InlineData("certificate")]
    public async Task Login_GivesTheUsersRightsAndNoMore(string mechanism)
    {
        var user = await cluster.CreateUserAsync();
        using var ca = CertificateAuthority.OpenOrCreate(cluster.Folder, TimeProvider.System);
        var (certificate, key) = ca.IssueClient(user);
        string[] settings = mechanism == "certificate"
            ? [.. cluster.Login(user), "security.protocol=ssl", $"ssl.certificate.location={certificate}", $"ssl.key.location={key}"]
            : cluster.Login(user, mechanism);
        using var producer = new ProducerBuilder<string, string>(cluster.Config(settings))
            .SetOAuthBearerTokenRefreshHandler((client, _) => client.OAuthBearerSetToken(
                cluster.Issuer.Issue(user), TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeMilliseconds(), user))
            .Build();

        Assert.Equal(0, (await producer.ProduceAsync(user, new() { Value = "v" }, Cancelled).WaitAsync(Patience, Cancelled)).Offset.Value);
        var denied = await Assert.ThrowsAnyAsync<KafkaException>(() => producer.ProduceAsync("other", new() { Value = "v" }, Cancelled));
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, denied.Error.Code);
    }

    [Fact]
    public async Task Login_WithAWrongPassword_SaysSo()
    {
        var errors = new ConcurrentQueue<Error>();
        using var producer = new ProducerBuilder<string, string>(cluster.Config([.. cluster.Login(await cluster.CreateUserAsync()), "sasl.password=wrong"]))
            .SetErrorHandler((_, error) => errors.Enqueue(error)).Build();

        await UntilAsync(() => errors.Any(error => error.Code == ErrorCode.Local_Authentication));

        Assert.Contains(errors, error => error.Reason.Contains("wrong user name or password", StringComparison.Ordinal));
    }

    [Fact]
    public async Task EveryApi_BeforeALogin_ClosesTheConnection()
    {
        foreach (var api in cluster.Protocol.Apis.Values.Where(api => api.Name is not ("KafkaApiVersions" or "KafkaSaslHandshake" or "KafkaSaslAuthenticate")))
        {
            using var client = cluster.Connect();
            await client.SendAsync(Samples.Of(api.Request, new(1)));
            await Assert.ThrowsAnyAsync<IOException>(client.ReadFrameAsync);
        }
    }

    [Fact]
    public async Task Administration_IsAuthorizedAndAudited()
    {
        var (user, other) = (await cluster.CreateUserAsync(), await cluster.CreateTopicAsync());
        using var admin = cluster.Admin(cluster.Login(user));
        var topic = new ConfigResource { Type = ResourceType.Topic, Name = other };

        Assert.Equal([user], admin.GetMetadata(Patience).Topics.Select(one => one.Topic));
        Error[] errors =
        [
            (await Assert.ThrowsAsync<CreateTopicsException>(() => admin.CreateTopicsAsync([new() { Name = other }], new() { ValidateOnly = true }))).Results[0].Error,
            (await Assert.ThrowsAsync<CreatePartitionsException>(() => admin.CreatePartitionsAsync([new() { Topic = other, IncreaseTo = 1 }]))).Results[0].Error,
            (await Assert.ThrowsAsync<DescribeConfigsException>(() => admin.DescribeConfigsAsync([topic]))).Results[0].Error,
            (await Assert.ThrowsAsync<AlterConfigsException>(() => admin.AlterConfigsAsync(new() { [topic] = [] }))).Results[0].Error,
            (await Assert.ThrowsAsync<DeleteTopicsException>(() => admin.DeleteTopicsAsync([other, user]))).Results[0].Error,
        ];
        var broker = await Assert.ThrowsAsync<DescribeConfigsException>(() => admin.DescribeConfigsAsync([new() { Type = ResourceType.Broker, Name = "1" }]));

        Assert.All(errors, error => Assert.Equal(ErrorCode.TopicAuthorizationFailed, error.Code));
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, broker.Results[0].Error.Code);
        await UntilAsync(() => cluster.Hosts[0].Metadata.Snapshot.Topics.ContainsKey(InternalTopics.Audit));
        await UntilAsync(async () => (await cluster.ReadNativeAsync(InternalTopics.Audit)).Select(record => Encoding.UTF8.GetString(record.Value!.Value.Span))
            .Count(line => line.Contains("KafkaDeleteTopics", StringComparison.Ordinal) && line.Contains(user, StringComparison.Ordinal)) == 2);
    }

    [Fact]
    public async Task Produce_OverTheQuota_IsThrottledAndSucceeds()
    {
        var user = await cluster.CreateUserAsync();
        await cluster.Native.Admin.Security.SetQuotaAsync(user, new() { ProduceBytesPerSecond = 100_000 }, Cancelled);
        var throttleMs = 0L;
        using var producer = new ProducerBuilder<string, string>(cluster.Config([.. cluster.Login(user), "retries=0", "statistics.interval.ms=50"]))
            .SetStatisticsHandler((_, json) => throttleMs += JsonNode.Parse(json)!["brokers"]!.AsObject().Sum(one => (long)one.Value!["throttle"]!["sum"]!))
            .Build();

        await UntilAsync(async () =>
        {
            Assert.Equal(PersistenceStatus.Persisted, (await producer.ProduceAsync(user, new() { Value = new('x', 50_000) }, Cancelled)).Status);
            return Volatile.Read(ref throttleMs) > 0;
        });
    }
}
