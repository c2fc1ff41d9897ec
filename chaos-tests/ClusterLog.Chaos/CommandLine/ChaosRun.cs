using ClusterLog.Chaos.Brokers;
using ClusterLog.Chaos.Nemeses;
using ClusterLog.Chaos.Runs;
using ClusterLog.Chaos.Scenarios;
using ClusterLog.Chaos.Schedules;
using ClusterLog.Chaos.Workloads;
using ClusterLog.Chaos.Workloads.Gateways;
using ClusterLog.Client;

namespace ClusterLog.Chaos.CommandLine;

/// <summary>One run from the first broker's start to the verdict.</summary>
internal sealed class ChaosRun
{
    private const int Partitions = 12;
    private const int TransferPartitions = 4;

    /// <summary>How long clients may take, once nothing is wrong any more, to bring what they have begun to its end.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMinutes(3);

    /// <summary>The same where the cluster has not recovered: they can show what else is broken, but nothing comes by waiting.</summary>
    private static readonly TimeSpan PatienceWithoutRecovery = TimeSpan.FromSeconds(30);

    private readonly List<string> _complaints = [];
    private readonly RunSettings _settings;
    private readonly TimeProvider _time;
    private readonly RunFolder _folder;
    private readonly RunClock _clock;

    private ChaosRun(RunSettings settings, TimeProvider time) =>
        (_settings, _time, _folder, _clock) = (settings, time, new RunFolder(settings.Report), new RunClock(time));

    private string BrokerFolder => Path.Combine(_folder.Path, "brokers");

    private RunFolder? PlaintextFolder => _settings.Scenario is { TurnsSecure: true } ? new(Path.Combine(_folder.Path, "plaintext")) : null;

    /// <summary>Returns the exit code: 0 where everything held.</summary>
    public static async Task<int> RunAsync(RunSettings settings, TimeProvider time, CancellationToken cancellationToken)
    {
        var run = new ChaosRun(settings, time);
        try
        {
            return await run.RunAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            run.Say($"broken off; what there is lies in {settings.Report}");
            return 1;
        }
        catch (IOException error)
        {
            await Console.Error.WriteLineAsync($"error: {error.Message}");
            return 1;
        }
    }

    private async Task<int> RunAsync(CancellationToken cancellationToken)
    {
        var schedule = _settings.Schedule;
        Directory.CreateDirectory(BrokerFolder);
        schedule.Write(_folder.Schedule);
        var plan = _settings.Scenario?.Name ?? $"{schedule.Storms} storms with {schedule.Faults.Count} faults";
        Say($"seed {schedule.Seed}: {plan}, on {schedule.Brokers} brokers");
        try
        {
            await RunAsync(schedule, cancellationToken);
        }
        catch (ClusterLogException error)
        {
            // What there is can be judged all the same.
            _complaints.Add($"when all faults were over, nobody answered: {error.Message}");
        }

        var isGood = PlaintextFolder is not { } plaintext || JudgeVerb.Run(plaintext, Console.Out) == 0;
        isGood &= JudgeVerb.Run(_folder, Console.Out) == 0;
        foreach (var complaint in _complaints)
        {
            Console.WriteLine($"BROKEN    {complaint}");
        }

        isGood &= _complaints.Count == 0;
        LeftOvers.Tidy(BrokerFolder, keepData: !isGood);
        var verb = "run" + (_settings.IsSecure ? " --secure" : "") + (_settings.HasKafka ? " --kafka" : "") + (_settings.IsTransfers ? " --transfers" : "")
            + (_settings.HasPubSub ? " --pubsub" : "")
            + (_settings.AutoBalances ? " --balance" : "")
            + (_settings.HasRedis ? " --redis" : "")
            + (_settings.HasKinesis ? " --kinesis" : "")
            + (_settings.HasGateways ? " --gateways" : "") + (_settings.HasLargeMessages ? " --large" : "");
        Console.WriteLine(isGood
            ? "ok: everything held"
            : _settings.Scenario is { } scenario ? $"FAILED. To repeat: {verb} --scenario {scenario.Name} --seed {schedule.Seed}"
            : $"FAILED. The same faults again: {verb} --schedule {_folder.Schedule} --report NEW_FOLDER");
        return isGood ? 0 : 1;
    }

