using ClusterLog.Cli.Connection;
using ClusterLog.Cli.Output;
using ClusterLog.Client;
using ClusterLog.Protocol;
using ClusterLog.Protocol.Text;

namespace ClusterLog.Cli.Commands;

/// <summary>
/// One run of `consume --group`: records in, lines out, and offsets committed once their lines are written. So each record is
/// printed at least once, whoever of the group prints it.
/// </summary>
internal sealed class ConsumeGroupRun : IDisposable
{
    private static readonly TimeSpan LastWriteMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan GoalInterval = TimeSpan.FromMilliseconds(250);

    private readonly CommandContext _context;
    private readonly GroupConsumerOptions _options;
    private readonly GroupOutput _output;
    private readonly ICluster _cluster;
    private readonly RecordOutput _records;
    private readonly long _recordsMax;
    private readonly bool _isEndless;
    private IGroupMember? _member;
    private bool _isRecordLeft;

    private ConsumeGroupRun(
        CommandContext context, GroupConsumerOptions options, RecordLayout layout, long recordsMax, bool isEndless)
    {
        _context = context;
        _options = options with { CommitMode = CommitMode.Manual, OnReset = Warn, OnRevoked = ReleaseAsync, OnLost = LoseAsync };
        _recordsMax = recordsMax;
        _isEndless = isEndless;
        _cluster = context.Connect();
        _records = layout.Open(context, _cluster);
        _output = new GroupOutput(_records, context.Console.Error);
    }

    /// <summary>Prints until the end that was asked for, or until the token fires.</summary>
    public static async Task<int> RunAsync(
        CommandContext context,
        string group,
        ConsumeOptions options,
        RecordLayout layout,
        long recordsMax,
        CancellationToken cancellationToken)
    {
        var asMember = new GroupConsumerOptions
        {
            Group = group,
            Topics = [options.Topic],
            WhenNotCommitted = options.From == StartPosition.Latest ? OffsetResetPolicy.Latest : OffsetResetPolicy.Earliest,
            WhenOutOfRange = options.WhenOutOfRange,
            Rack = options.Rack,
        };
        using var run = new ConsumeGroupRun(context, asMember, layout, recordsMax, isEndless: !options.UntilEnd);
        return await run.RunAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _records.Dispose();
        _output.Dispose();
    }

    private async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var cluster = _cluster;
        try
        {
            // Both calls show whether there is such a topic: a member would wait for it to be created. Only the goal needs every leader.
            if (_isEndless)
            {
                await cluster.DescribeTopicAsync(_options.Topics[0], cancellationToken);
            }

            var topic = _options.Topics[0];
            var held = _isEndless ? [] : await cluster.FindHeldOffsetsAsync(topic, null, cancellationToken);
            var goal = _isEndless ? null : await GroupGoal.SetAsync(cluster, _options.Group, topic, cancellationToken);
            _member = cluster.JoinGroup(_options);
            if (await ProcessAsync(_member, goal, cancellationToken) < _recordsMax)
            {
                _context.WarnHeld(held);
            }

            return ExitCode.Success;
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            return _isEndless ? ExitCode.Success : ExitCode.Interrupted;
        }
        finally
        {
            if (_member is not null)
            {
                await Closing.DisposeAsync(_member, _context.Time);
            }

            await Closing.DisposeAsync(cluster, _context.Time);
        }
    }

    /// <summary>Returns how many records it has printed.</summary>
    private async Task<long> ProcessAsync(IGroupMember member, GroupGoal? goal, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        await using var records = member.ConsumeAsync(ending.Token).GetAsyncEnumerator(ending.Token);
        try
        {
            var count = 0L;
            while (count < _recordsMax && await MoveNextAsync(member, records, goal, ending, cancellationToken))
            {
                count++;
                _records.Write(records.Current);
                _output.Add(records.Current);
                if (_output.IsFull)
                {
                    await _output.WriteAsync(member, cancellationToken);
                }
            }

            await _output.WriteAllAsync(member, isLast: true, cancellationToken);
            return count;
        }
        catch (Exception error) when (error is OperationCanceledException or ClusterLogException)
        {
            // What came before is as good as ever. Once the enumeration is left, its last record cannot be committed any more.
            await FinishForAMomentAsync(member);
            throw;
        }
    }

    /// <summary>
    /// The next record. While there is none, what has gathered is written, and then it is seen whether any is wanted.
    /// </summary>
    private async ValueTask<bool> MoveNextAsync(
        IGroupMember member,
        IAsyncEnumerator<ConsumedRecord> records,
        GroupGoal? goal,
        CancellationTokenSource ending,
        CancellationToken cancellationToken)
    {
        if (ending.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
        {
            return false;
        }

        var next = records.MoveNextAsync();
        if (next.IsCompleted)
        {
            return await next;
        }

        var pending = next.AsTask();
        try
        {
            await _output.WriteAsync(member, ending.Token);
            while (goal is not null && !pending.IsCompleted && !await goal.IsReachedAsync(member.Assignment, ending.Token))
            {
                await Task.WhenAny(pending, Task.Delay(GoalInterval, _context.Time, ending.Token));
            }
        }
        catch
        {
            // An enumerator must not be disposed of while it is moving: stop it, wait for it, then let the failure out.
            await ending.CancelAsync();
            await ((Task)pending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _isRecordLeft = pending.IsCompletedSuccessfully;
            throw;
        }

        if (goal is null || pending.IsCompleted)
        {
            return await pending;
        }

        // A record may come at the last moment: it has been handed out, and is printed.
        await ending.CancelAsync();
        await ((Task)pending).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return !pending.IsCanceled && await pending;
    }

    /// <summary>
    /// Another member gets partitions: what is written of them is committed before. Never called between a record and its line.
    /// </summary>
    private async Task ReleaseAsync(
        GroupConsumer consumer, IReadOnlyList<AssignedPartition> partitions, CancellationToken cancellationToken)
    {
        try
        {
            await _output.WriteAllAsync(_member!, isLast: false, cancellationToken);
        }
        catch (Exception error) when (error is OperationCanceledException or ClusterLogException)
        {
            await _context.Console.Error.WriteLineAsync(
                "warning: Could not commit the final offsets, so the last records may be printed again: "
                + PrintableText.Escape(error.Message));
        }
    }

    private Task LoseAsync(
        GroupConsumer consumer, IReadOnlyList<AssignedPartition> partitions, CancellationToken cancellationToken)
    {
        TopicPartition[] lost = [.. partitions.Select(static one => one.Partition)];
        _output.Forget(lost);
        return _context.Console.Error.WriteLineAsync(
            $"warning: The group session ended. Records of {string.Join(", ", lost)} since the last commit "
            + "will be printed again, here or by another member.");
    }

    private void Warn(OffsetReset reset) => _context.Console.Error.WriteLine(OffsetResetText.Warning(reset));

    private async Task FinishForAMomentAsync(IGroupMember member)
    {
        using var timeout = new CancellationTokenSource(LastWriteMax, _context.Time);
        try
        {
            await (_isRecordLeft
                ? _output.WriteAsync(member, timeout.Token)
                : _output.WriteAllAsync(member, isLast: true, timeout.Token));
        }
        catch (Exception error) when (error is OperationCanceledException or ClusterLogException)
        {
            // The reader of the pipe does not read, or nobody takes the offsets: what was not committed is printed again.
        }
    }
}
