using System.Net;
using System.Text.Json.Nodes;
using ClusterLog.Broker.Controllers.Auditing;
using ClusterLog.Broker.Foundation.Options;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Hosting;
using ClusterLog.Broker.Hosting.Options;
using ClusterLog.Broker.Services;
using ClusterLog.Broker.State.Metadata;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Broker.Tests.Foundation.Telemetry;
using ClusterLog.Broker.Tests.Native;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Messages;
using ClusterLog.Protocol.Security;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging;

namespace ClusterLog.Broker.Tests.Services;

/// <summary>The rules of docs/security/audit.md that <see cref="AuditTests"/> does not cover.</summary>
public sealed class AuditRulesTests : IDisposable
{
    private const string Audit = "__audit";

    private readonly BrokerOptions _options = new() { BrokerId = 7, Audit = { Enabled = true } };
    private readonly Caller _caller = new(new IPEndPoint(IPAddress.Loopback, 1), null!, default) { ClientName = "app" };
    private readonly ManualTimeProvider _time = new();
    private readonly RecordingLog _log = new();
    private readonly TestMeters _meters = new();
    private readonly PrometheusExporter _exporter;
    private readonly BrokerMetrics _metrics;
    private readonly AuditBuffer[] _buffers;

    public AuditRulesTests()
    {
        _exporter = new(_meters);
        _metrics = new(_meters);
        _buffers = AuditSetup.NewBuffers(_options, _metrics, _time, _log, static () => MetadataSnapshot.Empty);
    }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private AuditLog Trail => new(_options.Audit.Enabled, _buffers);

    public void Dispose()
    {
        _exporter.Dispose();
        _metrics.Dispose();
        _meters.Dispose();
        _log.Dispose();
    }

    [Fact]
    public void Record_Event_HasEveryFieldAndIsLogged()
    {
        Trail.Record(_caller, "DeleteTopic", "topic:orders", AuditOutcome.Succeeded, new string('é', 2000));

        var json = Assert.Single(Drain(0));
        Assert.Equal(_time.GetUtcNow(), (DateTimeOffset)json["time"]!);
        Assert.Equal(new string('é', 1024), (string?)json["detail"]);
        Assert.Equal(
            "broker=7 principal=User:ANONYMOUS host=127.0.0.1 client=app action=DeleteTopic resource=topic:orders "
            + "outcome=succeeded count=1",
            string.Join(' ', json.Where(static one => one.Key is not ("time" or "detail"))
                .Select(static one => $"{one.Key}={one.Value}")));
        Assert.Equal(("ClusterLog.Audit", LogLevel.Information), (_log.Category, Assert.Single(_log.Levels)));
    }

    [Theory]
    [InlineData("DeleteTopic", "Succeeded", 0, "succeeded")]
    [InlineData("DeleteTopic", "Failed", 0, "failed")]
    [InlineData("Login", "Succeeded", 1, "succeeded")]
    [InlineData("Login", "Failed", 2, "failed")]
    [InlineData("Fetch", "Denied", 2, "denied")]
    [InlineData("Fetch", "WouldDeny", 2, "would-deny")]
    public void Record_Outcome_GoesToItsPartition(string action, string outcome, int partition, string word)
    {
        Trail.Record(_caller, action, "cluster", Enum.Parse<AuditOutcome>(outcome));

        Assert.Equal(word, (string?)Assert.Single(Drain(partition))["outcome"]);
        Assert.All(_buffers, static buffer => Assert.True(buffer.IsEmpty));
    }

    [Fact]
    public void Record_Disabled_LogsOnlyWhatAuditModeWouldDeny()
    {
        _options.Audit.Enabled = false;

        Trail.Record(_caller, "DeleteTopic", "topic:t", AuditOutcome.Succeeded);
        Assert.Empty(_log.Levels);
        Trail.Record(_caller, "Fetch", "topic:t", AuditOutcome.WouldDeny);

        Assert.Single(_log.Levels);
        Assert.All(_buffers, static buffer => Assert.True(buffer.IsEmpty));
    }

