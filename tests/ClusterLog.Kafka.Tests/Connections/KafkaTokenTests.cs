using System.Collections.Concurrent;
using ClusterLog.Broker.Tests.Services.Authentication;
using Confluent.Kafka;

namespace ClusterLog.Kafka.Tests.Connections;

public sealed class KafkaTokenTests(SecureBroker cluster) : IClassFixture<SecureBroker>
{
    [Fact]
    [Trait("Category", "Sweep")]
    public async Task Token_IsRetriedWhileTheIssuerIsDown_AndRejectedOnceItsKeyIsWithdrawn()
    {
        var (user, issuer, errors) = (await cluster.CreateUserAsync(), cluster.Issuer, new ConcurrentQueue<string>());
        issuer.IsDown = true;
        using var old = Connect(issuer.Issue(user));
        var delivery = ProduceAsync(old);
        await UntilAsync(() => issuer.Fetches >= 2);

        issuer.IsDown = false;
        Assert.Equal(PersistenceStatus.Persisted, (await delivery).Status);
        Assert.DoesNotContain(errors, error => error.Contains("Login failed", StringComparison.Ordinal));

        issuer.Key = LoopbackIssuer.NewKey();
        using var current = Connect(issuer.Issue(user));
        Assert.Equal(PersistenceStatus.Persisted, (await ProduceAsync(current)).Status);
        await UntilAsync(() => errors.Any(error => error.Contains("not signed", StringComparison.Ordinal)));

        Task<DeliveryResult<string, string>> ProduceAsync(IProducer<string, string> producer) =>
            producer.ProduceAsync(user, new() { Value = "v" }, Cancelled).WaitAsync(Patience, Cancelled);

        IProducer<string, string> Connect(string token) =>
            new ProducerBuilder<string, string>(cluster.Config(cluster.Login(user, "OAUTHBEARER")))
                .SetOAuthBearerTokenRefreshHandler((client, _) => client.OAuthBearerSetToken(
                    token, TimeProvider.System.GetUtcNow().AddHours(1).ToUnixTimeMilliseconds(), user))
                .SetErrorHandler((_, error) => errors.Enqueue(error.Reason))
                .Build();
    }
}
