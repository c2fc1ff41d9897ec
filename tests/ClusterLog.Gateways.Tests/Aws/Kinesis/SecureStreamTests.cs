using System.Net;
using System.Security.Cryptography.X509Certificates;
using Amazon.Kinesis;
using Amazon.Kinesis.Model;
using Amazon.Runtime;
using Amazon.SQS;
using ClusterLog.Aws.Kinesis;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Gateways.Tests.Clusters;
using ClusterLog.Protocol.Security;
using Microsoft.Extensions.DependencyInjection;
using static ClusterLog.Gateways.Tests.Aws.Clusters.AwsCluster;
using static ClusterLog.Gateways.Tests.Aws.Kinesis.TestStream;

namespace ClusterLog.Gateways.Tests.Aws.Kinesis;

/// <summary>One broker with logins and optional TLS, whose subscriptions have short times.</summary>
[Trait("Category", "Sweep")]
public sealed class SecureStreamTests(SecureStreamTests.Broker broker) : IClassFixture<SecureStreamTests.Broker>
{
    private GatewayCluster Cluster => broker.Cluster;

    [Theory]
    [InlineData("http")]
    [InlineData("https")]
    public async Task Http2_CarriesSignedRequests_AsOneConnectionOfTheQuota(string scheme)
    {
        var key = await CreateUserAsync(scheme);
        await Cluster.Client.Admin.Security.SetQuotaAsync(scheme, new() { Connections = 1 }, Token);
        using var http2 = new Http2Clients(Cluster.CaFile!);
        using var kinesis = new AmazonKinesisClient(key.Id, key.Secret, Configure<AmazonKinesisConfig>(scheme, http2));
        using var sqs = new AmazonSQSClient(key.Id, key.Secret, Configure<AmazonSQSConfig>(scheme, http2));
        var stream = await CreateAsync(kinesis, scheme);

        await using var events = await stream.SubscribeAsync(await stream.RegisterAsync("c"));
        await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => stream.PutAsync("x")));
        await sqs.ListQueuesAsync("", Token);
        await kinesis.StartStreamEncryptionAsync(
            new() { StreamARN = stream.Arn, EncryptionType = "KMS", KeyId = "alias/aws/kinesis" }, Token);

        Assert.Equal(EncryptionType.KMS, (await stream.PutAsync("x")).EncryptionType);
        await Assert.ThrowsAsync<AccessDeniedException>(() => new TestStream(kinesis, "other").PutAsync("x"));
        using var second = new AmazonKinesisClient(key.Id, key.Secret, Configure<AmazonKinesisConfig>("http", null));
        await Assert.ThrowsAsync<ProvisionedThroughputExceededException>(
            () => (stream with { Client = second }).PutAsync("x"));
    }

    [Fact]
    public async Task SubscribeToShard_SendsHeartbeats_IsTakenOver_AndEndsByItself()
    {
        var key = await CreateUserAsync("fan");
        using var kinesis = new AmazonKinesisClient(key.Id, key.Secret, Configure<AmazonKinesisConfig>("http", null));
        var stream = await CreateAsync(kinesis, "fan");
        var consumer = await stream.RegisterAsync("c");

        await using var older = await stream.SubscribeAsync(consumer);
        await using var newer = await stream.SubscribeAsync(consumer);

        var heartbeats = 0;
        while (await newer.MoveNextAsync())
        {
            heartbeats++;
            Assert.Empty(newer.Current.Records);
        }

        Assert.NotEqual(0, heartbeats);

        // On a stalled machine the older one can reach the end of its lifetime first.
        var error = await Xunit.Record.ExceptionAsync(() => FanOutTests.NextAsync(older));
        Assert.True(error is Xunit.Sdk.TrueException or { InnerException: ResourceInUseException }, $"{error}");
    }

    [Fact]
    public async Task Quotas_FailRecordsAndReads_WithKinesisError()
    {
        var key = await CreateUserAsync("slow");
        using var kinesis = new AmazonKinesisClient(key.Id, key.Secret, Configure<AmazonKinesisConfig>("http", null));
        var stream = await CreateAsync(kinesis, "slow");
        var (iterator, large) = (await stream.IteratorAsync(), Convert.ToHexString(Noise()));
        await Cluster.Client.Admin.Security.SetQuotaAsync(
            "slow", new() { ProduceBytesPerSecond = 1024, FetchBytesPerSecond = 1024 }, Token);

        await stream.PutAsync(large);
        var refused = await stream.PutAsync([Entry("x")]);

        // This read exhausts the quota before it asks for the ids of its records.
        Assert.Equal(large, await stream.ReadAsync(iterator));

        Assert.Equal((1, KinesisErrors.Throttled), (refused.FailedRecordCount, refused.Records[0].ErrorCode));
        await Assert.ThrowsAsync<ProvisionedThroughputExceededException>(() => stream.GetAsync(iterator));

        static byte[] Noise() => System.Security.Cryptography.RandomNumberGenerator.GetBytes(400_000);
    }

    private T Configure<T>(string scheme, HttpClientFactory? clients)
        where T : ClientConfig, new()
    {
        var config = Config<T>(Cluster.AwsUrl().Replace("https", scheme, StringComparison.Ordinal));
        config.HttpClientFactory = clients;
        return config;
    }

    private async Task<AccessKey> CreateUserAsync(string name)
    {
        var security = Cluster.Client.Admin.Security;
        await security.CreateUserAsync(name, null, cancellationToken: Token);
        await security.AddAclsAsync([new($"User:{name}", AclResourceType.Topic, name, AclOperation.All)], Token);
        return await security.CreateAccessKeyAsync(name, Token);
    }

    public sealed class Broker : IAsyncLifetime
    {
        internal GatewayCluster Cluster { get; private set; } = null!;

        public async ValueTask InitializeAsync() => Cluster = await GatewayCluster.StartAsync(
            1,
            static options =>
            {
                options.Tls.ClientMode = TlsMode.Optional;
                options.AddHttpServices += static services => services.AddSingleton(new SubscriptionTimes
                {
                    Lifetime = TimeSpan.FromSeconds(1.5),
                    Heartbeat = TimeSpan.Zero,
                    Exclusive = TimeSpan.Zero,
                });
            },
            isSecure: true);

        public ValueTask DisposeAsync() => Cluster.DisposeAsync();
    }

    /// <summary>Sends the requests of the SDK's clients over one connection, which must speak HTTP/2.</summary>
    private sealed class Http2Clients(string caFile) : HttpClientFactory, IDisposable
    {
        private readonly Upgrade _handler = new(new SocketsHttpHandler
        {
            UseProxy = false,
            SslOptions =
            {
                CertificateChainPolicy = new()
                {
                    TrustMode = X509ChainTrustMode.CustomRootTrust,
                    RevocationMode = X509RevocationMode.NoCheck,
                    CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(caFile) },
                },
            },
        });

        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(_handler, disposeHandler: false);

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

        public void Dispose() => _handler.Dispose();
    }

    private sealed class Upgrade(HttpMessageHandler inner) : DelegatingHandler(inner)
    {
        protected override Task<HttpResponseMessage> SendAsync(
            HttpRequestMessage request, CancellationToken cancellationToken)
        {
            (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
            return base.SendAsync(request, cancellationToken);
        }
    }
}