    [Fact]
    public void Record_BeyondTheRate_KeepsOnlySuccessfulChangesUnmerged()
    {
        for (var i = 0; i < 1005; i++)
        {
            Trail.Record(_caller, "DeleteTopic", $"topic:{i}", AuditOutcome.Failed);
            Trail.Record(_caller, "AlterTopic", "topic:t", AuditOutcome.Succeeded);
        }

        var outcomes = Drain(0).ToLookup(static json => (string?)json["outcome"]);
        Assert.Equal((1000, 1005), (outcomes["failed"].Count(), outcomes["succeeded"].Count()));
        AssertDropped(5);
    }

    [Fact]
    public void Record_BufferIsFull_OnlyLogsAndCounts()
    {
        for (var i = 0; i < 10_003; i++)
        {
            Trail.Record(_caller, "AlterTopic", "topic:t", AuditOutcome.Succeeded);
        }

        Assert.Equal((10_000, 10_003), (Drain(0).Count, _log.Levels.Count));
        AssertDropped(3);
    }

    [Fact]
    public void Topic_BelowLevel15_IsNotCreated()
    {
        var create = new CreateTopicCommand(Audit, 3, 1, InternalTopics.CreationId, []);

        Assert.NotNull(FeatureGate.Refuse(create, MetadataSnapshot.Empty with { FeatureLevel = 14 }));
        Assert.Null(FeatureGate.Refuse(create, MetadataSnapshot.Empty with { FeatureLevel = 15 }));
    }

    [Fact(Timeout = 120_000)]
    public async Task Topic_AcrossARestart_KeepsTheLastEventsAndTakesTheNewRetention()
    {
        await using var cluster = await TestCluster.StartAsync(1, Token, static one => one.Audit.Enabled = true);
        await UntilAsync(() => TopicOf(cluster)?.Config.RetentionMs == TimeSpan.FromDays(90).TotalMilliseconds);
        await using var client = cluster.CreateClient();
        await client.Admin.CreateTopicAsync("t", 1, 1, Token);
        await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.CreateTopicAsync("big", 1, 3, Token));

        await cluster.StopBrokerAsync(1);
        cluster.OptionsOf(1).Audit.RetentionBytes = 1 << 20;
        await cluster.StartBrokerAsync(1, Token);

        await UntilAsync(() => TopicOf(cluster)?.Config.RetentionBytes == 1 << 20);
        var events = await client.ConsumeAsync(new() { Topic = Audit, UntilEnd = true }, Token)
            .Select(static record => JsonNode.Parse(record.Value!.Value.Span)!).ToListAsync(Token);
        var failed = Assert.Single(events, static json => (string?)json["resource"] == "topic:big");
        Assert.Equal(
            "failed with InvalidReplicaCount: create the topic with 1 partition and 3 replicas",
            (string?)failed["detail"]);

