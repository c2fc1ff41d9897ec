using System.Text.Json;
using ClusterLog.Backup;
using ClusterLog.Backup.Scheduling;
using ClusterLog.Cli.Terminal;
using ClusterLog.Client;
using ClusterLog.Protocol.Catalog;
using ClusterLog.Storage.Objects;
using ClusterLog.Testing;
using Microsoft.Extensions.Logging.Abstractions;

namespace ClusterLog.Cli.Tests.Backups;

/// <summary>Schedulers of several brokers with manual clocks, which share one real broker's catalog.</summary>
public sealed class SchedulerTests : BackupTestBase, IBackupHost
{
    private static readonly BackupSchedule Daily = new(TimeSpan.FromDays(1), TimeSpan.FromHours(2));

    private readonly ManualTimeProvider _monotonic = new();
    private DateTimeOffset _now = new(2020, 3, 1, 12, 0, 0, TimeSpan.Zero);
    private IBackupHost.ClusterSnapshot? _snapshot;
    private Func<string, Task> _beforeSegment = static _ => Task.CompletedTask;
    private Action? _beforeOpening;

    private ScheduleState State => ScheduleState.Decode(_snapshot!.Entry, _snapshot.ClusterId);

    [Fact]
    public async Task Status_NoBrokerHasALocation_FailsAlthoughTheBackupIsFresh()
    {
        await ReplaceClusterAsync();
        await Client.Admin.CreateTopicAsync("t", new(), Token);
        _now = TimeProvider.System.GetUtcNow();
        await CheckAsync(Start(1));

        var status = await StatusAsync(exitCode: 1);

        Assert.False(status.GetProperty("isScheduled").GetBoolean());
        Assert.Equal(Assert.Single(Ids()), status.GetProperty("lastGoodId").GetString());
    }

    [Fact]
    public async Task Schedule_RunsOncePerPeriod_AcrossBrokersAndRestarts()
    {
        await RefreshAsync();
        await Task.WhenAll(Start(1).CheckAsync(Token), Start(2).CheckAsync(Token));
        _now = _now.AddHours(13);
        await CheckAsync(Start(3));
        Assert.Equal(["20200301-120000-000"], Ids());

        _now = _now.AddHours(1);
        await CheckAsync(Start(2), Start(1));
        Assert.Equal(["20200301-120000-000", "20200302-020000-000"], Ids());

        // The periods of a long outage get one backup together.
        _now = _now.AddDays(30);
        await CheckAsync(Start(1), Start(2));
        Assert.Equal(["20200302-020000-000", "20200401-020000-000"], Ids());
        _now = _now.AddSeconds(5);
        await RefreshAsync();
        Assert.Equal((5, 0), Start(3).Report());

        var overdue = await StatusAsync(exitCode: 1);
        Assert.Equal("20200401-020000-000", overdue.GetProperty("lastGoodId").GetString());
        _now = TimeProvider.System.GetUtcNow();
        await CheckAsync(Start(1));
        await StatusAsync(exitCode: 0);
    }

    [Fact]
    public async Task Schedule_WhenTheRunnerHangs_FailsOverAfterItsLease()
    {
        await ProduceAsync(Record("a"));
        TaskCompletionSource reached = new(), resume = new();
        _beforeSegment = _ => reached.TrySetResult() ? resume.Task : Task.CompletedTask;
        await RefreshAsync();
        var frozen = Start(1, new ManualTimeProvider()).CheckAsync(Token);
        await reached.Task.WaitAsync(Token);

        var standby = Start(2);
        await CheckAsync(standby);
        Assert.Equal((1, 0), (State.Runner, Ids().Length));
        _monotonic.Advance(BackupScheduler.LeaseTimeout);
        await CheckAsync(standby);
        resume.SetResult();
        await frozen;

        await RefreshAsync();
        Assert.Equal((0, 0, Assert.Single(Ids())), (State.Runner, State.Failures, State.LastGood!.Id));
    }

