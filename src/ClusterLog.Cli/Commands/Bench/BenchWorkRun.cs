using System.Text;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>One run of `bench work`: workers of a new subscription do what a topic holds.</summary>
internal sealed class BenchWorkRun(CommandContext context, BenchWorkRequest request)
{
    /// <summary>Works to the end. The token ends it; what was measured until then is still reported.</summary>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var cluster = context.Connect();
        try
        {
            var topic = await cluster.DescribeTopicAsync(request.Topic, cancellationToken);
            var setup = await BenchSetup.ReadAsync(cluster, topic, cancellationToken);
            var records = await SumOffsetsAsync(cluster, StartPosition.Latest, cancellationToken)
                - await SumOffsetsAsync(cluster, StartPosition.Earliest, cancellationToken);
            var started = context.Time.GetTimestamp();
            for (var left = request.WarmUp; records > 0 && left > TimeSpan.Zero; left = request.WarmUp - context.Time.GetElapsedTime(started))
            {
                await MeasureAsync(cluster, records, left, cancellationToken);
            }

            var (span, done) = await MeasureAsync(cluster, records, request.DurationMax, cancellationToken);
            await context.Console.WriteAsync(
                context.Format == OutputFormat.Json ? CliJson.Write(ToJson(topic, setup, span, done)) : ToText(topic, setup, span, done),
                CancellationToken.None);
        }
        finally
        {
            await Closing.DisposeAsync(cluster, context.Time);
        }

        return cancellationToken.IsCancellationRequested ? ExitCode.Interrupted : ExitCode.Success;
    }

    private async Task<long> SumOffsetsAsync(ICluster cluster, StartPosition position, CancellationToken cancellationToken) =>
        (await cluster.ListOffsetsAsync(request.Topic, position, cancellationToken)).Sum(static one => one.Offset?.Value ?? 0);

    /// <summary>Goes through the topic once. How long workers take to stop is not measured: they wait for polls that bring nothing.</summary>
    private async Task<(MeasuredSpan Span, Throughput Done)> MeasureAsync(
        ICluster cluster, long recordsMax, TimeSpan durationMax, CancellationToken cancellationToken)
    {
        await using var subscription = await BenchSubscription.CreateAsync(
            context, cluster, request.Topic, StartPosition.Earliest, cancellationToken);
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var complete = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var (started, records, bytes) = (context.Time.GetTimestamp(), 0L, 0L);
        Throughput SoFar() => new(Interlocked.Read(ref records), Interlocked.Read(ref bytes), context.Time.GetElapsedTime(started));
        void Count(ConsumedRecord record)
        {
            Interlocked.Add(ref bytes, record.Value?.Length ?? 0);
            if (Interlocked.Increment(ref records) == recordsMax)
            {
                complete.SetResult();
            }
        }

        await using var progress = new ProgressLine(context.Console, context.Time, () => BenchText.Rates(SoFar()));
        var working = request.Batch is { } batch
            ? subscription.ReceiveAsync(request.Workers, batch, request.Prefetch, Count, ending.Token)
            : subscription.HandleAsync(request.Workers, Count, ending.Token);
        var lull = Lull.UntilNoneIsLeftAsync(context.Time, () => SoFar().Records, subscription.IsDoneAsync, ending.Token);
        var span = await MeasuredSpan.OfAsync(context.Time, () => SoFar().Records, () => recordsMax == 0
            ? Task.CompletedTask
            : Task.WhenAny(complete.Task, lull, working, Task.Delay(durationMax, context.Time, ending.Token)));
        var done = SoFar();
        await ending.CancelAsync();
        await Task.WhenAll(working, lull);
        return (span, done);
    }

    private BenchWorkJson ToJson(TopicDescription topic, BenchSetup setup, MeasuredSpan span, Throughput done) => new(
        request.Topic,
        topic.Partitions.Count,
        topic.ReplicaCount,
        request.Workers,
        request.Batch,
        done.Records,
        done.Bytes,
        done.SecondsRounded,
        done.RecordsPerSecondRounded,
        done.MegabytesPerSecondRounded,
        RateJson.From(span),
        setup.ToJson(span.ClientCores));

    private string ToText(TopicDescription topic, BenchSetup setup, MeasuredSpan span, Throughput done)
    {
        var workers = request.Batch is { } batch
            ? $"{HumanFormat.Count(request.Workers, "worker")}, batches of {HumanFormat.Count(batch)}"
            : HumanFormat.Count(request.Workers, "handler");
        workers += request is { Batch: not null, Prefetch: > 0 }
            ? $", prefetch {HumanFormat.Count(request.Prefetch)}"
            : string.Empty;
        var text = new StringBuilder($"Processed {HumanFormat.Count(done.Records, "record")} of {request.Topic} "
            + $"({HumanFormat.Count(topic.Partitions.Count, "partition")}, {HumanFormat.Count(topic.ReplicaCount, "replica")}, {workers})\n\n");
        BenchText.AppendThroughput(text, context.Console.Palette, done);
        setup.AppendTo(text, span.ClientCores);
        return text.ToString();
    }
}
