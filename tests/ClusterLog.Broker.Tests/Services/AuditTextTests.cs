using ClusterLog.Broker.Controllers.Auditing;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Services.Authentication;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Sasl;
using ClusterLog.Protocol.Security;
using ClusterLog.Raft;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Tests.Services;

public sealed class AuditTextTests
{
    [Theory]
    [InlineData("user:a", "", "succeeded", "", 1, "X user:a by P: succeeded")]
    [InlineData("user:", "h", "failed", "bad key", 2, "X of an unknown user by P from h: failed: bad key (2 times)")]
    [InlineData("cluster", "h", "failed", "failed with E: y", 1, "X cluster by P from h: failed with E: y")]
    public void ToText_Event_HasNoEmptyOrRepeatedPart(
        string resource, string host, string outcome, string detail, long count, string text) =>
        Assert.Equal(text, new AuditEvent("P", host, "", "X", resource, outcome, detail).ToText(count));

    [Theory]
    [InlineData("amqp.exchange", "ex", CatalogChange.Absent, "create exchange 'ex'")]
    [InlineData("amqp.binding", "ex", CatalogChange.Any, "create or update binding n of exchange 'ex'")]
    [InlineData("sns.subscription", "sns.news", 5L, "update subscription n of SNS topic 'news'")]
    [InlineData("own", "t", 5L, "update the catalog entry own of topic 't' named 'n'")]
    public void Of_CatalogChange_UsesTheUsersTerms(string kind, string resource, long expected, string detail)
    {
        var entry = new CatalogEntry(new(kind, AclResourceType.Topic, resource, "n"), default);

        Assert.Equal(detail, AuditDetails.Of(CatalogChange.Put(entry, expected)));
    }

    [Theory]
    [InlineData(SaslMechanisms.Ticket, "through a broker's gateway or job")]
    [InlineData("PLAIN", "PLAIN")]
    public void Login_Mechanism_IsNamedUnlessInternal(string mechanism, string detail) =>
        Assert.Equal(detail, AuditDetails.Login(mechanism));

    [Theory]
    [InlineData("retention.ms")]
    [InlineData("max.message.bytes")]
    [InlineData("share.delivery.count.limit")]
    [InlineData("group.share.delivery.count.limit")]
    public void With_KafkaName_KeepsTheValue(string name) =>
        Assert.Equal($"alter; set {name}=5", AuditDetails.With("alter", [new(name, "5")]));

    [Fact]
    public void Add_QueueWithAHashedName_IsLoggedUnderItsGivenName()
    {
        var log = new Lines();
        var name = new QueueName("my queue");
        var buffer = new AuditBuffer(
            AuditCategory.Change, new BrokerOptions(), static _ => { }, TimeProvider.System, log)
        {
            Names = new(_ => name),
        };

        buffer.Add(new("P", "", "", "X", $"subscription:{name.ToStoredName()}", "succeeded", ""));

        Assert.Equal("Audit: X subscription:my queue by P: succeeded", Assert.Single(log));
    }

    [Fact]
    public async Task FailWith_ClientDisconnected_IsNotDescribedAsAShutdown()
    {
        var log = new Lines();
        var token = TestContext.Current.CancellationToken;
        await using var cluster = await TestCluster.StartAsync(1, token);
        var buffer = new AuditBuffer(
            AuditCategory.Change, new BrokerOptions(), static _ => { }, TimeProvider.System, log);
        var audit = new AuditLog(isEnabled: true, [buffer, buffer, buffer]);
        var services = LoginAvailabilityTests.LoginServicesOf(cluster[1], TimeProvider.System, audit);
        var request = new AbandonedRequest(services);

        request.AuditChange("topic:t", "create the topic");
        request.FailWith(new OperationCanceledException());

        Assert.Equal((ErrorCode.ShuttingDown, "The connection closed before the request completed."), request.Error);
        Assert.Equal(
            "Audit: X topic:t by User:ANONYMOUS: failed: "
            + "the connection closed before the result was known: create the topic",
            Assert.Single(log));
    }

    private sealed class AbandonedRequest(ClientServices services)
        : ServiceRequest(new(null, null!, new(canceled: true)), services)
    {
        public (ErrorCode, string) Error { get; private set; }

        public override string ApiName => "X";

        public override void Fail(
            ErrorCode code, string message, int retryAfterMs = 0, (ReplicaId Replica, Term Term) leader = default)
        {
            Error = (code, message);
            Ended(code);
        }

        public override void Weigh(long bytes) => throw new NotSupportedException();

        public override void Shelve() => throw new NotSupportedException();

        public override void Complete(in ProduceResult result) => throw new NotSupportedException();

        public override void Complete(IReadOnlyList<FetchedPartition> partitions) => throw new NotSupportedException();

        protected override void LogFault(Exception exception) => throw new NotSupportedException();
    }

    private sealed class Lines : List<string>, ILogger
    {
        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => Add(formatter(state, exception));

        public bool IsEnabled(LogLevel logLevel) => true;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;
    }
}