    [Fact]
    public async Task Schedule_WhenTheKeyFileHangs_CanBeStopped()
    {
        using var mount = new ManualResetEventSlim();
        var reached = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        _beforeOpening = () =>
        {
            reached.SetResult();
            mount.Wait(Token);
        };
        using var stopping = new CancellationTokenSource();
        await RefreshAsync();
        var checking = Start(1).CheckAsync(stopping.Token);
        await reached.Task.WaitAsync(Token);

        await stopping.CancelAsync();

        await checking.WaitAsync(Token)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        Assert.True(checking.IsCompleted);
        Assert.Empty(Ids());
        mount.Set();
    }

    [Fact]
    public async Task Schedule_AfterACrashBehindTheManifest_AdoptsThatBackup()
    {
        await CheckAsync(Start(1));
        var unfinished = new ScheduleState(State.ClusterId, Daily, Runner: 1);
        await Client.Admin.Catalog.ChangeAsync([CatalogChange.Put(unfinished.Encode())], Token);

        await CheckAsync(Start(1));

        Assert.Equal((0, Assert.Single(Ids())), (State.Runner, State.LastGood!.Id));
    }

    [Fact]
    public async Task Schedule_WithAnUnmountedLocation_WritesNothingAndRetriesOnAnotherBroker()
    {
        var (first, second) = (Start(1), Start(2));
        await CheckAsync(first);
        Directory.Move(Folder, Folder + "-away");
        Directory.CreateDirectory(Folder);
        _now = _now.AddDays(1);

        await CheckAsync(first, first, second);
        var written = Directory.GetFileSystemEntries(Folder);
        Directory.Delete(Folder, recursive: true);
        Directory.Move(Folder + "-away", Folder);
        Assert.Empty(written);
        Assert.Equal((Daily.Interval.TotalSeconds, 1), second.Report());
        var status = await StatusAsync(exitCode: 1);
        Assert.Contains("location.id", status.GetProperty("error").GetString(), StringComparison.Ordinal);

        _monotonic.Advance(BackupScheduler.RetryDelayMin);
        await CheckAsync(first);
        Assert.Single(Ids());
        await CheckAsync(second);
        Assert.Equal((0, 0), first.Report());
    }

    [Fact]
    public async Task Schedule_AfterATimeFarAhead_WaitsOneIntervalAndContinues()
    {
        var scheduler = Start(1);
        _now = _now.AddDays(30);
        await CheckAsync(scheduler);
        _now = _now.AddDays(-30);
        await CheckAsync(scheduler);
        Assert.Single(Ids());

        _monotonic.Advance(Daily.Interval);
        await CheckAsync(scheduler, scheduler);

        Assert.Equal((2, _now, Ids()[^1]), (Ids().Length, State.LastGood!.StartedAt, State.LastGood.Id));
    }

    [Fact]
    public async Task Schedule_InANewCluster_WaitsForTheRestoreAndKeepsTheOldBackups()
    {
        await CheckAsync(Start(1));
        _now = _now.AddDays(1);
        await CheckAsync(Start(1));
        await ReplaceClusterAsync();
        await CheckAsync(Start(1));
        Assert.Null(Start(1).Report());

        await BackupAsync("restore");
        await CheckAsync(Start(1));

        Assert.Equal((3, Ids()[^1]), (Ids().Length, State.LastGood!.Id));
    }