        await using var raw = await RawClient.OpenAsync(cluster[1].ClientEndPoint, Token);
        var matches = await raw.AskAsync<MetadataRequest, MetadataResponse>(new(null) { Subscription = "#" });
        Assert.Equal("t", Assert.Single(matches.Topics).Name);
        await raw.AskAsync<FindCoordinatorRequest, FindCoordinatorResponse>(new("g", 0));
        var commit = await raw.AskAsync<CommitOffsetsRequest, CommitOffsetsResponse>(
            new("g", "", 0, [new(Audit, 0, 0, 0, "")]));
        Assert.Equal(ErrorCode.UnknownTopic, Assert.Single(commit.Partitions).Error);
    }

    [Fact(Timeout = 120_000)]
    public async Task Topic_Replicas_CanBeReducedAndMoved()
    {
        await using var cluster = await TestCluster.StartAsync(2, Token, static one => one.Audit.Enabled = true);
        await using var client = cluster.CreateClient();
        await UntilAsync(() => cluster.Running.All(static one => one.Metadata.Snapshot.Topics.ContainsKey(Audit)));

        await client.Admin.ResizeTopicAsync(Audit, replicas: 1, cancellationToken: Token);
        await UntilAsync(() => TopicOf(cluster)!.Partitions.All(static one => one.Replicas.Length == 1));
        var other = 3 - TopicOf(cluster)!.Partitions[0].Replicas[0].Value;
        await client.Admin.MovePartitionAsync(new(Audit, 0), [new(other)], Token);

        await UntilAsync(() => TopicOf(cluster)!.Partitions[0].Replicas is [var only] && only.Value == other);
    }

    [Fact(Timeout = 120_000)]
    public async Task Topic_Read_NeedsTwoRightsAndAuditModeRecordsTheirLack()
    {
        await using var cluster = await TestCluster.StartAsync(1, Token, static one => one.Audit.Enabled = true);
        await UntilAsync(() => TopicOf(cluster) is not null);
        await using var client = cluster.CreateClient();
        await using var raw = await RawClient.OpenAsync(cluster[1].ClientEndPoint, Token);
        var authorization = cluster[1].Options.Authorization;
        AclEntry read = new("User:ANONYMOUS", AclResourceType.Topic, Audit, AclOperation.Read);
        AclEntry describe = new("User:ANONYMOUS", AclResourceType.Cluster, "*", AclOperation.Describe);

        authorization.Mode = AuthorizationMode.Audit;
        await client.ConsumeAsync(new() { Topic = Audit }, Token)
            .Select(static record => JsonNode.Parse(record.Value!.Value.Span)!)
            .FirstAsync(static json => $"{json["action"]} {json["outcome"]}" == "Fetch would-deny", Token);

        Assert.Equal(ErrorCode.AccessDenied, await FetchWithAsync(read));
        Assert.Equal(ErrorCode.AccessDenied, await FetchWithAsync(describe));
        Assert.Equal(ErrorCode.None, await FetchWithAsync(read, describe));

        async Task<ErrorCode> FetchWithAsync(params AclEntry[] rights)
        {
            await client.Admin.Security.AddAclsAsync(rights, Token);
            authorization.Mode = AuthorizationMode.Enforce;
            var response = await raw.AskAsync<FetchRequest, FetchResponse>(RawFrames.Fetch(Audit, 2, 0));
            authorization.Mode = AuthorizationMode.Audit;
            await client.Admin.Security.RemoveAclsAsync(rights, Token);
            return response.Partitions[0].Error;
        }
    }

    private static TopicInfo? TopicOf(TestCluster cluster) =>
        cluster[1].Metadata.Snapshot.Topics.GetValueOrDefault(Audit);

    private static async Task UntilAsync(Func<bool> condition)
    {
        while (!condition())
        {
            await Task.Delay(TimeSpan.FromMilliseconds(20), TimeProvider.System, Token);
        }
    }

    private void AssertDropped(int events) => Assert.Contains(
        $"clusterlog_broker_audit_dropped_total{{category=\"change\"}} {events}", _exporter.Scrape().Split('\n'));

    private List<JsonObject> Drain(int partition)
    {
        List<JsonObject> events = [];
        while (_buffers[partition].TryTake(out var record))
        {
            events.Add(JsonNode.Parse(record.Json)!.AsObject());
        }

        return events;
    }

    private sealed class RecordingLog : ILoggerFactory, ILogger
    {
        public string Category { get; private set; } = "";

        public List<LogLevel> Levels { get; } = [];

        public ILogger CreateLogger(string categoryName)
        {
            Category = categoryName;
            return this;
        }

        public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(
            LogLevel logLevel,
            EventId eventId,
            TState state,
            Exception? exception,
            Func<TState, Exception?, string> formatter) => Levels.Add(logLevel);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => null;

        public void Dispose() => Levels.Clear();
    }
}