    private async Task RunAsync(Schedule schedule, CancellationToken cancellationToken)
    {
        var (scenario, acks) = (_settings.Scenario, new AckWindow());
        using var faults = new FaultLog(_folder);
        await using var cluster = new Cluster(SettingsOf(schedule), _clock, _time, OnExit);
        if (_settings.IsSecure)
        {
            await cluster.Security.CreateFilesAsync();
            cluster.Security.Mode = SecurityMode.Required;
        }

        await cluster.StartAsync(cancellationToken);
        Say("the cluster is up");
        await using var first = await StartLoadAsync(cluster, acks, PlaintextFolder ?? _folder, cancellationToken);
        var load = first;
        var elections = _settings.HasLargeMessages || scenario is { ForbidsElections: true }
            ? await ElectionCount.StartAsync(cluster.Admin, _time, cancellationToken)
            : null;
        var run = new ScheduleRun(cluster, schedule, faults, _clock, _time, Say);
        var stage = new Stage(cluster, faults, _clock, _time, Say, cancellationToken)
        {
            Topic = load.Topic,
            Acks = acks,
            Random = new(schedule.Seed),
            Rounds = _settings.Rounds,
            Duration = _settings.Duration,
            ReplaceClientsAsync = async () =>
            {
                load = await StartLoadAsync(cluster, acks, _folder, cancellationToken);
                await first.FinishAsync(Patience, cancellationToken);
            },
        };
        var unrecovered = await (scenario is null ? run.RunAsync(cancellationToken) : stage.RunAsync(scenario));
        await using var second = load == first ? null : load;
        _complaints.AddRange(unrecovered);
        var patience = unrecovered.Count == 0 ? Patience : PatienceWithoutRecovery;
        if (elections is not null && unrecovered.Count == 0)
        {
            ReportElections(load, await elections.ReadAsync(cancellationToken));
        }

        Say("all faults are over; clients come to their end");
        await load.FinishAsync(patience, cancellationToken);
        if (acks.Failed > 0)
        {
            _complaints.Add($"{acks.Failed} records failed");
        }

        if (await ReplicaCheck.RunAsync(cluster.Admin, patience, _time, cancellationToken) is { } difference)
        {
            _complaints.Add(difference);
        }
    }

    private ClusterSettings SettingsOf(Schedule schedule) =>
        new(schedule.Brokers, _settings.PortBase, BrokerFolder, schedule.Seed)
        {
            BrokersMax = _settings.Scenario?.BrokersMax ?? schedule.Brokers,
            AutoBalances = _settings.AutoBalances,
            HasPubSub = _settings.HasPubSub,
            HasRedis = _settings.HasRedis,
            HasKafka = _settings.HasKafka,
            HasGateways = _settings.HasKinesis || _settings.HasGateways || _settings.HasLargeMessages,
            HasLargeMessages = _settings.HasLargeMessages,
            LogsElections = schedule.Faults.Any(static fault => fault.Nemesis == NemesisTable.NarrowLinks),
            IsReal = _settings.Scenario is { IsTimed: true },
        };

    private void ReportElections(Load load, long count)
    {
        load.NoteElections(count);
        Say($"{count} elections after start-up");
        if (count > 0 && _settings.Scenario is { ForbidsElections: true })
        {
            _complaints.Add($"{count} elections without any fault");
        }
    }

    private async Task<Load> StartLoadAsync(Cluster cluster, AckWindow acks, RunFolder folder, CancellationToken cancellationToken)
    {
        var usesTls = cluster.UsesTls;
        var kafka = usesTls ? cluster.Security.KafkaLogin() : new();
        kafka.BootstrapServers = cluster.KafkaBootstrap;
        var settings = new LoadSettings(cluster.Bootstrap, (ulong)_settings.Schedule.Seed, _settings.Rate, _settings.IsTransfers ? TransferPartitions : Partitions)
        {
            Acks = _settings.Scenario is null ? null : acks,
            HasQueue = _settings.Scenario?.HasQueue ?? true,
            PubSub = _settings.HasPubSub ? await GatewayTargets.CreateAsync(cluster, cancellationToken) : null,
            Redis = _settings.HasRedis ? await GatewayTargets.CreateAsync(cluster, cancellationToken) : null,
            Kafka = _settings.HasKafka ? new(kafka, Path.Combine(folder.Path, "kafka-clients.log")) : null,
            Kinesis = _settings.HasKinesis ? await GatewayTargets.CreateAsync(cluster, cancellationToken) : null,
            Gateways = _settings.HasGateways ? await GatewayTargets.CreateAsync(cluster, cancellationToken) : null,
            LargeMessages = _settings.HasLargeMessages
                ? await GatewayTargets.CreateAsync(cluster, cancellationToken)
                : null,
            IsTransfers = _settings.IsTransfers,
            Prefix = usesTls ? "chaos.secure." : "chaos.",
            LogIn = options => usesTls ? cluster.Security.LogIn(options, ClusterSecurity.Workload) : options,
        };
        return await Load.StartAsync(settings, folder, _clock, cancellationToken);
    }

    // A broker whose disk fails ends with 1 and is started again: that is as it should be. Nothing else may end one.
    private void OnExit(BrokerExit exit)
    {
        Say($"  broker {exit.Broker} has ended with {exit.Code}");
        if (exit.Code != 1)
        {
            lock (_complaints)
            {
                _complaints.Add(
                    $"broker {exit.Broker} ended with exit code {exit.Code} at {exit.At / 1_000_000.0:F3} s: {exit.LastWords}");
            }
        }
    }

    private void Say(string text) => Console.WriteLine($"[{_clock.Now / 1_000_000.0,7:F1}] {text}");
}