    [Fact]
    public async Task Schedule_WithANewLocation_BacksUpAtOnceAndOnlyOnce()
    {
        var old = Start(1);
        await CheckAsync(old);
        var location = Directory.CreateDirectory(Path.Combine(Folder, "new")).FullName;
        var host = new OtherLocation(this, location);
        var moved = new BackupScheduler(new(2, Daily, location, Keep: 2), host, _monotonic, NullLogger.Instance);
        Assert.Equal((double.PositiveInfinity, 0), moved.Report());

        await CheckAsync(moved);
        var version = _snapshot!.Entry!.Version;
        await CheckAsync(old, moved, old);
        Assert.Equal((location, 2, version), (State.Location, Ids().Length, _snapshot.Entry!.Version));
        Assert.Equal((0, 0), moved.Report());

        // The first location still has this period's backup.
        await CheckAsync(Start(2), moved);
        Assert.Equal((Folder, 2), (State.Location, Ids().Length));
        var weekly = Daily with { Interval = TimeSpan.FromDays(7) };
        await CheckAsync(new BackupScheduler(new(2, weekly, Folder, Keep: 2), this, _monotonic, NullLogger.Instance));
        Assert.Equal((weekly, 2), (State.Schedule, Ids().Length));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Schedule_WithADamagedOlderBackup_RecoversByTheRemedyOrWithTime(bool prunes)
    {
        await ProduceAsync(Record("a"));
        var scheduler = Start(1);
        await CheckAsync(scheduler);
        await File.WriteAllBytesAsync(Files("*.segment").Single(), [0], Token);
        _now = _now.AddDays(1);
        await CheckAsync(scheduler, scheduler);
        _monotonic.Advance(TimeSpan.FromHours(1));
        await CheckAsync(scheduler, scheduler);
        Assert.Equal((2, 2), (State.Failures, Ids().Length));
        Assert.EndsWith($"prune with --keep 1 --cluster-id {State.ClusterId}.", State.Error, StringComparison.Ordinal);

        if (prunes)
        {
            await BackupAsync("prune", "--keep", "1", "--cluster-id", State.ClusterId);
        }
        else
        {
            _now = _now.AddDays(1);
        }

        _monotonic.Advance(TimeSpan.FromHours(1));
        await CheckAsync(scheduler);
        Assert.Equal((0, prunes ? 1 : 2, 1), (State.Failures, Ids().Length, Files("*.segment").Length));
    }

    [Fact]
    public void Decode_DamagedEntry_GivesAUsableState()
    {
        var intact = new ScheduleState("c", Daily, "l", "i", new("b", _now, 1), 1, 1, [1], "e").Encode();
        var random = new Random(46);
        for (var i = 0; i < 300; i++)
        {
            var bytes = intact.Value.ToArray();
            bytes[random.Next(bytes.Length)] = (byte)random.Next(128);
            var state = ScheduleState.Decode(intact with { Value = bytes }, "c");
            Assert.True(state is { ClusterId: "c", Schedule: null or { Interval.Ticks: > 0 } }, $"Seed 46, case {i}");
        }
    }

    IBackupHost.ClusterSnapshot? IBackupHost.Read() => _snapshot;

    ClusterLogClient IBackupHost.Connect() => Cluster.CreateClient();

    BackupRepository IBackupHost.OpenRepository()
    {
        _beforeOpening?.Invoke();
        return Intercept(key => _beforeSegment(key));
    }

    private BackupScheduler Start(int broker, TimeProvider? time = null) =>
        new(new(broker, Daily, Folder, Keep: 2), this, time ?? _monotonic, NullLogger.Instance);

    private string[] Ids() => [.. Files("*.manifest").Select(static path => Path.GetFileNameWithoutExtension(path))];

    private async Task CheckAsync(params BackupScheduler[] schedulers)
    {
        await RefreshAsync();
        foreach (var scheduler in schedulers)
        {
            await scheduler.CheckAsync(Token);
            await RefreshAsync();
        }
    }

    // As in a broker, there is no snapshot before the cluster has an id.
    private async Task RefreshAsync()
    {
        string? id;
        do
        {
            id = ClusterIdentity.FindId((await BackupWriter.ReadFrom(Client.Access)(Token)).State);
        }
        while (id is null);

        var entries = await Client.Admin.Catalog.ListAsync(ScheduleState.Key.Kind, Token);
        _snapshot = new(id, entries.SingleOrDefault(), (await Client.Admin.ListTopicsAsync(Token)).Count > 0, _now);
    }

    private async Task<JsonElement> StatusAsync(int exitCode)
    {
        using var output = new MemoryStream();
        var console = new CliConsole { Input = Stream.Null, Output = output, Error = TextWriter.Null };
        string[] arguments = ["backup", "status", "--bootstrap", Cluster.Bootstrap[0], "-o", "json"];
        Assert.Equal(exitCode, await new CommandLine(new CliHost { Console = console }).RunAsync(arguments, Token));
        return JsonElement.Parse(output.ToArray());
    }

    private sealed class OtherLocation(IBackupHost host, string folder) : IBackupHost
    {
        public IBackupHost.ClusterSnapshot? Read() => host.Read();

        public ClusterLogClient Connect() => host.Connect();

        public BackupRepository OpenRepository() => new(new DirectoryObjectStore(folder), cipher: null);
    }
}
