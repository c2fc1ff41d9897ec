using System.Globalization;
using System.Text;
using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Measurement;
using ClusterLog.Cli.Output;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands.Bench;

/// <summary>One run of `bench group`: a new consumer group reads a topic, and is deleted afterwards.</summary>
internal sealed class BenchGroupRun
{
    private readonly CommandContext _context;
    private readonly string _topic;
    private readonly string _group;
    private readonly long[] _recordsByMember;
    private readonly TimeSpan _durationMax;
    private readonly string? _svg;
    private long _spreadTicks;

    /// <summary>A run that has not begun.</summary>
    public BenchGroupRun(CommandContext context, string topic, int members, TimeSpan durationMax, string? svg)
    {
        (_context, _topic, _durationMax, _svg) = (context, topic, durationMax, svg);
        _recordsByMember = new long[members];
        _group = string.Create(
            CultureInfo.InvariantCulture, $"bench-{context.Time.GetUtcNow().ToUnixTimeMilliseconds()}-{context.RandomSeed}");
    }

    /// <summary>Reads to the end. The token ends it; what was measured until then is still reported.</summary>
    public async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var clusters = _recordsByMember.Select(_ => _context.Connect()).ToArray();
        try
        {
            var topic = await clusters[0].DescribeTopicAsync(_topic, cancellationToken);
            var setup = await BenchSetup.ReadAsync(clusters[0], topic, cancellationToken);
            var starts = await clusters[0].ListOffsetsAsync(_topic, StartPosition.Earliest, cancellationToken);
            var ends = await clusters[0].ListOffsetsAsync(_topic, StartPosition.Latest, cancellationToken);
            var progress = new BenchGroupProgress(starts, ends);
            var goal = GroupGoal.Of(clusters[0], _group, starts, ends);
            await Task.WhenAll(clusters.Select(cluster => cluster.DescribeTopicAsync(_topic, cancellationToken)));
            var tally = new ConsumeTally(_context.Time);
            MeasuredSpan span;
            await using (new ProgressLine(_context.Console, _context.Time, () => BenchText.Rates(tally.Throughput)))
            {
                span = await MeasureAsync(clusters, progress, goal, tally, cancellationToken);
            }

            await DeleteGroupAsync(clusters[0]);
            await ReportAsync(topic, setup, span, tally, progress);
        }
        finally
        {
            await Task.WhenAll(clusters.Select(cluster => Closing.DisposeAsync(cluster, _context.Time)));
        }

        return cancellationToken.IsCancellationRequested ? ExitCode.Interrupted : ExitCode.Success;
    }

    /// <summary>Leaving the group is not measured: only the last member's commit depends on it.</summary>
    private async Task<MeasuredSpan> MeasureAsync(
        ICluster[] clusters, BenchGroupProgress progress, GroupGoal goal, ConsumeTally tally, CancellationToken cancellationToken)
    {
        using var time = new CancellationTokenSource(_durationMax, _context.Time);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken, time.Token);
        var options = new GroupConsumerOptions { Group = _group, Topics = [_topic] };
        var members = clusters.Select(cluster => cluster.JoinGroup(options)).ToArray();
        try
        {
            return await MeasuredSpan.OfAsync(_context.Time, () => tally.Records, () => progress.IsComplete ? Task.CompletedTask : ReadAsync());
        }
        finally
        {
            await Task.WhenAll(members.Select(member => Closing.DisposeAsync(member, _context.Time)));
        }

        // The first that ends, be it by a failure, ends all.
        async Task ReadAsync()
        {
            Task[] all =
            [
                .. members.Select((member, i) => Task.Run(() => ConsumeAsync(member, i, progress, tally, end.Token), CancellationToken.None)),
                Lull.UntilNoneIsLeftAsync(
                    _context.Time,
                    () => tally.Records,
                    token => goal.IsReachedAsync([.. members.SelectMany(static member => member.Assignment)], token),
                    end.Token),
            ];
            await Task.WhenAny(all);
            await end.CancelAsync();
            await Task.WhenAll(all);
        }
    }

    private async Task ConsumeAsync(
        IGroupMember member, int number, BenchGroupProgress progress, ConsumeTally tally, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var record in member.ConsumeAsync(cancellationToken))
            {
                tally.Count(record);
                progress.Pass(record);
                _recordsByMember[number]++;
                if (Volatile.Read(ref _spreadTicks) == 0 && progress.IsSpread)
                {
                    Interlocked.CompareExchange(ref _spreadTicks, tally.Throughput.Elapsed.Ticks, 0);
                }

                if (progress.IsComplete)
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // The figures until here are the result.
        }
    }

    private async Task DeleteGroupAsync(ICluster cluster)
    {
        try
        {
            await cluster.DeleteGroupAsync(_group, CancellationToken.None);
        }
        catch (ClusterLogException e)
        {
            await _context.Console.Error.WriteLineAsync(
                $"warning: Could not delete the temporary group {_group}: {PrintableText.Escape(e.Message)}");
        }
    }

    private async Task ReportAsync(
        TopicDescription topic, BenchSetup setup, MeasuredSpan span, ConsumeTally tally, BenchGroupProgress progress)
    {
        var throughput = new Throughput(tally.Records, tally.Bytes, span.Elapsed);
        var spread = TimeSpan.FromTicks(_spreadTicks);
        var what = $"{HumanFormat.Count(throughput.Records, "record")} ({HumanFormat.Bytes(throughput.Bytes)}) of {topic.Name} "
            + $"({HumanFormat.Count(topic.Partitions.Count, "partition")}) by a group of "
            + HumanFormat.Count(_recordsByMember.Length, "member");
        var text = _context.Format == OutputFormat.Json
            ? CliJson.Write(new BenchGroupJson(
                topic.Name,
                topic.Partitions.Count,
                topic.ReplicaCount,
                _group,
                _recordsByMember.Length,
                throughput.Records,
                throughput.Bytes,
                progress.Repeated,
                throughput.SecondsRounded,
                throughput.RecordsPerSecondRounded,
                throughput.MegabytesPerSecondRounded,
                Math.Round(tally.FirstRecord.TotalMilliseconds, 3),
                Math.Round(spread.TotalMilliseconds, 3),
                _recordsByMember,
                RateJson.From(span),
                setup.ToJson(span.ClientCores)))
            : ToText(what, setup, span, throughput, tally.FirstRecord, spread, progress.Repeated);
        await _context.Console.WriteAsync(text, CancellationToken.None);
        await BenchCharts.WriteAsync(
            _svg, "Consumed " + what, setup.Notes(span.ClientCores), span, ("record age", tally.Ages));
    }

    private string ToText(
        string what,
        BenchSetup setup,
        MeasuredSpan span,
        Throughput throughput,
        TimeSpan first,
        TimeSpan spread,
        long repeated)
    {
        var text = new StringBuilder().Append("Consumed ").Append(what).Append("\n\n");
        BenchText.AppendThroughput(text, _context.Console.Palette, throughput);
        text.Append("  join time   first record after ").Append(HumanFormat.Duration(first))
            .Append(", all partitions after ").Append(HumanFormat.Duration(spread)).Append('\n');
        text.Append("  members     ").Append(HumanFormat.Count(_recordsByMember.Min())).Append(" to ")
            .Append(HumanFormat.Count(_recordsByMember.Max())).Append(" records each, ")
            .Append(HumanFormat.Count(repeated)).Append(" duplicates\n");
        setup.AppendTo(text, span.ClientCores);
        return text.ToString();
    }
}
