using System.Collections.Concurrent;
using System.Diagnostics;
using ClusterLog.Broker.Foundation.Telemetry;
using ClusterLog.Broker.Tests.Cluster;
using ClusterLog.Client;

namespace ClusterLog.Broker.Tests.Foundation.Telemetry;

/// <summary>A trace goes on from a client into the brokers that it asks.</summary>
public sealed class RequestTracingTests
{
    private readonly ConcurrentQueue<Activity> _stopped = new();

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Requests_WithinATrace_AreSpansOfIt()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await using var client = cluster.CreateClient();
        await using var producer = client.CreateProducer();
        await client.Admin.CreateTopicAsync("t", 1, replicas: 1, cancellationToken: Cancelled);
        using var listener = Listen();
        using var caller = new Activity("caller") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();

        await producer.ProduceAsync(new ProducerRecord("t", "v"u8.ToArray()), Cancelled);
        await Assert.ThrowsAsync<ClusterLogException>(() => client.Admin.DescribeTopicAsync("none", Cancelled));
        Assert.Same(caller, Activity.Current);

        var send = await StoppedAsync(caller, "send t");
        var produce = await StoppedAsync(caller, "Produce");
        Assert.Equal((ActivityKind.Server, send.SpanId, true), (produce.Kind, produce.ParentSpanId, produce.HasRemoteParent));
        Assert.Equal(("t", 1, ActivityStatusCode.Unset), (
            produce.GetTagItem("messaging.destination.name"), produce.GetTagItem("clusterlog.broker"), produce.Status));
        var describe = await StoppedAsync(caller, "DescribeTopic");
        Assert.Equal((caller.SpanId, "UnknownTopic"), (describe.ParentSpanId, describe.GetTagItem("error.type")));
    }

    [Fact]
    public async Task Requests_OfAClientThatNobodyTraces_HaveNoSpans()
    {
        await using var cluster = await TestCluster.StartAsync(1, Cancelled);
        await using var client = cluster.CreateClient();
        using var listener = Listen(RequestTracing.SourceName);
        using var caller = new Activity("caller") { ActivityTraceFlags = ActivityTraceFlags.Recorded }.Start();

        await client.Admin.CreateTopicAsync("t", 1, replicas: 1, cancellationToken: Cancelled);

        Assert.DoesNotContain(_stopped, activity => activity.TraceId == caller.TraceId);
    }

    private async Task<Activity> StoppedAsync(Activity caller, string name)
    {
        while (true)
        {
            if (_stopped.FirstOrDefault(activity => activity.TraceId == caller.TraceId && activity.DisplayName == name) is { } found)
            {
                return found;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Cancelled);
        }
    }

    private ActivityListener Listen(params string[] sources)
    {
        string[] wanted = sources.Length > 0 ? sources : [RequestTracing.SourceName, ClientTelemetry.Name];
        var listener = new ActivityListener
        {
            ShouldListenTo = source => wanted.Contains(source.Name),
            Sample = static (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _stopped.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }
}
