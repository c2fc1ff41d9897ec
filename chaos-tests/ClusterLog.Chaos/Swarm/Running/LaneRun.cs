using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Commands;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Client;

namespace ClusterLog.Chaos.Swarm.Running;

/// <summary>One lane, from its clients' start to its verdict.</summary>
internal sealed class LaneRun : IAsyncDisposable
{
    /// <summary>
    /// How long draining may make no progress. It exceeds the longest session, lease and transaction.
    /// </summary>
    private static readonly TimeSpan StandstillMax = TimeSpan.FromSeconds(75);

    private static readonly TimeSpan LastReadMax = TimeSpan.FromSeconds(150);

    private readonly CancellationTokenSource _stopReading = new();
    private readonly CancellationTokenSource _stopSending;
    private readonly List<Task> _senders = [];
    private readonly List<Task> _followers = [];
    private readonly List<Task> _lastReaders = [];
    private readonly List<Choice> _refused = [];
    private readonly IReadOnlyList<Choice> _choices;
    private readonly LaneContext _lane;
    private readonly LaneSetup _setup;
    private readonly ClusterLogClient _client;
    private readonly LaneObserver _observer;

    public LaneRun(LaneContext lane, LaneSetup setup, IReadOnlyList<Choice> choices)
    {
        _lane = lane;
        _setup = setup;
        _choices = choices;
        _stopSending = new CancellationTokenSource(Timeout.InfiniteTimeSpan, lane.Time);
        _client = lane.NewClient("observer");
        _observer = new LaneObserver(lane, _client);
    }

    public Ledger Ledger => _lane.Ledger;

    /// <summary>Starts the clients, and completes when the operators' commands are done.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        foreach (var (choice, why) in _setup.Refused)
        {
            _refused.Add(choice);
            Ledger.Note($"{choice} is refused: {why}");
        }

