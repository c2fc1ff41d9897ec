using ClusterLog.Chaos.Swarm.Clients;
using ClusterLog.Chaos.Swarm.Drawing;
using ClusterLog.Chaos.Swarm.Ledgers;
using ClusterLog.Checking.Histories;
using ClusterLog.Client;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace ClusterLog.Chaos.Swarm.Commands;

/// <summary>Carries out one drawn step at its time, and enters its effect in the ledger.</summary>
/// <param name="groups">The lane's consumer groups.</param>
internal sealed class Operator(LaneContext lane, Choice choice, IReadOnlyList<Account> groups)
{
    private const int AttemptsMax = 20;

    private readonly Step _step = CommandTable.Find(choice);
    private readonly Random _random = new(choice.Draw);
    private readonly Dictionary<string, string> _placeholders = [];
    private Account? _target;
    private Entry? _entry;
    private int _partitions;

    private string Value =>
        choice.Value.Replace(SettingFeatures.TopicPlaceholder, lane.Topic, StringComparison.Ordinal);

    private IEnumerable<string> Lines => _step.LinesFor(choice);

    /// <returns>False if the step was refused, or had nothing to act on.</returns>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        await lane.WaitAsync(choice.AtMs, cancellationToken);
        if (!TryPickTarget() || !await TryFillPlaceholdersAsync(cancellationToken))
        {
            return false;
        }

        var outcome = _step.Name == CommandTable.CreatePartitions
            ? await CreatePartitionsAsync()
            : await RunLinesAsync(cancellationToken);
        if (_step.Undo is { } undo)
        {
            await UndoAsync(undo, cancellationToken);
        }

        return outcome != Outcome.Failed;
    }

    private bool TryPickTarget()
    {
        if (_step.Effect is Effect.Cancels or Effect.Reschedules)
        {
            // The two steps take different records, so that neither undoes the other.
            _entry = lane.Ledger.Read(ledger => ledger.Confirmed.FirstOrDefault(entry =>
                entry is { IsDueAfterRun: true, Position: not null }
                && (entry.Id % 2 == 0) == (_step.Effect == Effect.Cancels)));
            return _entry is not null;
        }

        IReadOnlyList<Account> candidates;
        if (_step.NeedsQueue(choice))
        {
            candidates = lane.Ledger.Read(static ledger => ledger.Queues.ToList());
        }
        else if (_step.NeedsGroup(choice))
        {
            candidates = groups;
        }
        else
        {
            return true;
        }

        _target = candidates.Count == 0 ? null : candidates[_random.Next(candidates.Count)];
        return _target is not null;
    }

    private async Task<bool> TryFillPlaceholdersAsync(CancellationToken cancellationToken)
    {
        if (await TryDescribeAsync(cancellationToken) is not { } topic)
        {
            return false;
        }

        var brokers = topic.Partitions[0].Replicas.Select(static broker => broker.Value).ToArray();
        _random.Shuffle(brokers);
        _partitions = topic.Partitions.Count;
        _placeholders["{topic}"] = lane.Topic;
        _placeholders["{queue}"] = _placeholders["{group}"] = _target?.Name ?? "";
        _placeholders["{double}"] = $"{2 * _partitions}";
        _placeholders["{more}"] = $"{_partitions + 1}";
        _placeholders["{broker}"] = $"{brokers[0]}";
        _placeholders["{brokers}"] = string.Join(',', brokers);
        _placeholders["{partition}"] = $"{_entry?.Position?.Partition}";
        _placeholders["{offset}"] = $"{_entry?.Position?.Offset}";
        _placeholders["{value}"] = Value;
        return true;
    }

    private async Task<Client.TopicDescription?> TryDescribeAsync(CancellationToken cancellationToken)
    {
        await using var client = lane.NewClient("operator");
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            try
            {
                return await client.Admin.DescribeTopicAsync(lane.Topic, cancellationToken);
            }
            catch (ClusterLogException error)
            {
                lane.Ledger.Note($"{choice.Name} waits, because the topic cannot be described: {error.Message}");
                await lane.WaitAsync(500, cancellationToken);
            }
        }

        return null;
    }

    private async Task<Outcome> RunLinesAsync(CancellationToken cancellationToken)
    {
        var input = "";
        foreach (var line in Lines.SkipLast(1))
        {
            var preparation = await RunAsync(line, _step.Preparation, input, cancellationToken);
            if (preparation.Outcome != Outcome.Ok)
            {
                return Outcome.Failed;
            }

            input = preparation.Output;
            await lane.WaitAsync(_random.Next(2_000), cancellationToken);
        }

        return (await RunAsync(Lines.Last(), _step.Effect, input, cancellationToken)).Outcome;
    }

    private async Task UndoAsync(string line, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < AttemptsMax; attempt++)
        {
            await lane.WaitAsync(1_000 + _random.Next(2_000), cancellationToken);
            if ((await RunAsync(line, Effect.None, input: "", cancellationToken)).Outcome != Outcome.Unknown)
            {
                return;
            }
        }
    }

    private async Task<CliResult> RunAsync(
        string line, Effect effect, string input, CancellationToken cancellationToken)
    {
        var arguments = Fill(line);
        var setting = Value.Split('=', 2);
        var operation = new Operation(string.Join(' ', arguments), effect, _target)
        {
            Setting = setting.Length == 2 ? new(setting[0], setting[1]) : null,
            Entry = _entry,
        };
        lane.Ledger.Begin(operation);
        var result = await lane.Cli.RunAsync(lane.Site, lane.Ledger, arguments, input, cancellationToken);
        lane.Ledger.End(operation, result.Outcome);
        lane.Ledger.Note($"clusterlog {operation.Text}: {result}");
        return result;
    }

    // A value can contain spaces, so the line is split first.
    private string[] Fill(string line)
    {
        var words = line.Split(' ');
        foreach (var (placeholder, value) in _placeholders)
        {
            words = Array.ConvertAll(words, word => word.Replace(placeholder, value, StringComparison.Ordinal));
        }

        return words;
    }

    private async Task<Outcome> CreatePartitionsAsync()
    {
        var operation = new Operation($"Kafka's CreatePartitions to {2 * _partitions}", _step.Effect, Account: null);
        using var admin = new AdminClientBuilder(KafkaSender.Configure(lane))
            .SetLogHandler(static (_, _) => { })
            .Build();
        lane.Ledger.Begin(operation);
        try
        {
            await admin.CreatePartitionsAsync(
                [new PartitionsSpecification { Topic = lane.Topic, IncreaseTo = 2 * _partitions }],
                new CreatePartitionsOptions { RequestTimeout = LaneContext.RequestTimeout });
            lane.Ledger.End(operation, Outcome.Ok);
            lane.Ledger.Note($"{operation.Text}: ok");
            return Outcome.Ok;
        }
        catch (KafkaException error)
        {
            // Kafka's codes do not say whether it may have been done, so the ledger assumes that it was.
            lane.Ledger.Note($"{operation.Text}: {error.Message}");
            return Outcome.Failed;
        }
    }
}