        StartClients();
        var groups = _setup.Readers.Where(static reader => reader.Kind.IsGroup).Select(static reader => reader.Account);
        var commands = _choices.Where(static choice => choice.Kind == FeatureKind.Command).ToList();
        var accepted = await Task.WhenAll(
            commands.Select(choice => new Operator(_lane, choice, [.. groups]).RunAsync(cancellationToken)));
        _refused.AddRange(commands.Where((_, index) => !accepted[index]));
    }

    /// <summary>To be called when all faults are healed.</summary>
    public async Task<LaneResult> FinishAsync(CancellationToken cancellationToken)
    {
        _lane.BeginDraining();
        Ledger.Note("faults and commands have ended");

        // A sender that a depth limit holds back need not get another record confirmed.
        var mayBeHeld = Ledger.Read(Refusals.MayBeFull);
        _stopSending.CancelAfter(mayBeHeld ? 2 * LaneContext.RequestTimeout : StandstillMax);
        await Task.WhenAll(_senders).WaitAsync(2 * StandstillMax, _lane.Time, cancellationToken);
        await WaitForShortDelaysAsync(cancellationToken);
        var (seen, violations) = await DrainAsync(cancellationToken);
        if (violations.Count == 0)
        {
            await WriteCheck.RunAsync(_lane, _client, StandstillMax, cancellationToken);
            (seen, violations) = await DrainAsync(cancellationToken);
        }

        if (violations.Count == 0)
        {
            await LookupCheck.RunAsync(_lane, _client, cancellationToken);
            violations = await RunLastReadersAsync(seen, cancellationToken);
        }

        return Ledger.Read(ledger => Conclude(ledger, seen, violations));
    }

    public async ValueTask DisposeAsync()
    {
        _lane.BeginDraining();
        await _stopSending.CancelAsync();
        await _stopReading.CancelAsync();

        // The verdict stands, so a library that does not close must not hold up the next run.
        await Task.WhenAll([.. _senders, .. _followers, .. _lastReaders])
            .WaitAsync(StandstillMax, _lane.Time)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _client.DisposeAsync();
        _stopSending.Dispose();
        _stopReading.Dispose();
    }

    private void StartClients()
    {
        foreach (var (kind, account, seed) in _setup.Readers)
        {
            Ledger.Open(account);
            var tasks = kind.Style is ReadingStyle.End or ReadingStyle.Copy ? _lastReaders : _followers;
            for (var member = 0; member < kind.Members; member++)
            {
                var reader = new Reader(_lane, kind, account, unchecked(seed + member));
                tasks.Add(Task.Run(() => reader.RunAsync(_stopReading.Token)));
            }
        }

        foreach (var (kind, seed) in _setup.Senders)
        {
            _senders.Add(Task.Run(() => new Sender(_lane, kind, seed).RunAsync(_stopSending.Token)));
        }

        _followers.Add(_observer.WatchStartsAsync(_stopReading.Token));
    }

    // Where a rule may drop any record, one that is not due yet is no debt, and would pass for dropped.
    private async Task WaitForShortDelaysAsync(CancellationToken cancellationToken)
    {
        var lastDueAt = Ledger.Read(static ledger => ledger.Confirmed
            .Where(static entry => !entry.IsDueAfterRun)
            .Max(static entry => entry.AnsweredAt + entry.Delay));
        var wait = lastDueAt + Explanations.ClockTolerance - Ledger.Now;
        if (wait > TimeSpan.Zero)
        {
            await Task.Delay(wait.Value, _lane.Time, cancellationToken);
        }
    }

    /// <summary>Waits until nothing is owed, or until that has not become less for a long time.</summary>
    private async Task<(Observation Seen, List<Violation> Debts)> DrainAsync(CancellationToken cancellationToken)
    {
        var seen = Observation.None;
        var (least, progressAt) = (long.MaxValue, Ledger.Now);
        while (true)
        {
            List<Violation> debts;
            try
            {
                using var late = new CancellationTokenSource(StandstillMax, _lane.Time);
                using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
                seen = await _observer.ObserveAsync(either.Token);
                debts = Ledger.Read(ledger => new Audit(ledger, seen).FindDebts());
                var owed = debts.Count + seen.Queues.Values.Sum(static queue => queue.Unfinished);
                if (owed < least)
                {
                    (least, progressAt) = (owed, Ledger.Now);
                }
            }
            catch (Exception error) when (error is ClusterLogException or OperationCanceledException)
            {
                cancellationToken.ThrowIfCancellationRequested();
                debts = [new(Violation.Stalled, $"the topic or a subscription cannot be read: {error.Message}")];
            }

            if (debts.Count == 0 || Ledger.Now - progressAt > StandstillMax)
            {
                return (seen, debts);
            }

            await _lane.WaitAsync(1_000, cancellationToken);
        }
    }

    private async Task<List<Violation>> RunLastReadersAsync(Observation before, CancellationToken cancellationToken)
    {
        _lane.EndDraining();
        if (_lastReaders.Count == 0)
        {
            return [];
        }

        try
        {
            await Task.WhenAll(_lastReaders).WaitAsync(LastReadMax, _lane.Time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return [new Violation(Violation.Stalled, $"a reader has not reached the end within {LastReadMax}")];
        }

        // They must have what was in the topic all the while.
        var after = await _observer.ObserveAsync(cancellationToken);
        var kept = after.Stored.Where(stored => before.Stored.ContainsKey(stored.Key));
        var throughout = after with { Stored = kept.ToDictionary() };
        return Ledger.Read(ledger =>
        {
            var audit = new Audit(ledger, throughout);
            return audit.FindUndelivered(ReadingStyle.End).Concat(audit.FindUndelivered(ReadingStyle.Copy)).ToList();
        });
    }

    private LaneResult Conclude(LedgerView ledger, Observation seen, List<Violation> debts)
    {
        var audit = new Audit(ledger, seen);
        var violations = new List<Violation>();
        foreach (var same in audit.FindWrongs().Concat(debts).GroupBy(static violation => violation.Group))
        {
            var first = same.First();
            var concerned = new[] { first.Entry, first.Other }.OfType<Entry>();
            violations.Add(first with
            {
                Lane = _choices[0].Lane,
                Text = same.Count() == 1 ? first.Text : $"{first.Text}, and {same.Count() - 1} more like it",
                Story = [.. concerned.SelectMany(entry => Story.Tell(entry, ledger, seen))],
            });
        }

        var silent = _choices.Where(choice => choice.Kind switch
        {
            FeatureKind.Sender => !ledger.Confirmed.Any(entry => entry.Sender == choice.Name),
            FeatureKind.Reader => ledger.Accounts.Any(
                account => account.Client == choice.Name && account.Refusal is not null),
            _ => false,
        });
        var deletedWork = audit.FindDeletedWork().SelectMany(entry => Story.Tell(entry, ledger, seen));
        return new LaneResult(violations, [.. _refused, .. silent])
        {
            Confirmed = ledger.Confirmed.Count(),
            Deliveries = ledger.Entries.Sum(static entry => entry.Receipts.Count),
            DeletedWork = audit.CountDeletedWork(),
            TrimmedWork = audit.CountTrimmedWork(),
            DeletedWorkStories = [.. deletedWork.Select(line => $"{_lane.Topic}: {line}")],
            Timeline = [.. ledger.Notes.Select(note => Story.Line(note.At, $"{_lane.Topic}: {note.Text}"))],
        };
    }
}
